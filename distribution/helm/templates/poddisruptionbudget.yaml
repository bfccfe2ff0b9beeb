{{- if and .Values.podDisruptionBudget.enabled (include "mini-redis.isGroup" .) -}}
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  {{- include "mini-redis.metadata" (list . "") | nindent 2 }}
spec:
  maxUnavailable: 1
  selector:
    matchLabels: {{- include "mini-redis.selectorLabels" . | nindent 6 }}
{{- end }}
