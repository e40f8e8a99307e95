# One cluster with every job. statefulset.yaml is its server, if the release is named tidemark.
image: registry.example.com/tidemark:2.0.0
keysSecret: tidemark-keys

config:
  cluster:
    prod:
      connection: host=prod user=tidemark dbname=postgres sslrootcert=/run/keys/authority.pem
      retention: { window: 14d }
  repository:
    paris:
      gcs: { bucket: pg-backups, identity: metadata }
  keys:
    provider:
      box: { file: /run/keys/box.key }
    recipients:
      - { provider: box }
      - { recovery: /run/keys/recovery.key.pub }

clusters:
  prod:
    password: { name: prod-passwords, key: tidemark }
    # With pg_tde:
    # tdeSecret: prod-tde
    backup: { schedule: "30 2 * * *" }
    expire: { schedule: "0 6 * * *" }
    verify: { schedule: "0 1 * * 6", shards: 2 }
    rehearse: { schedule: "0 5 * * 0", image: "registry.example.com/postgres-tidemark:17", storage: 100Gi }
    receive: { enabled: true }
