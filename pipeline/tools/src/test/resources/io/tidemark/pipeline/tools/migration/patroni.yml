scope: shop
name: db1
restapi:
  listen: 0.0.0.0:8008
bootstrap:
  dcs:
    ttl: 30
    postgresql:
      use_pg_rewind: true
      parameters:
        archive_mode: "on"
        archive_command: pg_tde_archive_decrypt %f %p "pgbackrest --stanza=shop archive-push %%p"
        pg_stat_statements.track: all
  users:
    admin:
      password: pa55wordOfTheExample
postgresql:
  data_dir: /var/lib/postgresql/17/main
  create_replica_methods:
    - pgbackrest
    - basebackup
  pgbackrest:
    command: /usr/bin/pgbackrest --stanza=shop --delta restore
  authentication:
    superuser: { username: postgres, password: pa55wordOfTheExample }
