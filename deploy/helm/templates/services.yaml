# The address for clients.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}
  labels: {{- include "samsa.selector" . | nindent 4 }}
spec:
  selector: {{- include "samsa.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092 }
    {{- if (.Values.tls).secretName }}
    - { name: users, port: 9094 }
    {{- end }}
    {{- $ports := dict "registry" 8081 "connect" 8083 "sql" 8088 "tables" 8181 "web" 9081 }}
    {{- range .Values.servers }}
    - { name: {{ . }}, port: {{ get $ports . | required (printf "%s is not a server: expected registry, connect, sql, tables or web." .) }} }
    {{- end }}
---
# The names of the pods, which must resolve before the nodes have a quorum.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-nodes
  labels: {{- include "samsa.selector" . | nindent 4 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "samsa.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092 }
    - { name: controller, port: 9093 }
    - { name: metrics, port: 9404 }
---
# For the preStop hook: this name resolves only while a pod is ready and not terminating.
apiVersion: v1
kind: Service
metadata:
  name: {{ .Release.Name }}-ready
  labels: {{- include "samsa.selector" . | nindent 4 }}
spec:
  clusterIP: None
  selector: {{- include "samsa.selector" . | nindent 4 }}
  ports:
    - { name: kafka, port: 9092 }
{{- if (.Values.external).domain }}
{{- range until (int .Values.replicas) }}
{{- $pod := printf "%s-%d" $.Release.Name . }}
---
# A client connects to each node by its own name.
apiVersion: v1
kind: Service
metadata:
  name: {{ $pod }}-external
  labels: {{- include "samsa.selector" $ | nindent 4 }}
  annotations:
    {{- $name := dict "external-dns.alpha.kubernetes.io/hostname" (printf "%s.%s" $pod $.Values.external.domain) }}
    {{- merge (deepCopy ($.Values.external.annotations | default dict)) $name | toYaml | nindent 4 }}
spec:
  type: {{ $.Values.external.type | default "LoadBalancer" }}
  # A node leads partitions before all its replicas have caught up, and while it waits to stop.
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ $pod }}
  ports:
    - { name: kafka, port: 9095 }
    {{- /* A node keeps the broker of a core that has partitions, so a lower number of cores must not close its port. */}}
    {{- $cores := include "samsa.cores" $ }}
    {{- $needed := ternary 1 (max 16 (int $cores)) (eq $cores "1") }}
    {{- $installed := lookup "v1" "Service" $.Release.Namespace (printf "%s-external" $pod) | dig "spec" "ports" list }}
    {{- range untilStep 1 (max $needed (len $installed) | int) 1 }}
    - { name: core-{{ add1 . }}, port: {{ add 9095 (mul 100 .) }} }
    {{- end }}
{{- end }}
{{- end }}
