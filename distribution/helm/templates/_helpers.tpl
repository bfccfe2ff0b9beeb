{{/* In a subchart, the chart's name is its alias. */}}
{{- define "mini-redis.fullname" -}}
{{- .Values.fullnameOverride | default (ternary .Release.Name (print .Release.Name "-" .Chart.Name) (contains .Chart.Name .Release.Name)) -}}
{{- end }}

{{/* Not empty for a replication group. */}}
{{- define "mini-redis.isGroup" -}}
{{- if gt (int .Values.replicaCount) 1 }}true{{ end -}}
{{- end }}

{{/* The instance is not the release, which may have this chart twice: a cache and a queue, say. */}}
{{- define "mini-redis.releaseLabels" -}}
app.kubernetes.io/name: mini-redis
app.kubernetes.io/instance: {{ include "mini-redis.fullname" . | quote }}
{{- end }}

{{/* Selects the servers, but not the pod of a restore. */}}
{{- define "mini-redis.selectorLabels" -}}
{{ include "mini-redis.releaseLabels" . }}
app.kubernetes.io/component: server
{{- end }}

{{/* The metadata of a resource. Takes the root context, a suffix for the name, and optional labels. */}}
{{- define "mini-redis.metadata" -}}
{{- $root := index . 0 -}}
name: {{ include "mini-redis.fullname" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
labels:
  {{- include "mini-redis.releaseLabels" $root | nindent 2 }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  helm.sh/chart: mini-redis-{{ $root.Chart.Version | replace "+" "_" }}
  {{- range compact (slice . 2) }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/* The job label of this release in Prometheus. */}}
{{- define "mini-redis.job" -}}
{{ .Release.Namespace }}/{{ include "mini-redis.fullname" . }}
{{- end }}
