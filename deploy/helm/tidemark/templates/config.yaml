apiVersion: v1
kind: ConfigMap
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: tidemark, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
data:
  tidemark.yaml: |
    {{- toYaml .Values.config | nindent 4 }}
{{- if not .Values.serviceAccountName }}
---
apiVersion: v1
kind: ServiceAccount
metadata:
  name: {{ .Release.Name | quote }}
  labels: { app.kubernetes.io/name: tidemark, app.kubernetes.io/instance: {{ .Release.Name | quote }} }
  annotations: {{ toJson .Values.serviceAccountAnnotations }}
automountServiceAccountToken: false
{{- end }}
