{{- if .Values.metrics.prometheusRule.enabled -}}
{{- $groups := (.Files.Get "alerts.yml" | fromYaml).groups | required "alerts.yml has no rules: clone the repository with symbolic links, or use the released chart" }}
{{- /* Every selector gets this release's job, or each release would raise the alerts of all. */}}
{{- $job := printf "job=%q" (include "mini-redis.job" .) }}
{{- $metric := "\\b((?:miniredis|jvm|process)_\\w+)" }}
{{- range $groups }}
{{- range .rules }}
{{- $expr := .expr | replace "job=~\".*mini-redis.*\"" $job }}
{{- $expr = regexReplaceAll (print $metric "\\{") $expr (printf "${1}{%s," $job) }}
{{- $_ := set . "expr" (regexReplaceAll (print $metric "([^\\w{]|$)") $expr (printf "${1}{%s}${2}" $job)) }}
{{- end }}
{{- end -}}
apiVersion: monitoring.coreos.com/v1
kind: PrometheusRule
metadata:
  {{- include "mini-redis.metadata" (list . "" .Values.metrics.prometheusRule.labels) | nindent 2 }}
spec:
  groups: {{- toYaml $groups | nindent 4 }}
{{- end }}
