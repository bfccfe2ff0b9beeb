# Always writable: in a replication group, the leader port of every member serves the leader's data.
# A single server and a member both have a port of this name, so the Service leads to whichever runs.
apiVersion: v1
kind: Service
metadata:
  {{- include "mini-redis.metadata" (list . "" dict .Values.service.annotations) | nindent 2 }}
spec:
  type: {{ .Values.service.type }}
  selector: {{- include "mini-redis.selectorLabels" . | nindent 4 }}
  ports:
    - { name: redis, port: {{ .Values.service.port }}, targetPort: writable }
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
    - { name: redis, port: 6379 }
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
