{{/* What the pods of the servers and of a restore have in common, so that a restore sees the servers' settings. */}}

{{- define "mini-redis.podSpec" -}}
enableServiceLinks: false # their variables could begin with MINI_REDIS_
automountServiceAccountToken: false
securityContext: {{- toYaml .Values.podSecurityContext | nindent 2 }}
{{- range $name := list "imagePullSecrets" "serviceAccountName" "priorityClassName" "nodeSelector" "tolerations" }}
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

{{- define "mini-redis.container" -}}
{{- $image := .Values.image -}}
name: mini-redis
image: "{{ $image.repository }}:{{ $image.tag | default .Chart.AppVersion }}{{ with $image.digest }}@{{ . }}{{ end }}"
imagePullPolicy: {{ $image.pullPolicy }}
resources: {{- toYaml .Values.resources | nindent 2 }}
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
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: password } }
  {{- if include "mini-redis.isGroup" . }}
  - name: MINI_REDIS_CLUSTER_PREVIOUS_SECRET
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: cluster-previous-secret, optional: true } }
  {{- end }}
  {{- if .Values.sentinel.enabled }}
  - name: MINI_REDIS_SENTINEL_PASSWORD
    valueFrom: { secretKeyRef: { name: {{ $secret }}, key: sentinel-password, optional: true } }
  {{- end }}
  {{- $settings := include "mini-redis.defaultSettings" . | fromYaml }}
  {{- range $name, $value := merge (include "mini-redis.ownSettings" . | fromYaml) .Values.config }}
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

{{/* The environment variable of a setting. */}}
{{- define "mini-redis.variable" -}}
MINI_REDIS_{{ . | upper | replace "-" "_" }}
{{- end }}

{{/* The settings that follow from the values. Secrets are files, because the server refuses an empty one. */}}
{{- define "mini-redis.ownSettings" -}}
{{- $name := include "mini-redis.fullname" . -}}
requirepass-file: /etc/mini-redis/auth/password
metrics-port: 9121
metrics-bind: "*"
{{- if include "mini-redis.isGroup" . }}
cluster-secret-file: /etc/mini-redis/auth/cluster-secret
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
tls-cert-file: /etc/mini-redis/tls/tls.crt
tls-key-file: /etc/mini-redis/tls/tls.key
tls-ca-cert-file: /etc/mini-redis/tls/ca.crt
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
{{- else if not (include "mini-redis.isGroup" .) }}
appendonly: true
{{- end }}
{{- if .Values.tls.enabled }}
tls-auto-reload-interval: 60
{{- end }}
{{- end }}
