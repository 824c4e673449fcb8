{{- if (.Values.backup).location }}
apiVersion: batch/v1
kind: CronJob
metadata:
  name: {{ .Release.Name }}-backup
  labels: {{- include "samsa.selector" . | nindent 4 }}
spec:
  schedule: {{ .Values.backup.schedule | default "0 * * * *" | quote }}
  concurrencyPolicy: Forbid
  jobTemplate:
    spec:
      backoffLimit: 2
      template:
        metadata:
          # Not the labels of the nodes, which the Services and the disruption budget select.
          labels:
            app.kubernetes.io/name: samsa-backup
            app.kubernetes.io/instance: {{ .Release.Name }}
        spec:
          restartPolicy: Never
          {{- include "samsa.pod" . | nindent 10 }}
          containers:
            - name: backup
              image: {{ .Values.image | quote }}
              command:
                - samsa
                - backup
                - {{ .Values.backup.location | quote }}
                - --bootstrap-server={{ .Release.Name }}.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}:9092
                {{- with .Values.backup.keep }}
                - --keep={{ int . }}
                {{- end }}
                {{- if (.Values.tls).secretName }}
                - --command-config=/etc/samsa/tls/client.properties
                {{- end }}
                {{- range .Values.backup.extraArgs }}
                - {{ quote . }}
                {{- end }}
              env: {{ toJson .Values.extraEnv }}
              securityContext:
                allowPrivilegeEscalation: false
                capabilities: { drop: [ALL] }
              volumeMounts:
                {{- include "samsa.mounts" . | nindent 16 }}
{{- end }}
