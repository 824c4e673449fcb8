{{- define "samsa.selector" -}}
app.kubernetes.io/name: samsa
app.kubernetes.io/instance: {{ .Release.Name }}
{{- end }}

{{/* The domain of the pods. */}}
{{- define "samsa.domain" -}}
{{ .Release.Name }}-nodes.{{ .Release.Namespace }}.svc.{{ .Values.clusterDomain }}
{{- end }}

{{- define "samsa.voters" -}}
{{- $voters := list }}
{{- range until (int .Values.controllers) }}
{{- $voters = append $voters (printf "%d@%s-%d.%s:9093" (add1 .) $.Release.Name . (include "samsa.domain" $)) }}
{{- end }}
{{- join "," $voters }}
{{- end }}

{{/* A new cluster uses all cores. An upgrade keeps the number of the installed one, whose clients may reach only its ports. */}}
{{- define "samsa.cores" -}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- if .Values.cores }}{{ include "samsa.value" .Values.cores }}
{{- else if $installed }}{{ index $installed.metadata.annotations "samsa/cores" | default "1" }}
{{- else }}auto{{ end }}
{{- end }}

{{/* Nothing here depends on `replicas`, so that scaling restarts no pod. */}}
{{- define "samsa.config" -}}
{{- $copies := min 3 (int .Values.controllers) }}
{{- $host := printf "$(POD_NAME).%s" (include "samsa.domain" .) }}
{{- $tls := (.Values.tls).secretName }}
{{- $outside := (.Values.external).domain }}
listeners: BROKER://:9092{{ if $tls }},USERS://:9094{{ end }}{{ if $outside }},EXTERNAL://:9095{{ end }},CONTROLLER://:9093
advertised.listeners: BROKER://{{ $host }}:9092{{ if $tls }},USERS://{{ $host }}:9094{{ end }}{{ with $outside }},EXTERNAL://$(POD_NAME).{{ . }}:9095{{ end }}
controller.listener.names: CONTROLLER
controller.quorum.voters: {{ include "samsa.voters" . }}
inter.broker.listener.name: BROKER
{{- if $tls }}
listener.security.protocol.map: BROKER:SSL,CONTROLLER:SSL,USERS:SASL_SSL,EXTERNAL:SASL_SSL
{{- range $listener := compact (list "users" (ternary "external" "" (not (empty $outside)))) }}
listener.name.{{ $listener }}.sasl.enabled.mechanisms: SCRAM-SHA-256,SCRAM-SHA-512
{{- range list "scram-sha-256" "scram-sha-512" }}
listener.name.{{ $listener }}.{{ . }}.sasl.jaas.config: org.apache.kafka.common.security.scram.ScramLoginModule required;
{{- end }}
{{- end }}
ssl.keystore.type: PEM
ssl.keystore.location: /etc/samsa/tls/node.pem
ssl.truststore.type: PEM
ssl.truststore.location: /etc/samsa/tls/ca.pem
ssl.client.auth: required
ssl.principal.mapping.rules: RULE:CN=([^,]*)/$1/,DEFAULT
authorizer.class.name: org.apache.kafka.metadata.authorizer.StandardAuthorizer
super.users: User:admin;User:node
{{- else }}
listener.security.protocol.map: BROKER:{{ .Values.securityProtocol }},CONTROLLER:{{ .Values.securityProtocol }}
{{- end }}
log.dirs: /var/lib/samsa/data
samsa.default.replication.factor.max: 3
{{- if eq $copies 3 }}
default.replication.factor: 3
{{- end }}
offsets.topic.replication.factor: {{ $copies }}
transaction.state.log.replication.factor: {{ $copies }}
share.coordinator.state.topic.replication.factor: {{ $copies }}
{{- if ne (include "samsa.cores" .) "1" }}
samsa.cores: {{ include "samsa.cores" . | quote }}
{{- end }}
samsa.metrics.host: 0.0.0.0
samsa.metrics.port: 9404
{{- with .Values.servers }}
samsa.servers: {{ join "," . }}
{{- end }}
{{- end }}

