{{/* What the pods of the servers and of a restore have in common, so that a restore sees the servers' settings. */}}

{{- define "mini-redis.podSpec" -}}
enableServiceLinks: false # their variables could begin with MINI_REDIS_
automountServiceAccountToken: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- with concat (.Values.imagePullSecrets | default list) ((.Values.global).imagePullSecrets | default list) }}
imagePullSecrets:
  {{- range . }}
  - {{ ternary (dict "name" .) . (kindIs "string" .) | toJson }}
  {{- end }}
{{- end }}
{{- with .Values.initContainers }}
initContainers: {{- tpl (toYaml .) $ | nindent 2 }}
{{- end }}
{{- range $name := list "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
{{- with get $.Values $name }}
{{ toYaml (dict $name .) }}
{{- end }}
{{- end }}
{{- end }}

{{- define "mini-redis.volumes" -}}
- { name: tmp, emptyDir: {} }
- name: auth
  secret:
    secretName: {{ .Values.auth.existingSecret | quote }}
    defaultMode: 288 # 0440
{{- if .Values.tls.enabled }}
- name: tls
  secret:
    secretName: {{ .Values.tls.existingSecret | quote }}
    defaultMode: 288
{{- end }}
{{- with .Values.extraVolumes }}
{{ toYaml . }}
{{- end }}
{{- end }}

{{- define "mini-redis.image" -}}
{{- $repository := .Values.image.repository }}
{{- with (.Values.global).imageRegistry }}
{{- $repository = print (trimSuffix "/" .) "/" (regexReplaceAll "^([^/]*[.:][^/]*|localhost)/" $repository "") }}
{{- end }}
{{- $repository }}:{{ .Values.image.tag | default .Chart.AppVersion }}{{ with .Values.image.digest }}@{{ . }}{{ end }}
{{- end }}

{{/* The heap grows up to the memory limit, so all of it is reserved. */}}
{{- define "mini-redis.resources" -}}
{{- $limits := .Values.resources.limits }}
{{- $cpu := $limits.cpu | default "1" }}
{{- $requests := dict "memory" $limits.memory "cpu" (ternary $cpu "1" (lt (include "mini-redis.number" $cpu | float64) 1.0)) }}
{{- range $resource, $request := .Values.resources.requests }}
{{- $_ := set $requests $resource $request }}
{{- end }}
{{- toYaml (dict "limits" $limits "requests" $requests) }}
{{- end }}

{{- define "mini-redis.container" -}}
{{- $keys := .Values.auth.keys -}}
name: mini-redis
image: {{ include "mini-redis.image" . | quote }}
imagePullPolicy: {{ .Values.image.pullPolicy }}
resources: {{- include "mini-redis.resources" . | nindent 2 }}
securityContext: {{- toYaml .Values.securityContext | nindent 2 }}
volumeMounts:
  - { name: data, mountPath: /data }
  {{- if .Values.backup.enabled }}
  - { name: backups, mountPath: /data/backups }
  {{- end }}
  - { name: tmp, mountPath: /tmp }
  - { name: auth, mountPath: /etc/mini-redis/auth, readOnly: true }
  {{- if .Values.tls.enabled }}
  - { name: tls, mountPath: /etc/mini-redis/tls, readOnly: true }
  {{- end }}
  {{- with .Values.extraVolumeMounts }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
env:
  - name: POD
    valueFrom: { fieldRef: { fieldPath: metadata.name } }
  {{- $secret := .Values.auth.existingSecret | quote }}
  - name: REDISCLI_AUTH # for kubectl exec
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote $keys.password }} } }
  {{- if include "mini-redis.isGroup" . }}
  - name: MINI_REDIS_CLUSTER_PREVIOUS_SECRET
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote $keys.clusterPreviousSecret }}, optional: true } }
  {{- end }}
  {{- if .Values.sentinel.enabled }}
  - name: MINI_REDIS_SENTINEL_PASSWORD
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: {{ quote $keys.sentinelPassword }}, optional: {{ eq $keys.sentinelPassword "sentinel-password" }} } }
  {{- end }}
  {{- $settings := include "mini-redis.defaultSettings" . | fromYaml }}
  {{- range $name, $value := .Values.config }}
  {{- /* Kubernetes expands $(NAME) in a variable, and reads $$ as $. */}}
  {{- $_ := set $settings $name (ternary (toString $value | replace "$" "$$") $value (kindIs "string" $value)) }}
  {{- end }}
  {{- range $name, $value := include "mini-redis.ownSettings" . | fromYaml }}
  {{- $_ := set $settings $name $value }}
  {{- end }}
  {{- range $name, $value := $settings }}
  - name: {{ include "mini-redis.variable" $name }}
    {{- /* YAML turns yes and no into booleans, and large numbers into floats. */}}
    {{- if kindIs "bool" $value }}
    value: {{ ternary "yes" "no" $value | quote }}
    {{- else }}
    value: {{ ternary $value (toJson $value) (kindIs "string" $value) | quote }}
    {{- end }}
  {{- end }}
  {{- with .Values.extraEnv }}
  {{- toYaml . | nindent 2 }}
  {{- end }}
{{- end }}

