{{- include "samsa.check" . -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "samsa.selector" . | nindent 4 }}
  annotations:
    samsa/controllers: {{ .Values.controllers | quote }}
spec:
  serviceName: {{ .Release.Name }}-nodes
  replicas: {{ .Values.replicas }}
  # No node is ready without a quorum, so OrderedReady would wait for the first one for ever.
  podManagementPolicy: Parallel
  selector:
    matchLabels: {{- include "samsa.selector" . | nindent 6 }}
  template:
    metadata:
      labels: {{- include "samsa.selector" . | nindent 8 }}
      annotations:
        {{- merge (deepCopy .Values.podAnnotations) (dict "prometheus.io/scrape" "true" "prometheus.io/port" "9404") | toYaml | nindent 8 }}
    spec:
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      automountServiceAccountToken: false
      # A service named kafka would add variables that look like settings.
      enableServiceLinks: false
      imagePullSecrets: {{ toJson .Values.imagePullSecrets }}
      nodeSelector: {{ toJson .Values.nodeSelector }}
      tolerations: {{ toJson .Values.tolerations }}
      securityContext:
        runAsNonRoot: true
        runAsUser: 1000
        runAsGroup: 1000
        fsGroup: 1000
        fsGroupChangePolicy: OnRootMismatch
        seccompProfile:
          type: RuntimeDefault
      topologySpreadConstraints:
        {{- range list "topology.kubernetes.io/zone" "kubernetes.io/hostname" }}
        - topologyKey: {{ . }}
          maxSkew: 1
          whenUnsatisfiable: ScheduleAnyway
          labelSelector:
            matchLabels: {{- include "samsa.selector" $ | nindent 14 }}
        {{- end }}
      containers:
        - name: samsa
          image: {{ required "image is required: build it from the Dockerfile, and push it to your registry." .Values.image | quote }}
          workingDir: /var/lib/samsa
          command:
            - sh
            - -c
            - |
              export KAFKA_NODE_ID=`expr "$POD_INDEX" + 1`
              export KAFKA_PROCESS_ROLES=broker KAFKA_LISTENERS=BROKER://:9092
              if [ "$POD_INDEX" -lt {{ .Values.controllers }} ]; then
                export KAFKA_PROCESS_ROLES=broker,controller KAFKA_LISTENERS=BROKER://:9092,CONTROLLER://:9093
              fi
              exec samsa start --from-environment
          env:
            - name: POD_NAME
              valueFrom:
                fieldRef:
                  fieldPath: metadata.name
            - name: POD_INDEX
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['apps.kubernetes.io/pod-index']
            - name: CLUSTER_ID
              value: {{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 21 | printf "%sA") | quote }}
            {{- $config := include "samsa.config" . | fromYaml }}
            {{- range $key, $value := .Values.config }}{{ $_ := set $config $key $value }}{{ end }}
            {{- range $key, $value := $config }}
            - name: KAFKA_{{ $key | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
              value: {{ include "samsa.value" $value | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            - { name: metrics, containerPort: 9404 }
          # The next pod of a rollout stops only when this one's replicas are in sync again.
          readinessProbe:
            httpGet: { path: "/readyz?caught-up", port: 9404 }
            periodSeconds: 2
            timeoutSeconds: 5
            failureThreshold: 5
          # It ignores the quorum and the recovery of logs, which a restart would not help.
          livenessProbe:
            httpGet: { path: /healthz, port: 9404 }
            periodSeconds: 10
            timeoutSeconds: 10
            failureThreshold: 6
          resources: {{ toJson .Values.resources }}
          securityContext:
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            # Not /var/lib/kafka, where the image's own volumes would hide it. SQL's state is beside the log directory.
            - { name: data, mountPath: /var/lib/samsa }
            {{- with .Values.extraVolumeMounts }}{{ toYaml . | nindent 12 }}{{ end }}
      volumes: {{ toJson .Values.extraVolumes }}
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        {{- with .Values.storage.className }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests:
            storage: {{ .Values.storage.size }}