{{/* What the nodes and the backup job share. `--reuse-values` leaves out the defaults of values that are new. */}}
{{- define "samsa.pod" -}}
{{- with .Values.serviceAccountName }}
serviceAccountName: {{ quote . }}
{{- end }}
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
volumes:
  {{- with (.Values.tls).secretName }}
  - { name: samsa-tls, secret: { secretName: {{ quote . }}, defaultMode: 288 } }
  {{- end }}
  {{- with .Values.extraVolumes }}{{ toYaml . | nindent 2 }}{{ end }}
{{- end }}

{{- define "samsa.mounts" -}}
{{- if (.Values.tls).secretName }}
- { name: samsa-tls, mountPath: /etc/samsa/tls, readOnly: true }
{{- end }}
{{- with .Values.extraVolumeMounts }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{/* YAML reads every number as a float, and would print 604800000 as 6.048e+08. */}}
{{- define "samsa.value" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ int64 . }}
{{- else if kindIs "slice" . }}{{ join "," . }}
{{- else }}{{ . }}{{ end }}
{{- end }}

{{/* Refuses tables on the volume of each pod, unless the user has chosen them. */}}
{{- define "samsa.checkTables" -}}
{{- $location := get .Values.config "samsa.tables.location" }}
{{- $isShared := regexMatch "^(s3|https?)://" $location }}
{{- range .Values.extraVolumeMounts }}{{ if hasPrefix .mountPath (trimPrefix "file://" $location) }}{{ $isShared = true }}{{ end }}{{ end }}
{{- range .Values.extraEnv }}{{ if eq .name "KAFKA_SAMSA_TABLES_LOCATION" }}{{ $isShared = true }}{{ end }}{{ end }}
{{- if and (has "tables" .Values.servers) (gt (int .Values.replicas) 1) (not $isShared) (not .Values.tablesOnEachPod) }}
{{- fail "Each pod would write its own tables, and a new volume would lose the rows that the topics no longer have. Set samsa.tables.location in config to a bucket, a catalog, or a shared folder of extraVolumeMounts. tablesOnEachPod=true accepts that loss." }}
{{- end }}
{{- end }}

{{/* Refuses values that would expose the cluster, or lose records or the quorum. */}}
{{- define "samsa.check" -}}
{{- $replicas := int .Values.replicas }}
{{- if lt $replicas (int .Values.controllers) }}
{{- fail "replicas must be at least controllers. For a single node, set both to 1." }}
{{- end }}
{{- if and (.Values.external).domain (not (.Values.tls).secretName) }}
{{- fail "external.domain requires tls.secretName, because everybody who reaches the listener would have full access." }}
{{- end }}
{{- if not (or (.Values.tls).secretName .Values.securityProtocol) }}
{{- fail "Choose how the cluster is secured, which cannot be changed later: set tls.secretName for TLS and logins, or securityProtocol=PLAINTEXT to give every pod that reaches it full access." }}
{{- end }}
{{- include "samsa.checkTables" . }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $installed := index .metadata.annotations "samsa/controllers" }}
{{- if ne $installed (toString $.Values.controllers) }}
{{- fail (printf "controllers is %s, and cannot be changed after the installation." $installed) }}
{{- end }}
{{- $size := index .metadata.annotations "samsa/storage-size" }}
{{- if and $size (ne $size (toString $.Values.storage.size)) }}
{{- fail (printf "storage.size is %s, and Kubernetes cannot change it in a StatefulSet. Enlarge each claim with `kubectl patch pvc data-%s-0 -p '{\"spec\":{\"resources\":{\"requests\":{\"storage\":\"%v\"}}}}'`, run `kubectl delete statefulset %s --cascade=orphan`, and repeat this command." $size $.Release.Name $.Values.storage.size $.Release.Name) }}
{{- end }}
{{- range untilStep $replicas (int .spec.replicas) 1 }}
{{- if not (has (toString (add1 .)) (toStrings $.Values.removedNodes)) }}
{{- fail (printf "Node %d may have replicas. Run `samsa cluster remove %d`, then add its id to removedNodes." (add1 .) (add1 .)) }}
{{- end }}
{{- end }}
{{- end }}
{{- range .Values.removedNodes }}
{{- if le (int .) $replicas }}
{{- fail (printf "Node %v is in removedNodes, but replicas includes it. Take it from the list." .) }}
{{- end }}
{{- end }}
{{- end }}
