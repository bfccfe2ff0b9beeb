{{- if .Values.metrics.podMonitor.enabled -}}
apiVersion: monitoring.coreos.com/v1
kind: PodMonitor
metadata:
  {{- include "mini-redis.metadata" (list . "" .Values.metrics.podMonitor.labels) | nindent 2 }}
spec:
  selector:
    matchLabels: {{- include "mini-redis.selectorLabels" . | nindent 6 }}
  podMetricsEndpoints:
    - port: http
      interval: {{ .Values.metrics.podMonitor.interval }}
      relabelings:
        - { action: replace, targetLabel: job, replacement: {{ include "mini-redis.job" . | quote }} }
        # A pod keeps its name over a restart, but not its address.
        - { action: replace, targetLabel: instance, sourceLabels: [__meta_kubernetes_pod_name] }
{{- end }}
