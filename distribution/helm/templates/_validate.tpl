{{/* Refuses values that cannot work together, or with what is installed. The schema checks each value alone. */}}
{{- define "mini-redis.validate" -}}
{{- $name := include "mini-redis.fullname" . }}
{{- $isGroup := include "mini-redis.isGroup" . }}
{{- if not (regexMatch "^[a-z]([-a-z0-9]{0,40}[a-z0-9])?$" $name) }}
{{- fail (printf "the name %s must be a DNS label of at most 42 characters that begins with a letter: set fullnameOverride" $name) }}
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

{{- if .networkPolicy.enabled }}
{{- if and .metrics.podMonitor.enabled (not .networkPolicy.metricsFrom) }}
{{- fail "the NetworkPolicy would block Prometheus: add it to networkPolicy.metricsFrom" }}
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

{{- /* The claim outlasts an uninstallation. Without a cluster, as in helm template, both lookups are empty. */}}
{{- $installed := lookup "apps/v1" "StatefulSet" .Release.Namespace $name }}
{{- range list $installed (lookup "v1" "PersistentVolumeClaim" .Release.Namespace (printf "data-%s-0" $name)) }}
{{- $count := dig "metadata" "annotations" "miniredis.io/replica-count" $.Values.replicaCount . }}
{{- if ne (int $count) (int $.Values.replicaCount) }}
{{- fail (printf "%s has the data of replicaCount %v, and scaling changes no membership: keep that value, or install another release and restore a backup into it" $name $count) }}
{{- end }}
{{- end }}
{{- $tls := toString .Values.tls.enabled }}
{{- if and $isGroup (dig "spec" "replicas" 0 $installed) (ne $tls (dig "metadata" "annotations" "miniredis.io/tls" $tls $installed)) }}
{{- fail (printf "members with and without TLS cannot form a group, so tls.enabled needs a restart of all: first run kubectl scale statefulset %s --replicas 0" $name) }}
{{- end }}
{{- end }}
