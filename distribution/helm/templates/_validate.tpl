{{/* Refuses values that cannot work together. The schema checks each value alone. */}}
{{- define "mini-redis.validate" -}}
{{- $name := include "mini-redis.fullname" . }}
{{- $isGroup := include "mini-redis.isGroup" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,37}[a-z0-9])?$" $name) }}
{{- fail (printf "the name %s must be a DNS label of at most 39 characters that begins with a letter: set fullnameOverride" $name) }}
{{- end }}

{{- with .Values }}
{{- if not .auth.existingSecret }}
{{- fail "auth.existingSecret is required: create a Secret with the keys password and cluster-secret, and set its name" }}
{{- end }}
{{- if and .tls.enabled (not .tls.existingSecret) }}
{{- fail "tls.enabled needs tls.existingSecret: create a Secret with tls.crt, tls.key and ca.crt, and set its name" }}
{{- end }}
{{- if and (not .tls.enabled) (or .tls.existingSecret .tls.authClients) }}
{{- fail "tls.existingSecret and tls.authClients have no effect without TLS: set tls.enabled, or remove them" }}
{{- end }}
{{- if and .sentinel.enabled (not $isGroup) }}
{{- fail "a single server has no Sentinels: set replicaCount to 3, or remove sentinel.enabled" }}
{{- end }}
{{- if and .sentinel.enabled (eq (int .service.port) 26379) }}
{{- fail "the Sentinels use port 26379: choose another service.port" }}
{{- end }}
{{- if and (not .persistence.enabled) $isGroup }}
{{- fail "the members of a replication group need volumes: set persistence.enabled, or replicaCount to 1 for a cache" }}
{{- end }}
{{- if and (not .persistence.enabled) .backup.enabled }}
{{- fail "a backup cannot be restored without a data volume: set persistence.enabled, or backup.enabled to false" }}
{{- end }}
{{- if and .console.hosts (not .console.enabled) }}
{{- fail "console.hosts has no effect without the console: set console.enabled, or remove it" }}
{{- end }}
{{- if and .metrics.prometheusRule.enabled (not .metrics.podMonitor.enabled) }}
{{- fail "the alert rules select the job of the chart's PodMonitor: set metrics.podMonitor.enabled" }}
{{- end }}
{{- if lt (int .terminationGracePeriodSeconds) (add .preStopSeconds 30) }}
{{- fail "the server needs 30 seconds to shut down: set terminationGracePeriodSeconds to at least preStopSeconds + 30" }}
{{- end }}
{{- range $label, $_ := include "mini-redis.selectorLabels" $ | fromYaml }}
{{- if hasKey ($.Values.podLabels | default dict) $label }}
{{- fail (printf "the chart selects its pods by the label %s: remove it from podLabels" $label) }}
{{- end }}
{{- end }}

{{- range $label, $_ := merge (dict) .commonLabels .metrics.podMonitor.labels .metrics.prometheusRule.labels }}
{{- if regexMatch "^(app.kubernetes.io/(name|instance|component|managed-by)|helm.sh/chart)$" $label }}
{{- fail (printf "the chart sets the label %s itself: remove it from your values" $label) }}
{{- end }}
{{- end }}
{{- range $resource, $request := .resources.requests }}
{{- $limit := get $.Values.resources.limits $resource | default $request }}
{{- if gt (include "mini-redis.number" $request | float64) (include "mini-redis.number" $limit | float64) }}
{{- fail (printf "resources.requests.%s exceeds its limit of %v: raise the limit" $resource $limit) }}
{{- end }}
{{- end }}
{{- if lt (include "mini-redis.number" .resources.limits.memory | float64) (include "mini-redis.number" "96Mi" | float64) }}
{{- fail "the server does not start with so little memory: set resources.limits.memory to at least 96Mi" }}
{{- end }}

{{- if .networkPolicy.enabled }}
{{- if and .metrics.podMonitor.enabled (not .networkPolicy.metricsFrom) }}
{{- fail "the NetworkPolicy must admit Prometheus: set networkPolicy.metricsFrom to its namespace, as in [{namespaceSelector: {matchLabels: {kubernetes.io/metadata.name: monitoring}}}], or to [{podSelector: {}}] if it runs in this one" }}
{{- end }}
{{- if and .console.hosts (not .networkPolicy.consoleFrom) }}
{{- fail "the NetworkPolicy would block the proxy of console.hosts: add it to networkPolicy.consoleFrom" }}
{{- end }}
{{- if and (ne .service.type "ClusterIP") (not (contains "\"ipBlock\"" (toJson .networkPolicy.clientsFrom))) }}
{{- fail "the NetworkPolicy would block clients outside the cluster: add an ipBlock to networkPolicy.clientsFrom" }}
{{- end }}
{{- end }}
{{- end }}

