# The manual as a site with search. .ci/manual builds it with Zensical, from the copy of docs that .ci/manual_pages.py makes.
# The paths begin in target.
site_name: Tidemark
docs_dir: manual-pages
site_dir: manual
use_directory_urls: false

theme:
  variant: classic
  # The theme would load its fonts from another host.
  font: false
  features:
    - content.code.copy
    - navigation.footer
    - search.highlight
  palette:
    - { media: "(prefers-color-scheme: light)", scheme: default, primary: blue grey }
    - { media: "(prefers-color-scheme: dark)", scheme: slate, primary: blue grey }

extra_css:
  - site.css

plugins:
  # Punctuation ends a word too, so that a search finds the parts of a setting's name.
  - search:
      separator: '[\s\-,.:;=/()"]+'

markdown_extensions:
  - pymdownx.highlight
  - pymdownx.superfences
  - toc:
      permalink: true
      slugify: !!python/name:manual_pages.anchor_of_github

nav:
  - Overview: index.md
  - Start:
      - start/concepts.md
      - start/demo.md
      - Install: start/install.md
      - start/setup.md
      - start/example.md
      - start/archive.md
      - pg_tde with a KMS: start/pg_tde-with-a-kms.md
      - Coming from another tool: start/coming-from.md
  - Operate:
      - operate/backup.md
      - operate/schedules.md
      - operate/recovery-time.md
      - operate/evidence.md
      - Retention: operate/expiry.md
      - operate/receive.md
      - operate/repositories.md
      - Findings: operate/findings.md
      - operate/notifications.md
      - operate/monitoring.md
      - operate/verify.md
      - operate/daemon.md
      - operate/keys.md
      - operate/stolen-keys.md
      - operate/kms.md
      - operate/pg_tde.md
      - operate/pg_tde-tools.md
      - operate/sizing.md
      - operate/switchover.md
      - Upgrades: operate/upgrades.md
  - Recover:
      - recover/on-call.md
      - recover/troubleshooting.md
      - Restore: recover/restore.md
      - recover/delta.md
      - recover/instant.md
      - Rehearse: recover/rehearse.md
      - Extract a table: recover/extract.md
      - Extract a schema: recover/schema.md
      - Extract a database: recover/database.md
      - recover/undo.md
      - recover/migration.md
      - Copies and standbys: recover/copies.md
      - Restore with pg_tde: recover/pg_tde-restores.md
      - recover/disaster-recovery.md
      - recover/server-configuration.md
      - The old cluster: recover/old-cluster.md
      - recover/wal.md
      - Timelines: recover/timeline.md
      - Conflicting WAL: recover/branches.md
  - Platforms:
      - platforms/buckets.md
      - platforms/azure.md
      - platforms/google-cloud.md
      - platforms/sftp.md
      - platforms/proxies.md
      - platforms/systemd.md
      - platforms/containers.md
      - platforms/patroni.md
      - platforms/patroni-with-a-kms.md
      - platforms/kubernetes.md
      - platforms/cloudnativepg.md
      - platforms/cloudnativepg-replicas.md
      - platforms/ansible.md
  - Reference:
      - reference/commands.md
      - reference/configuration.md
      - reference/messages.md
      - reference/exit-codes.md
      - reference/metrics.md
      - reference/limits.md
      - reference/stores.md
      - reference/targets.md
      - reference/restores.md
      - reference/rare-cases.md
      - reference/daemon.md
      - reference/cloudnativepg.md
      - reference/standbys.md
      - reference/pg_tde.md
      - reference/versions.md
      - reference/java.md
      - reference/tested.md
  - Internals:
      - ARCHITECTURE.md
      - internals/subsystems.md
      - internals/restore.md
      - internals/instant.md
      - The repository format: FORMAT.md
      - The manifest: internals/manifest.md
      - pg_tde's files: internals/pg_tde-files.md
      - KMIP servers: internals/kmip-servers.md
      - What proves an answer: internals/answers.md
      - Decisions:
          - decisions/0001-threat-model.md
          - decisions/0002-dependencies.md
          - decisions/0003-checks.md
          - decisions/0004-postgres-client.md
          - 5. Compression level: decisions/0005-compression-level.md
          - 6. Incremental backups: decisions/0006-incremental-backups.md
          - decisions/0007-java-start.md
          - decisions/0008-sftp.md
          - decisions/0009-promotions.md
          - decisions/0010-remaining-costs.md
          - decisions/0011-instant-recovery.md
          - 12. The site: decisions/0012-site.md
