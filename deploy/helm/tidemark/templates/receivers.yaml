{{- range $cluster, $jobs := .Values.clusters }}
{{- if ($jobs.receive).enabled }}
{{- $receiver := dict "root" $ "cluster" $cluster "verb" "receive" "own" $jobs.receive }}
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ include "tidemark.name" $receiver }}
  labels: {{- include "tidemark.labels" $receiver | nindent 4 }}
spec:
  {{- /* A replication slot has one reader at a time. */}}
  replicas: 1
  strategy: { type: Recreate }
  {{- /* The receiver ends if its first attempt shows a mistake, and then never counts as available. */}}
  minReadySeconds: 30
  selector:
    matchLabels: {{- include "tidemark.labels" $receiver | nindent 6 }}
  template: {{- include "tidemark.pod" $receiver | nindent 4 }}
{{- end }}
{{- end }}
