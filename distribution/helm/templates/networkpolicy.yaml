{{- if .Values.networkPolicy.enabled -}}
apiVersion: networking.k8s.io/v1
kind: NetworkPolicy
metadata:
  {{- include "mini-redis.metadata" (list . "") | nindent 2 }}
spec:
  podSelector:
    matchLabels: {{- include "mini-redis.selectorLabels" . | nindent 6 }}
  policyTypes: [Ingress]
  ingress:
    - from:
        - podSelector:
            matchLabels: {{- include "mini-redis.selectorLabels" . | nindent 14 }}
    {{- /* A rule without peers would admit everyone, so it is left out. */}}
    {{- with .Values.networkPolicy.clientsFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{ port: 6379 }, { port: 6380 }, { port: 26379 }]
    {{- end }}
    {{- with dig "metricsFrom" (list (dict "podSelector" dict)) .Values.networkPolicy }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{ port: 9121 }]
    {{- end }}
    {{- with .Values.networkPolicy.consoleFrom }}
    - from: {{- toYaml . | nindent 8 }}
      ports: [{ port: 8001 }]
    {{- end }}
{{- end }}
