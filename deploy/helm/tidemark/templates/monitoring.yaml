{{- if .Values.monitoring.enabled }}
{{- $labels := merge (dict "app.kubernetes.io/name" "tidemark" "app.kubernetes.io/instance" .Release.Name) .Values.monitoring.labels }}
{{- $jobs := .Files.Get "files/job-alerts.yaml" | replace "NAMESPACE" .Release.Namespace | replace "RELEASE" .Release.Name | fromYaml }}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ toJson $labels }}
spec:
  groups: {{- concat (.Files.Get "files/alerts.yaml" | fromYaml).groups $jobs.groups | toYaml | nindent 4 }}
---
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  name: {{ .Release.Name | quote }}
  labels: {{ toJson $labels }}
spec:
  selector:
    matchLabels: { tidemark-daemon: {{ .Release.Name | quote }} }
  podMetricsEndpoints:
    - port: tidemark
      {{- /* Alerts and dashboard ask for this name. */}}
      relabelings: [{ action: replace, targetLabel: job, replacement: tidemark }]
{{- end }}
