{{- if (.Values.monitoring).enabled }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: tidemark-cnpg
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  groups: {{- (.Files.Get "files/alerts.yaml" | fromYaml).groups | toYaml | nindent 4 }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: tidemark-cnpg
  labels: {{ toJson .Values.monitoring.labels }}
spec:
  namespaceSelector: { any: true }
  selector:
    matchLabels: { cnpg.io/podRole: instance }
  podMetricsEndpoints:
    - port: tidemark
      {{- /* Alerts and dashboard ask for this name. */}}
      relabelings: [{ action: replace, targetLabel: job, replacement: tidemark }]
{{- end }}
