{{- range $cluster, $jobs := .Values.clusters }}
{{- range $verb := list "backup" "expire" "verify" "rehearse" }}
{{- with $own := get $jobs $verb }}
{{- $job := dict "root" $ "cluster" $cluster "verb" $verb "own" $own }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ include "tidemark.name" $job }}
  labels: {{- include "tidemark.labels" $job | nindent 4 }}
spec:
  schedule: {{ $own.schedule | quote }}
  timeZone: {{ $.Values.timeZone | quote }}
  suspend: {{ $own.suspend | default false }}
  concurrencyPolicy: Forbid
  {{- if eq $verb "rehearse" }}
  {{- /* The volume stays as long as the pod. A rehearsal stores its result in the repository. */}}
  successfulJobsHistoryLimit: 0
  {{- end }}
  jobTemplate:
    metadata:
      labels: {{- include "tidemark.labels" $job | nindent 8 }}
    spec:
      {{- with $own.activeDeadlineSeconds }}
      activeDeadlineSeconds: {{ int64 . }}
      {{- end }}
      {{- if eq $verb "rehearse" }}
      {{- /* A failed one keeps its log, and so its volumes, for a day. */}}
      ttlSecondsAfterFinished: 86400
      {{- end }}
      {{- if eq $verb "verify" }}
      completionMode: Indexed
      completions: {{ $own.shards | default 1 | int }}
      parallelism: {{ $own.parallelism | default $own.shards | default 1 | int }}
      backoffLimitPerIndex: 3
      {{- else }}
      {{- /* The pauses double from 10 seconds. Six of them outlast the 6 minutes for which a lost pod's backup holds the cluster. */}}
      backoffLimit: {{ eq $verb "backup" | ternary 6 2 }}
      {{- end }}
      podFailurePolicy:
        rules:
          - action: Ignore
            onPodConditions: [{ type: DisruptionTarget, status: "True" }]
          {{- /* A wrong configuration, damage or a refusal does not pass, and a later attempt must not hide it. Other shards go on. */}}
          - action: {{ eq $verb "verify" | ternary "FailIndex" "FailJob" }}
            onExitCodes: { containerName: {{ $verb }}, operator: In, values: [2, 3, 4, 8] }
      template: {{- include "tidemark.pod" $job | nindent 8 }}
{{- end }}
{{- end }}
{{- end }}
