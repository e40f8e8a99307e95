# Install this chart once, into the operator's namespace. docs/platforms/cloudnativepg.md has a whole example.

# Tidemark's image, in a registry of yours: registry.example.com/tidemark:2.0.0. A new image restarts the pods of every Cluster that uses the plugin.
image: ""
imagePullSecrets: []

# For the half of the plugin that runs beside the operator. The operator manages no Cluster with this plugin while all its pods are away.
replicas: 2
resources:
  requests: { cpu: 10m, memory: 256Mi }
  limits: { memory: 384Mi }
nodeSelector: {}
tolerations: []

# For Tidemark's containers in the pods of a Cluster, unless it has the parameters sidecarCPU and sidecarMemory.
# A backup runs in the sidecar, and Java takes a quarter of the limit for its heap.
sidecarResources:
  requests: { cpu: 100m, memory: 512Mi }
  limits: { memory: 1Gi }

# The certificates between the operator and the plugin. By default the chart makes them, so no two renderings are equal.
# For GitOps, let cert-manager make them, or name two Secrets of the type kubernetes.io/tls.
certificates:
  certManager: false
  serverSecret: ""                # for the name tidemark-cnpg
  clientSecret: ""

# A PodMonitor for the sidecars of all namespaces, and a PrometheusRule with Tidemark's alerts.
monitoring:
  enabled: false
  # The labels by which your Prometheus selects such objects.
  labels: {}

# Each entry makes a CronJob that restores a cluster onto a volume of its own, and checks the copy.
# rehearsals:
#   prod:                           # the CronJob is tidemark-prod-rehearse
#     namespace: shop
#     cluster: prod                 # its name in the repositories
#     secret: tidemark
#     image: registry.example.com/postgresql:18   # the Cluster's
#     schedule: "0 5 * * 0"
#     storage: 200Gi
#
# An entry also takes storageClassName, args, resources, serviceAccountName, user (26), and tdeSecret, which is mounted at tdePath (/projected).