{{- /* The settings that config and extraEnv must leave to the chart, each with what to do instead. */}}
{{- $reserved := dict
  "(requirepass|cluster-secret|cluster-previous-secret|sentinel-password)(-file)?" "put it into the Secret of auth.existingSecret"
  "port|bind|cluster-port|leader-port|metrics-(port|bind)|(cluster|replica)-announce-(ip|port|tls-port|bus-port)" "use the values under service and networkPolicy"
  "cluster-(nodes|enabled)" "use replicaCount"
  "tls-(port|cert-file|key-file|ca-cert-file|auth-clients|cluster)" "use the values under tls"
  "sentinel-port" "use sentinel.enabled"
  "console-(port|bind|hosts)" "use the values under console"
  "backup-(interval|keep|dir)" "use the values under backup"
  "dir|daemonize" "remove it"
  "cluster-force-recovery|preload-file" "it would apply at every start, so restore with the Job instead" }}
{{- $settings := keys (.Values.config | default dict) }}
{{- range .Values.extraEnv }}
{{- if hasPrefix "MINI_REDIS_" .name }}
{{- $settings = append $settings (trimPrefix "MINI_REDIS_" .name | lower | replace "_" "-") }}
{{- end }}
{{- end }}
{{- range $setting := $settings }}
{{- range $pattern, $advice := $reserved }}
{{- if regexMatch (printf "^(%s)$" $pattern) $setting }}
{{- fail (printf "the setting %s is not allowed in config or extraEnv: %s" $setting $advice) }}
{{- end }}
{{- end }}
{{- end }}

{{- if ne (len $settings) (len (uniq $settings)) }}
{{- fail "a setting appears twice in config and extraEnv, and only one would apply: remove the other" }}
{{- end }}
{{- include "mini-redis.validateNames" . }}
{{- include "mini-redis.validateUnused" . }}
{{- end }}

{{/* The API server would accept some of these in a StatefulSet, and refuse its pod after the old one has stopped. */}}
{{- define "mini-redis.validateNames" -}}
{{- $volumes := list "data" "tmp" "auth" (ternary "backups" "" .Values.backup.enabled) (ternary "tls" "" .Values.tls.enabled) }}
{{- range .Values.extraVolumes }}
{{- if has .name $volumes }}
{{- fail (printf "the pod already has a volume %s: rename the one in extraVolumes" .name) }}
{{- end }}
{{- $volumes = append $volumes .name }}
{{- end }}
{{- range .Values.extraVolumeMounts }}
{{- if has (clean (toString .mountPath)) (list "/data" "/tmp" "/etc/mini-redis/auth") }}
{{- fail (printf "the server already has a volume at %s: choose another mountPath" .mountPath) }}
{{- end }}
{{- end }}
{{- $names := list }}
{{- $server := dict "name" "mini-redis" "volumeMounts" .Values.extraVolumeMounts }}
{{- range concat (list $server) .Values.initContainers .Values.extraContainers }}
{{- if has .name $names }}
{{- fail (printf "the pod already has a container %s: rename the other" .name) }}
{{- end }}
{{- $names = append $names .name }}
{{- range .volumeMounts }}
{{- if not (has .name $volumes) }}
{{- fail (printf "the pod has no volume %s to mount: add it to extraVolumes" .name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{/* Refuses values of a feature that is off. A template cannot read values.yaml, so this repeats their defaults. */}}
{{- define "mini-redis.validateUnused" -}}
{{- with .Values }}
{{- range list
  (list "persistence.enabled" .persistence.enabled "persistence" .persistence (dict "size" "5Gi" "storageClass" ""))
  (list "backup.enabled" .backup.enabled "backup" .backup (dict "intervalSeconds" 3600 "keep" 24 "size" "20Gi" "storageClass" ""))
  (list "tls.enabled" .tls.enabled "tls.keys" .tls.keys (dict "certificate" "tls.crt" "key" "tls.key" "ca" "ca.crt"))
  (list "sentinel.enabled" .sentinel.enabled "auth.keys" .auth.keys (dict "sentinelPassword" "sentinel-password"))
  (list "a replication group" (gt (int .replicaCount) 1) "auth.keys" .auth.keys
    (dict "clusterSecret" "cluster-secret" "clusterPreviousSecret" "cluster-previous-secret"))
  (list "networkPolicy.enabled" .networkPolicy.enabled "networkPolicy" .networkPolicy
    (dict "clientsFrom" (list (dict "podSelector" dict)) "metricsFrom" "" "consoleFrom" list))
  (list "console.hosts" .console.hosts "networkPolicy" .networkPolicy (dict "consoleFrom" list))
  (list "metrics.podMonitor.enabled" .metrics.podMonitor.enabled "metrics.podMonitor" .metrics.podMonitor (dict "interval" "15s" "labels" dict))
  (list "metrics.prometheusRule.enabled" .metrics.prometheusRule.enabled "metrics.prometheusRule" .metrics.prometheusRule (dict "labels" dict)) }}
{{- $feature := index . 0 }}{{ $isOn := index . 1 }}{{ $path := index . 2 }}{{ $values := index . 3 }}
{{- range $key, $default := index . 4 }}
{{- if and (not $isOn) (ne (toJson (get $values $key)) (toJson $default)) }}
{{- fail (printf "%s.%s has no effect without %s: remove it" $path $key $feature) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
