# An example of one PostgreSQL server that archives with Tidemark, and restores itself if its volume is empty. It uses the ConfigMap and
# the service account of a release named tidemark. docs/platforms/kubernetes.md says how to make the image and the Secrets.
apiVersion: v1
kind: Service
metadata:
  name: prod
spec:
  clusterIP: None
  selector: { app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: prod }
  ports: [{ name: postgresql, port: 5432 }]
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: prod
spec:
  serviceName: prod
  # Never more: a second pod would restore itself too, and become a second primary.
  replicas: 1
  selector:
    matchLabels: { app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: prod }
  template:
    metadata:
      labels: { app.kubernetes.io/name: postgresql, app.kubernetes.io/instance: prod, tidemark-daemon: tidemark }
    spec:
      serviceAccountName: tidemark
      automountServiceAccountToken: false
      enableServiceLinks: false
      # The daemon archives ahead only for a server whose processes it can see.
      shareProcessNamespace: true
      # PostgreSQL archives its last segments while it stops.
      terminationGracePeriodSeconds: 300
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        # Otherwise Kubernetes opens the data directory to the group at each start.
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile: { type: RuntimeDefault }
      initContainers:
        # If the restore fails, the pod does not start. So the image's entry point never makes an empty cluster in place of a lost one.
        - name: restore
          image: &image registry.example.com/postgres-tidemark:17
          command:
            - /bin/sh
            - -c
            - |
              if [ -f "$PGDATA/global/pg_control" ] || [ "$NEW_CLUSTER" = true ]; then exit 0; fi
              exec /opt/tidemark/bin/tidemark restore --cluster prod --to "$PGDATA" --same-cluster --quiet
          env:
            # Set this to "true" for the very first start only, when there is no backup yet.
            - { name: NEW_CLUSTER, value: "false" }
            - &pgdata { name: PGDATA, value: /var/lib/postgresql/data/pgdata }
            - &directory { name: TIDEMARK_CLUSTER__PROD__DATA_DIRECTORY, value: /var/lib/postgresql/data/pgdata }
            - &state { name: XDG_STATE_HOME, value: /state }
          resources:
            requests: { cpu: 500m, memory: 512Mi }
            limits: { memory: 1Gi }
          securityContext: &confined
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: &mounts
            - { name: data, mountPath: /var/lib/postgresql/data }
            - { name: config, mountPath: /etc/tidemark, readOnly: true }
            - { name: keys, mountPath: /run/keys, readOnly: true }
            - { name: tde, mountPath: /run/tde, readOnly: true }
            # The daemon's socket is here.
            - { name: state, mountPath: /state }
            - { name: socket, mountPath: /var/run/postgresql }
            - { name: tmp, mountPath: /tmp }
        # This sidecar starts before the server, and ends after it. It has no readiness probe: the server works without it.
        - name: tidemark
          image: *image
          restartPolicy: Always
          command: [/opt/tidemark/bin/tidemark, daemon]
          env:
            - *directory
            - *state
            - { name: TIDEMARK_DAEMON__METRICS, value: "0.0.0.0:9797" }
            # This is for commands that connect, such as `kubectl exec prod-0 -c tidemark -- /opt/tidemark/bin/tidemark check`.
            - name: PGPASSWORD
              valueFrom:
                secretKeyRef: { name: prod-passwords, key: tidemark }
          ports: [{ name: tidemark, containerPort: 9797 }]
          livenessProbe:
            httpGet: { path: /health, port: tidemark }
            initialDelaySeconds: 30
            timeoutSeconds: 10
            periodSeconds: 20
          resources:
            requests: { cpu: 200m, memory: 256Mi }
            limits: { memory: 768Mi }
          securityContext: *confined
          volumeMounts: *mounts
      containers:
        - name: postgresql
          image: *image
          # After a crash, the process id in the lock files may belong to the sidecar by now, and PostgreSQL would not start. It accepts
          # its own id there, and still checks that the old shared memory is not in use. Kubernetes halves the four dollar signs.
          command:
            - /bin/sh
            - -ec
            - |
              for lock in "$PGDATA/postmaster.pid" /var/run/postgresql/.s.PGSQL.*.lock; do
                if [ -f "$lock" ]; then sed -i "1s/.*/$$$$/" "$lock"; fi
              done
              exec docker-entrypoint.sh "$@"
            - sh
          args:
            - postgres
            - --archive_mode=on
            - --archive_command=/opt/tidemark/bin/tidemark --cluster prod archive-push %p
            - --archive_timeout=60
            - --max_slot_wal_keep_size=10GB
            - --ssl=on
            - --ssl_cert_file=/run/keys/server.crt
            - --ssl_key_file=/run/keys/server.key
            # With pg_tde:
            # - --shared_preload_libraries=pg_tde
          env:
            - *pgdata
            - *directory
            - *state
            - { name: TIDEMARK_DAEMON__START, value: never }
            - { name: POSTGRES_INITDB_ARGS, value: --data-checksums }
            - name: POSTGRES_PASSWORD
              valueFrom:
                secretKeyRef: { name: prod-passwords, key: postgres }
          ports: [{ name: postgresql, containerPort: 5432 }]
          # There is no liveness probe, because it could kill a long recovery. While a restored server replays WAL, it shows old rows, so
          # it is ready only when recovery has ended.
          readinessProbe:
            exec:
              command: [/bin/sh, -c, '[ "$(psql -U postgres -XAtc "SELECT pg_is_in_recovery()")" = f ]']
            timeoutSeconds: 5
          resources:
            requests: { cpu: "1", memory: 2Gi }
            limits: { memory: 2Gi }
          securityContext: *confined
          volumeMounts: *mounts
      volumes:
        - { name: config, configMap: { name: tidemark } }
        # 288 is mode 0440.
        - { name: keys, secret: { secretName: tidemark-keys, defaultMode: 288 } }
        # pg_tde's key ring or KMIP certificates. Without pg_tde, this Secret need not exist.
        - { name: tde, secret: { secretName: prod-tde, defaultMode: 288, optional: true } }
        - { name: state, emptyDir: {} }
        - { name: socket, emptyDir: {} }
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources: { requests: { storage: 100Gi } }
