# PostgreSQL with continuous backup: WAL and backups in MinIO, and the repository key at PyKMIP. docs/platforms/containers.md has the commands.
# All of it is on one host, so it is a model. For production, point the settings at a store and a KMS that outlive this host.

x-settings: &settings
  TIDEMARK_CLUSTER__MAIN__DATA_DIRECTORY: /var/lib/postgresql/data
  TIDEMARK_CLUSTER__MAIN__CONNECTION: host=/run/postgresql user=postgres dbname=postgres
  TIDEMARK_CLUSTER__MAIN__ROOT: # from .env, after init has printed it
  TIDEMARK_CLUSTER__MAIN__BACKUP__SCHEDULE: 30 2 * * *
  TIDEMARK_CLUSTER__MAIN__RETENTION__WINDOW: 14d
  TIDEMARK_REPOSITORY__MINIO__S3__ENDPOINT: http://minio:9000
  TIDEMARK_REPOSITORY__MINIO__S3__BUCKET: pg-backups
  TIDEMARK_REPOSITORY__MINIO__S3__ACCESS_KEY: env:MINIO_USER
  TIDEMARK_REPOSITORY__MINIO__S3__SECRET_KEY: env:MINIO_PASSWORD
  TIDEMARK_KEYS__PROVIDER__KMS__KMIP__HOSTS__0: kms:5696
  TIDEMARK_KEYS__PROVIDER__KMS__KMIP__CERTIFICATE: /etc/tidemark/client.crt
  TIDEMARK_KEYS__PROVIDER__KMS__KMIP__KEY: /etc/tidemark/client.key
  TIDEMARK_KEYS__PROVIDER__KMS__KMIP__TRUST: /etc/tidemark/ca.crt
  TIDEMARK_KEYS__RECIPIENTS__0__PROVIDER: kms
  TIDEMARK_KEYS__RECIPIENTS__0__KEY: tidemark-main
  TIDEMARK_KEYS__RECIPIENTS__1__RECOVERY: /etc/tidemark/recovery.key.pub
  MINIO_USER: tidemark
  MINIO_PASSWORD: ${MINIO_PASSWORD:?write it into .env}

x-volumes: &volumes
  - pgdata:/var/lib/postgresql/data
  - pgsocket:/run/postgresql
  - keys:/etc/tidemark

services:
  postgres:
    build:
      context: postgres
      args:
        POSTGRES_VERSION: ${POSTGRES_VERSION:-17}
        TIDEMARK_VERSION: ${TIDEMARK_VERSION:?write it into .env}
    user: "999:999"
    command: [postgres, -c, archive_mode=on, -c, archive_timeout=60s, -c, "archive_command=/opt/tidemark/bin/tidemark archive-push %p"]
    environment:
      <<: *settings
      POSTGRES_PASSWORD: ${POSTGRES_PASSWORD:?write it into .env}
      POSTGRES_INITDB_ARGS: --data-checksums
    volumes: *volumes
    # The store and the KMS stop after the server, which gets the time to archive its last segment.
    depends_on:
      minio: { condition: service_started }
      kms: { condition: service_healthy }
    stop_grace_period: 5m
    healthcheck: { test: [CMD, pg_isready], interval: 5s, retries: 720 }
    restart: unless-stopped

  # The service takes the scheduled backups.
  tidemark:
    image: tidemark:${TIDEMARK_VERSION}
    command: [daemon]
    read_only: true
    environment: *settings
    volumes: *volumes
    depends_on:
      postgres: { condition: service_healthy }
    restart: unless-stopped

  minio:
    image: quay.io/minio/minio:RELEASE.2025-09-07T16-13-09Z
    # MinIO takes each directory of its disk for a bucket.
    entrypoint: [sh, -c, mkdir -p /data/pg-backups && exec minio server /data]
    environment:
      MINIO_ROOT_USER: tidemark
      MINIO_ROOT_PASSWORD: ${MINIO_PASSWORD}
      MINIO_BROWSER: "off"
      MINIO_UPDATE: "off"
    volumes: ["minio:/data"]
    restart: unless-stopped

  kms:
    build: kms
    volumes: ["kms:/var/lib/kms", "keys:/clients"]
    healthcheck: { test: [CMD, bash, -c, ": </dev/tcp/127.0.0.1/5696"], interval: 5s, retries: 60 }
    restart: unless-stopped

volumes: { pgdata: {}, pgsocket: {}, keys: {}, minio: {}, kms: {} }
