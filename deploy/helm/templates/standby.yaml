{{- if (.Values.standby).from }}
apiVersion: apps/v1
kind: Deployment
metadata:
  name: {{ .Release.Name }}-standby
  labels: {{- include "samsa.selector" . | nindent 4 }}
spec:
  replicas: 1
  selector:
    # Not the labels of the nodes, which the Services and the disruption budget select.
    matchLabels:
      app.kubernetes.io/name: samsa-standby
      app.kubernetes.io/instance: {{ .Release.Name }}
  template:
    metadata:
      labels:
        app.kubernetes.io/name: samsa-standby
        app.kubernetes.io/instance: {{ .Release.Name }}
    spec:
      {{- include "samsa.pod" . | nindent 6 }}
        {{- with .Values.standby.secretName }}
        - { name: samsa-source, secret: { secretName: {{ quote . }}, defaultMode: 288 } }
        {{- end }}
      containers:
        - name: follower
          image: {{ .Values.image | quote }}
          command:
            - samsa
            - standby
            - follow
            - {{ printf "--from=%s" (include "samsa.value" .Values.standby.from) | quote }}
            - --bootstrap-server={{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:9092
            {{- if .Values.standby.secretName }}
            - --from-config=/etc/samsa/source/source.properties
            {{- end }}
            {{- if (.Values.tls).secretName }}
            - --command-config=/etc/samsa/tls/client.properties
            {{- end }}
            {{- range .Values.standby.extraArgs }}
            - {{ quote . }}
            {{- end }}
          env: {{ toJson .Values.extraEnv }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            {{- include "samsa.mounts" . | nindent 12 }}
            {{- if .Values.standby.secretName }}
            - { name: samsa-source, mountPath: /etc/samsa/source, readOnly: true }
            {{- end }}
{{- end }}
