# docs/platforms/kubernetes.md has a whole example.

# Tidemark's image, in a registry of yours: registry.example.com/tidemark:2.0.0
image: ""
imagePullSecrets: []

# The content of tidemark.yaml. It becomes a ConfigMap with the name of the release, which the servers' pods can mount too.
config: {}

# The name of a Secret. Its entries become files in /run/keys: the repository key, credentials of stores, certificates.
keysSecret: ""

# What runs for each cluster of config.cluster. A job exists only if it has a schedule.
clusters: {}
#  prod:
#    password: { name: prod-backup-role, key: password }   # an entry of a Secret, for the role of cluster.prod.connection
#    tdeSecret: prod-tde   # with pg_tde: a Secret with its key ring or KMIP certificates, which backup and rehearse get in /run/tde
#    backup:   { schedule: "30 2 * * *", args: [--checkpoint, fast] }
#    expire:   { schedule: "0 6 * * *", serviceAccountName: may-delete }
#    verify:   { schedule: "0 1 * * 6", shards: 4, parallelism: 2 }
#    rehearse: { schedule: "0 5 * * 0", image: registry.example.com/postgres-tidemark:17, storage: 200Gi, storageClassName: fast }
#    receive:  { enabled: true, args: [--synchronous] }
#
# Each job, and receive, also takes args, and its own image, resources, serviceAccountName, keysSecret, nodeSelector, tolerations and
# affinity. A job also takes suspend and activeDeadlineSeconds.

# The time zone of the schedules.
timeZone: Etc/UTC

# The user and group of all processes. The group may read the keys. 999 is postgres in PostgreSQL's images that are based on Debian.
user: 999
group: 999

# Java takes a quarter of the limit for its heap, and as much again for buffers. A rehearsal also runs a PostgreSQL server.
resources:
  requests: { cpu: 500m, memory: 512Mi }
  limits: { memory: 1Gi }
rehearsalResources:
  requests: { cpu: "1", memory: 1Gi }
  limits: { memory: 2Gi }

# The chart makes a service account with the name of the release, unless one is named here. It needs no rights in Kubernetes; its
# annotations bind it to an identity of a cloud.
serviceAccountName: ""
serviceAccountAnnotations: {}

podLabels: {}
podAnnotations: {}
nodeSelector: {}
tolerations: []
affinity: {}
# More for each pod, as in a pod's specification: for example a volume for a repository in a directory.
env: []
volumes: []
volumeMounts: []

# Objects for the Prometheus Operator: Tidemark's alert rules, rules for the jobs, and a PodMonitor for the daemons beside the servers.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects such objects.
  labels: {}
