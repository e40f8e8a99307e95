{{- $image := .Values.image | required "image is missing: name Tidemark's image in a registry of yours" }}
{{- /* Each side trusts exactly the other's certificate. */}}
{{- $certificates := .Values.certificates | default dict }}
{{- $serverSecret := $certificates.serverSecret | default "tidemark-cnpg-server" }}
{{- $clientSecret := $certificates.clientSecret | default "tidemark-cnpg-client" }}
{{- $annotations := dict }}
{{- if $certificates.certManager }}
---
apiVersion: cert-manager.io/v1
kind: Issuer
metadata:
  name: tidemark-cnpg
spec:
  selfSigned: {}
{{- range $side, $secret := dict "server" $serverSecret "client" $clientSecret }}
---
apiVersion: cert-manager.io/v1
kind: Certificate
metadata:
  name: tidemark-cnpg-{{ $side }}
spec:
  secretName: {{ quote $secret }}
  commonName: tidemark-cnpg-{{ $side }}
  dnsNames: [tidemark-cnpg]
  usages: [digital signature, {{ $side }} auth]
  privateKey: { algorithm: RSA, encoding: PKCS8 }
  duration: 87600h
  issuerRef: { name: tidemark-cnpg }
{{- end }}
{{- else if or $certificates.serverSecret $certificates.clientSecret }}
{{- $_ := and $certificates.serverSecret $certificates.clientSecret | required "certificates needs both serverSecret and clientSecret" }}
{{- else }}
{{- /* These are kept at an upgrade, unless one of the Secrets was deleted. */}}
{{- $server := (lookup "v1" "Secret" .Release.Namespace "tidemark-cnpg-server").data }}
{{- $client := (lookup "v1" "Secret" .Release.Namespace "tidemark-cnpg-client").data }}
{{- if not (and $server $client) }}
{{- $own := genSelfSignedCert "tidemark-cnpg" nil (list "tidemark-cnpg") 3650 }}
{{- $other := genSelfSignedCert "cloudnative-pg" nil nil 3650 }}
{{- $server = dict "tls.crt" (b64enc $own.Cert) "tls.key" (b64enc $own.Key) }}
{{- $client = dict "tls.crt" (b64enc $other.Cert) "tls.key" (b64enc $other.Key) }}
{{- end }}
{{- range $name, $data := dict "server" $server "client" $client }}
---
apiVersion: v1
kind: Secret
metadata:
  name: tidemark-cnpg-{{ $name }}
type: kubernetes.io/tls
data: {{ toJson $data }}
{{- end }}
{{- $annotations = dict "checksum/certificate" (get $server "tls.crt" | sha256sum) }}
{{- end }}
---
apiVersion: v1
kind: Service
metadata:
  name: tidemark-cnpg
  labels: { cnpg.io/pluginName: tidemark }
  annotations:
    cnpg.io/pluginPort: "9090"
    cnpg.io/pluginServerSecret: {{ quote $serverSecret }}
    cnpg.io/pluginClientSecret: {{ quote $clientSecret }}
spec:
  selector: { app.kubernetes.io/name: tidemark-cnpg }
  ports: [{ name: grpc, port: 9090 }]
---
apiVersion: apps/v1
kind: Deployment
metadata:
  name: tidemark-cnpg
spec:
  replicas: {{ .Values.replicas }}
  selector:
    matchLabels: { app.kubernetes.io/name: tidemark-cnpg }
  template:
    metadata:
      labels: { app.kubernetes.io/name: tidemark-cnpg }
      annotations: {{ toJson $annotations }}
    spec:
      automountServiceAccountToken: false
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      topologySpreadConstraints:
        - maxSkew: 1
          topologyKey: kubernetes.io/hostname
          whenUnsatisfiable: ScheduleAnyway
          labelSelector: { matchLabels: { app.kubernetes.io/name: tidemark-cnpg } }
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: plugin
          image: {{ quote $image }}
          args:
            - cnpg
            - operator
            - {{ printf "--image=%s" $image | quote }}
            - --certificates=/certificates
            - {{ printf "--resources=%s" (toJson .Values.sidecarResources) | quote }}
          ports: [{ name: grpc, containerPort: 9090 }]
          readinessProbe: { tcpSocket: { port: grpc }, periodSeconds: 5 }
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            readOnlyRootFilesystem: true
            capabilities: { drop: [ALL] }
          terminationMessagePolicy: FallbackToLogsOnError
          volumeMounts: [{ name: certificates, mountPath: /certificates, readOnly: true }]
      volumes:
        - name: certificates
          projected:
            defaultMode: 288
            sources:
              - secret: { name: {{ quote $serverSecret }} }
              - secret: { name: {{ quote $clientSecret }}, items: [{ key: tls.crt, path: client.crt }] }
