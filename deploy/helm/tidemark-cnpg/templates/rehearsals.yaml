{{- $taken := dict }}
{{- range $key, $_ := .Values.rehearsals }}
{{- /* The entries of a list are named after their clusters. */}}
{{- $name := kindIs "string" $key | ternary $key .cluster }}
{{- $place := printf "%s/%s" .namespace $name }}
{{- if hasKey $taken $place }}
{{- fail (printf "two rehearsals would be the same CronJob for %s: write rehearsals as a map, with a name for each" $place) }}
{{- end }}
{{- $_ := set $taken $place true }}
{{- $confined := dict "allowPrivilegeEscalation" false "readOnlyRootFilesystem" true "capabilities" (dict "drop" (list "ALL")) }}
{{- $resources := .resources | default (dict "requests" (dict "cpu" "200m" "memory" "1Gi") "limits" (dict "memory" "2Gi")) }}
{{- $user := .user | default 26 | int64 }}
---
apiVersion: batch/v1
kind: CronJob
metadata:
  name: tidemark-{{ $name }}-rehearse
  namespace: {{ quote .namespace }}
spec:
  schedule: {{ quote .schedule }}
  timeZone: Etc/UTC
  concurrencyPolicy: Forbid
  # The volume stays as long as the pod. A rehearsal stores its result in the repository, and a failed one keeps its log for a day.
  successfulJobsHistoryLimit: 0
  jobTemplate:
    spec:
      ttlSecondsAfterFinished: 86400
      backoffLimit: 0
      template:
        spec:
          restartPolicy: Never
          {{- with .serviceAccountName }}
          serviceAccountName: {{ quote . }}
          {{- end }}
          automountServiceAccountToken: false
          enableServiceLinks: false
          imagePullSecrets: {{ toJson $.Values.imagePullSecrets }}
          securityContext:
            runAsNonRoot: true
            runAsUser: {{ $user }}
            runAsGroup: {{ $user }}
            fsGroup: {{ $user }}
            seccompProfile: { type: RuntimeDefault }
          initContainers:
            - name: install
              image: {{ quote $.Values.image }}
              args: [cnpg, install, /target]
              resources: {{ toJson $resources }}
              securityContext: {{ toJson $confined }}
              volumeMounts: [{ name: program, mountPath: /target }]
          containers:
            - name: rehearse
              image: {{ quote .image }}
              command: [/opt/tidemark/bin/tidemark, rehearse, "--cluster={{ .cluster }}", --scratch=/scratch]
              args:
                {{- range .args }}
                {{- /* Kubernetes would replace $(NAME) and $$, also in a query. */}}
                - {{ replace "$" "$$" . | quote }}
                {{- end }}
              env:
                - { name: XDG_STATE_HOME, value: /tmp }
                {{- /* One setting adds the cluster to the configuration. */}}
                - { name: TIDEMARK_CLUSTER__{{ .cluster | upper | replace "-" "_" }}__CONNECTION, value: user=postgres }
              resources: {{ toJson $resources }}
              securityContext: {{ toJson $confined }}
              terminationMessagePolicy: FallbackToLogsOnError
              volumeMounts:
                - { name: program, mountPath: /opt/tidemark, readOnly: true }
                - { name: secret, mountPath: /etc/tidemark, readOnly: true }
                - { name: scratch, mountPath: /scratch }
                - { name: tmp, mountPath: /tmp }
                {{- if .tdeSecret }}
                - { name: tde, mountPath: {{ .tdePath | default "/projected" | quote }}, readOnly: true }
                {{- end }}
          volumes:
            - { name: program, emptyDir: {} }
            - { name: tmp, emptyDir: {} }
            {{- /* 288 is mode 0440. */}}
            - { name: secret, secret: { secretName: {{ quote .secret }}, defaultMode: 288 } }
            {{- with .tdeSecret }}
            - { name: tde, secret: { secretName: {{ quote . }}, defaultMode: 288 } }
            {{- end }}
            - name: scratch
              ephemeral:
                volumeClaimTemplate:
                  spec:
                    accessModes: [ReadWriteOnce]
                    {{- with .storageClassName }}
                    storageClassName: {{ quote . }}
                    {{- end }}
                    resources: { requests: { storage: {{ quote .storage }} } }
{{- end }}
