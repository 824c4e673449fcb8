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