{{/*
The timing of the readiness probe. Before 1.34, a rollout with podManagementPolicy Parallel ignores minReadySeconds
(kubernetes#119234), and stops the next member as soon as a new one is ready. There the probe takes that time.
*/}}
{{- define "mini-redis.readinessProbe" -}}
{{- $probe := deepCopy (.Values.readinessProbe | default dict) }}
{{- if and (include "mini-redis.isGroup" .) (semverCompare "<1.34.0-0" .Capabilities.KubeVersion.Version) }}
{{- $periods := divf .Values.minReadySeconds ($probe.periodSeconds | default 10) | ceil }}
{{- $_ := set $probe "successThreshold" (add1 $periods) }}
{{- end }}
{{- toYaml $probe }}
{{- end }}

{{/* The environment variable of a setting. */}}
{{- define "mini-redis.variable" -}}
MINI_REDIS_{{ . | upper | replace "-" "_" }}
{{- end }}

{{/* The settings that follow from the values. Secrets are files, because the server refuses an empty one. */}}
{{- define "mini-redis.ownSettings" -}}
{{- $name := include "mini-redis.fullname" . -}}
requirepass-file: /etc/mini-redis/auth/{{ .Values.auth.keys.password }}
metrics-port: 9121
metrics-bind: "*"
{{- if include "mini-redis.isGroup" . }}
cluster-secret-file: /etc/mini-redis/auth/{{ .Values.auth.keys.clusterSecret }}
cluster-nodes: {{ range $i := until (int .Values.replicaCount) }}{{ if $i }},{{ end }}{{ $name }}-{{ $i }}.{{ $name }}-headless:6379{{ end }}
cluster-announce-ip: $(POD).{{ $name }}-headless # the pod's own entry, whatever the DNS has cached
replica-announce-ip: $(POD).{{ $name }}-headless.{{ .Release.Namespace }}.svc # for Sentinel clients of any namespace
leader-port: 6380
{{- end }}
{{- if .Values.sentinel.enabled }}
sentinel-port: 26379
{{- end }}
{{- if .Values.tls.enabled }}
port: 0
tls-port: 6379
tls-cert-file: /etc/mini-redis/tls/{{ .Values.tls.keys.certificate }}
tls-key-file: /etc/mini-redis/tls/{{ .Values.tls.keys.key }}
tls-ca-cert-file: /etc/mini-redis/tls/{{ .Values.tls.keys.ca }}
tls-auth-clients: {{ .Values.tls.authClients }}
{{- if include "mini-redis.isGroup" . }}
tls-cluster: true
{{- end }}
{{- end }}
{{- if .Values.console.enabled }}
console-port: 8001
{{- with .Values.console.hosts }}
console-hosts: {{ join " " . | quote }}
{{- else }}
console-bind: 127.0.0.1
{{- end }}
{{- end }}
{{- if .Values.backup.enabled }}
backup-interval: {{ int .Values.backup.intervalSeconds }}
backup-keep: {{ int .Values.backup.keep }}
{{- end }}
{{- end }}

{{/* The settings that config may override. */}}
{{- define "mini-redis.defaultSettings" -}}
{{- if not .Values.persistence.enabled }}
save: ""
{{- else if and (hasKey .Values.config "save") (not (include "mini-redis.isGroup" .)) }}
{{- /* Without save points, the server would leave its volume empty. */}}
appendonly: true
{{- end }}
{{- if .Values.tls.enabled }}
tls-auto-reload-interval: 60
{{- end }}
{{- end }}
