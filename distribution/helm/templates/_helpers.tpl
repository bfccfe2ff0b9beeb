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

{{/* The metadata of a resource. Takes the root context, a suffix for the name, and optional labels and annotations. */}}
{{- define "mini-redis.metadata" -}}
{{- $root := index . 0 -}}
name: {{ include "mini-redis.fullname" $root }}{{ index . 1 }}
namespace: {{ $root.Release.Namespace | quote }}
{{- $extra := concat (slice . 2) (list dict dict) }}
labels:
  {{- include "mini-redis.releaseLabels" $root | nindent 2 }}
  app.kubernetes.io/managed-by: {{ $root.Release.Service }}
  helm.sh/chart: mini-redis-{{ $root.Chart.Version | replace "+" "_" }}
  {{- with merge (dict) (index $extra 0) $root.Values.commonLabels }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- with merge (dict) (index $extra 1) $root.Values.commonAnnotations }}
annotations: {{- toYaml . | nindent 2 }}
{{- end }}
{{- end }}

{{/* The job label of this release in Prometheus. */}}
{{- define "mini-redis.job" -}}
{{ .Release.Namespace }}/{{ include "mini-redis.fullname" . }}
{{- end }}

{{/* What a rolling restart cannot change. The StatefulSet has it in an immutable field, so every tool is refused. */}}
{{- define "mini-redis.layout" -}}
miniredis.io/replica-count: {{ .Values.replicaCount | quote }}
miniredis.io/bus-tls: {{ and .Values.tls.enabled (gt (int .Values.replicaCount) 1) | quote }}
{{- end }}

{{/* The size and the storage class of each persistent volume, by its name. */}}
{{- define "mini-redis.claims" -}}
{{- $global := .Values.global | default dict }}
{{- range $volume, $values := dict "data" .Values.persistence "backups" .Values.backup }}
{{- if $values.enabled }}
{{ $volume }}:
  size: {{ $values.size }}
  class: {{ $values.storageClass | default $global.storageClass | default $global.defaultStorageClass | default "" | quote }}
{{- end }}
{{- end }}
{{- end }}

{{/* Part of the names of the restore Jobs. If a new StatefulSet is refused, those of the old one stay as they are. */}}
{{- define "mini-redis.restoreSuffix" -}}
-restore-{{ .Values.replicaCount }}{{ if .Values.backup.enabled }}b{{ end }}
{{- end }}

{{/* A quantity of Kubernetes, such as 500m or 1.5Gi, as a plain number. */}}
{{- define "mini-redis.number" -}}
{{- $units := dict "" 1 "m" 1e-3 "k" 1e3 "M" 1e6 "G" 1e9 "T" 1e12 "Ki" 1024 "Mi" 1048576 "Gi" 1073741824 "Ti" 1099511627776 }}
{{- $unit := regexFind "[a-zA-Z]*$" (toString .) }}
{{- if not (hasKey $units $unit) }}
{{- fail (printf "%v is not a quantity: use a unit such as m, Mi or Gi" .) }}
{{- end }}
{{- mulf (trimSuffix $unit (toString .)) (get $units $unit) }}
{{- end }}
