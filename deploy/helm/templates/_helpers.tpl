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

{{/* Nothing here depends on `replicas`, so that scaling restarts no pod. */}}
{{- define "samsa.config" -}}
{{- $copies := min 3 (int .Values.controllers) }}
{{- $inSync := max 1 (sub $copies 1) }}
advertised.listeners: BROKER://$(POD_NAME).{{ include "samsa.domain" . }}:9092
controller.listener.names: CONTROLLER
controller.quorum.voters: {{ include "samsa.voters" . }}
inter.broker.listener.name: BROKER
listener.security.protocol.map: BROKER:{{ .Values.securityProtocol }},CONTROLLER:{{ .Values.securityProtocol }}
log.dirs: /var/lib/samsa/data
default.replication.factor: {{ $copies }}
offsets.topic.replication.factor: {{ $copies }}
transaction.state.log.replication.factor: {{ $copies }}
share.coordinator.state.topic.replication.factor: {{ $copies }}
min.insync.replicas: {{ $inSync }}
transaction.state.log.min.isr: {{ $inSync }}
share.coordinator.state.topic.min.isr: {{ $inSync }}
samsa.metrics.host: 0.0.0.0
samsa.metrics.port: 9404
{{- with .Values.servers }}
samsa.servers: {{ join "," . }}
{{- end }}
{{- end }}

{{/* YAML reads every number as a float, and would print 604800000 as 6.048e+08. */}}
{{- define "samsa.value" -}}
{{- if and (kindIs "float64" .) (eq (floor .) .) }}{{ int64 . }}
{{- else if kindIs "slice" . }}{{ join "," . }}
{{- else }}{{ . }}{{ end }}
{{- end }}

{{/* Refuses changes that would lose records or the quorum. */}}
{{- define "samsa.check" -}}
{{- $replicas := int .Values.replicas }}
{{- if lt $replicas (int .Values.controllers) }}
{{- fail "replicas must be at least controllers. For a single node, set both to 1." }}
{{- end }}
{{- with lookup "apps/v1" "StatefulSet" .Release.Namespace .Release.Name }}
{{- $installed := index .metadata.annotations "samsa/controllers" }}
{{- if ne $installed (toString $.Values.controllers) }}
{{- fail (printf "controllers is %s, and cannot be changed after the installation." $installed) }}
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
