# Always writable: in a replication group, the leader port of every member serves the leader's data.
apiVersion: v1
kind: Service
metadata:
  {{- include "mini-redis.metadata" (list . "") | nindent 2 }}
  {{- with .Values.service.annotations }}
  annotations: {{- toYaml . | nindent 4 }}
  {{- end }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "mini-redis.selectorLabels" . | nindent 4 }}
  ports:
    - { name: redis, port: {{ .Values.service.port }}, targetPort: {{ if include "mini-redis.isGroup" . }}leader{{ else }}redis{{ end }} }
    {{- if .Values.sentinel.enabled }}
    - { name: sentinel, port: 26379, targetPort: sentinel }
    {{- end }}
---
# The names of the pods. A member is ready only when it has found the others, so the names must come first.
apiVersion: v1
kind: Service
metadata:
  {{- include "mini-redis.metadata" (list . "-headless") | nindent 2 }}
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: {{- include "mini-redis.selectorLabels" . | nindent 4 }}
  ports:
    - { name: redis, port: 6379, targetPort: redis }
    {{- if .Values.sentinel.enabled }}
    - { name: sentinel, port: 26379, targetPort: sentinel }
    {{- end }}
{{- if .Values.console.hosts }}
---
# A session of the console lives on one pod, which shows the whole group, also while it is not ready.
apiVersion: v1
kind: Service
metadata:
  {{- include "mini-redis.metadata" (list . "-console") | nindent 2 }}
spec:
  publishNotReadyAddresses: true
  selector:
    statefulset.kubernetes.io/pod-name: {{ include "mini-redis.fullname" . }}-0
  ports:
    - { name: console, port: 8001, targetPort: console }
{{- end }}
