{{/* Each of these takes a dictionary: root (the chart's context), cluster (its name), verb (the command), own (the values of this job). */}}

{{- define "tidemark.name" -}}
{{- $name := printf "%s-%s-%s" .root.Release.Name .cluster .verb -}}
{{- if gt (len $name) 52 -}}
{{- fail (printf "the name %s has more than the 52 characters that Kubernetes allows: shorten the name of the release" $name) -}}
{{- end -}}
{{- $name -}}
{{- end -}}

{{- define "tidemark.labels" -}}
app.kubernetes.io/name: tidemark
app.kubernetes.io/instance: {{ .root.Release.Name | quote }}
app.kubernetes.io/component: {{ .verb }}
app.kubernetes.io/part-of: {{ .cluster | quote }}
{{- end -}}

{{- define "tidemark.pod" -}}
{{- $values := .root.Values -}}
{{- $keys := .own.keysSecret | default $values.keysSecret -}}
{{- $rehearsal := eq .verb "rehearse" -}}
{{- /* The other commands need none of pg_tde's keys. */ -}}
{{- $tde := has .verb (list "backup" "rehearse") | ternary (get $values.clusters .cluster).tdeSecret "" -}}
{{- if not (hasKey ($values.config.cluster | default dict) .cluster) -}}
{{- fail (printf "clusters.%s has no counterpart in the configuration: add config.cluster.%s" .cluster .cluster) -}}
{{- end -}}
metadata:
  labels:
    {{- toYaml (merge (include "tidemark.labels" . | fromYaml) $values.podLabels) | nindent 4 }}
  annotations:
    {{- /* The receiver reads its configuration once, so a new one must replace its pod. */}}
    {{- toYaml (merge (dict "checksum/config" (toYaml $values.config | sha256sum)) $values.podAnnotations) | nindent 4 }}
spec:
  restartPolicy: {{ eq .verb "receive" | ternary "Always" "Never" }}
  serviceAccountName: {{ .own.serviceAccountName | default $values.serviceAccountName | default .root.Release.Name | quote }}
  automountServiceAccountToken: false
  {{- /* A Service named tidemark would give variables such as TIDEMARK_PORT, which look like settings. */}}
  enableServiceLinks: false
  securityContext:
    runAsNonRoot: true
    runAsUser: {{ int64 $values.user }}
    runAsGroup: {{ int64 $values.group }}
    fsGroup: {{ int64 $values.group }}
    fsGroupChangePolicy: OnRootMismatch
    seccompProfile: { type: RuntimeDefault }
  {{- range $field := list "imagePullSecrets" "nodeSelector" "tolerations" "affinity" }}
  {{- with get $.own $field | default (get $values $field) }}
  {{ $field }}: {{- toYaml . | nindent 4 }}
  {{- end }}
  {{- end }}
  containers:
    - name: {{ .verb }}
      image: {{ .own.image | default $values.image | required "image is missing: name Tidemark's image in a registry of yours" | quote }}
      {{- if eq .verb "verify" }}
      {{- /* Kubernetes counts from 0, and --shard from 1. */}}
      command:
        - /bin/sh
        - -c
        - exec /opt/tidemark/bin/tidemark "$@" --shard "$((JOB_COMPLETION_INDEX + 1))/{{ .own.shards | default 1 | int }}"
        - sh
      {{- else }}
      command: [/opt/tidemark/bin/tidemark]
      {{- end }}
      args:
        - {{ .verb }}
        - --cluster={{ .cluster }}
        {{- if $rehearsal }}
        - --scratch=/scratch
        {{- end }}
        {{- if eq .verb "receive" }}
        - --heartbeat-file=/state/heartbeat
        {{- end }}
        {{- range .own.args }}
        {{- /* Kubernetes would replace $(NAME) and $$, also in a query. */}}
        - {{ replace "$" "$$" . | quote }}
        {{- end }}
      env:
        - { name: XDG_STATE_HOME, value: /state }
        {{- if has .verb (list "backup" "receive") }}
        {{- with (get $values.clusters .cluster).password }}
        {{- /* A mounted Secret can be read by its group, and libpq's rules refuse such a password file. */}}
        - name: PGPASSWORD
          valueFrom:
            secretKeyRef: {{ toJson . }}
        {{- end }}
        {{- end }}
        {{- with $values.env }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
      {{- if eq .verb "receive" }}
      {{- /* The receiver touches the file every 5 seconds unless it hangs, also while the server or a store is away. */}}
      livenessProbe:
        exec:
          command: [/bin/sh, -c, '[ -n "$(find /state/heartbeat -mmin -1)" ]']
        initialDelaySeconds: 30
        timeoutSeconds: 10
        periodSeconds: 20
      {{- end }}
      resources:
        {{- toYaml (.own.resources | default ($rehearsal | ternary $values.rehearsalResources $values.resources)) | nindent 8 }}
      securityContext:
        allowPrivilegeEscalation: false
        readOnlyRootFilesystem: true
        capabilities: { drop: [ALL] }
      terminationMessagePolicy: FallbackToLogsOnError
      volumeMounts:
        - { name: config, mountPath: /etc/tidemark, readOnly: true }
        - { name: state, mountPath: /state }
        - { name: tmp, mountPath: /tmp }
        {{- if $keys }}
        - { name: keys, mountPath: /run/keys, readOnly: true }
        {{- end }}
        {{- if $tde }}
        - { name: tde, mountPath: /run/tde, readOnly: true }
        {{- end }}
        {{- if $rehearsal }}
        - { name: scratch, mountPath: /scratch }
        {{- end }}
        {{- with $values.volumeMounts }}
        {{- toYaml . | nindent 8 }}
        {{- end }}
  volumes:
    - { name: config, configMap: { name: {{ .root.Release.Name | quote }} } }
    - { name: state, emptyDir: {} }
    - { name: tmp, emptyDir: {} }
    {{- if $keys }}
    {{- /* 288 is mode 0440. The files belong to root and to fsGroup. Tidemark refuses the default mode, with which everybody may read. */}}
    - { name: keys, secret: { secretName: {{ $keys | quote }}, defaultMode: 288 } }
    {{- end }}
    {{- if $tde }}
    - { name: tde, secret: { secretName: {{ $tde | quote }}, defaultMode: 288 } }
    {{- end }}
    {{- if $rehearsal }}
    - name: scratch
      ephemeral:
        volumeClaimTemplate:
          spec:
            accessModes: [ReadWriteOnce]
            {{- with .own.storageClassName }}
            storageClassName: {{ quote . }}
            {{- end }}
            resources: { requests: { storage: {{ .own.storage | quote }} } }
    {{- end }}
    {{- with $values.volumes }}
    {{- toYaml . | nindent 4 }}
    {{- end }}
{{- end -}}
