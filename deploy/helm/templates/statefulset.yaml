{{- include "samsa.check" . -}}
{{- $config := include "samsa.config" . | fromYaml }}
{{- range $key, $value := .Values.config }}{{ $_ := set $config $key $value }}{{ end }}
{{- $listeners := include "samsa.value" $config.listeners | nospace }}
{{- if not (contains (printf ",%v:" (get $config "inter.broker.listener.name") | upper) (printf ",%s" $listeners | upper)) }}
{{- fail (printf "config.listeners lacks the inter-broker listener %v, without which no node starts. Add it, or remove config.listeners." (get $config "inter.broker.listener.name")) }}
{{- end }}
{{- $ofBrokers := list }}
{{- range splitList "," $listeners }}
{{- if not (hasPrefix "CONTROLLER:" .) }}{{ $ofBrokers = append $ofBrokers . }}{{ end }}
{{- end }}
{{- $stopWaitSeconds := hasKey .Values "stopWaitSeconds" | ternary .Values.stopWaitSeconds 3600 | int -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "samsa.selector" . | nindent 4 }}
  annotations:
    samsa/controllers: {{ .Values.controllers | quote }}
    samsa/cores: {{ include "samsa.cores" . | quote }}
    samsa/storage-size: {{ .Values.storage.size | quote }}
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
      terminationGracePeriodSeconds: {{ add .Values.terminationGracePeriodSeconds $stopWaitSeconds }}
      {{- include "samsa.pod" . | nindent 6 }}
      {{- with .Values.affinity }}
      affinity: {{ toJson . }}
      {{- end }}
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
              export KAFKA_PROCESS_ROLES=broker KAFKA_LISTENERS={{ join "," $ofBrokers | squote }}
              if [ "$POD_INDEX" -lt {{ .Values.controllers }} ]; then
                export KAFKA_PROCESS_ROLES=broker,controller KAFKA_LISTENERS="$KAFKA_LISTENERS,CONTROLLER://:9093"
              fi
              {{- with .Values.racks }}
              POD_RACK=`echo {{ join "," . | squote }} | cut -d, -f"$KAFKA_NODE_ID"`
              {{- end }}
              {{- if or .Values.racks .Values.rackLabel }}
              export KAFKA_BROKER_RACK="${POD_RACK:?this pod has no rack: check racks or rackLabel}"
              {{- end }}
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
            {{- with .Values.rackLabel }}
            - name: POD_RACK
              valueFrom:
                fieldRef:
                  fieldPath: metadata.labels['{{ . }}']
            {{- end }}
            - name: CLUSTER_ID
              value: {{ .Values.clusterId | default (printf "%s/%s" .Release.Namespace .Release.Name | sha256sum | trunc 21 | printf "%sA") | quote }}
            {{- $resources := .Values.resources | default dict }}
            {{- if and (eq (include "samsa.cores" .) "auto") ($resources.requests).memory (not ($resources.limits).memory) (not (hasKey $config "samsa.memory.bytes")) }}
            # Without a limit, auto would follow the whole machine, and the pod would far exceed its request.
            - name: KAFKA_SAMSA_MEMORY_BYTES
              valueFrom:
                resourceFieldRef:
                  resource: requests.memory
            {{- end }}
            {{- range $key, $value := omit $config "listeners" }}
            - name: KAFKA_{{ $key | replace "_" "__" | replace "-" "___" | replace "." "_" | upper }}
              value: {{ include "samsa.value" $value | quote }}
            {{- end }}
            {{- with .Values.extraEnv }}{{ toYaml . | nindent 12 }}{{ end }}
          ports:
            - { name: kafka, containerPort: 9092 }
            - { name: controller, containerPort: 9093 }
            - { name: metrics, containerPort: 9404 }
          {{- if $stopWaitSeconds }}
          # A rollout only looks at the pods that it has replaced. This pod does not wait if it is not ready itself, or
          # if no pod remains that is ready, as after `helm uninstall` or a scale to 0.
          lifecycle:
            preStop:
              exec:
                command:
                  - node
                  - --input-type=module
                  - --eval
                  - |
                    import { lookup } from "node:dns/promises";
                    const url = "http://127.0.0.1:9404/readyz";
                    const isOk = (query) => fetch(url + query, { signal: AbortSignal.timeout(10000) }).then(({ ok }) => ok, () => false);
                    const hasReadyPod = () => lookup("{{ .Release.Name }}-ready.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}.").then(() => true, ({ code }) => code !== "ENOTFOUND");
                    const endMs = Date.now() + {{ $stopWaitSeconds }} * 1000;
                    while (Date.now() < endMs && (await isOk("?caught-up")) && !(await isOk("?others-in-sync")) && (await hasReadyPod()))
                      await new Promise((resolve) => setTimeout(resolve, 1000));
                    process.exit(0);
          {{- end }}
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
            {{- include "samsa.mounts" . | nindent 12 }}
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
