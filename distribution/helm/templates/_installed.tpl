{{/*
Refuses values that do not fit what is installed, before Helm changes anything. In helm template all lookups are empty.
The API server then refuses the StatefulSet, and the other resources work with the old one too.
*/}}
{{- define "mini-redis.validateInstalled" -}}
{{- $name := include "mini-redis.fullname" . }}
{{- $namespace := .Release.Namespace }}
{{- $count := int .Values.replicaCount }}
{{- $claims := include "mini-redis.claims" . | fromYaml }}
{{- $scaling := include "mini-redis.scalingSteps" . }}
{{- $resizing := include "mini-redis.volumeSteps" . }}
{{- $installed := lookup "apps/v1" "StatefulSet" $namespace $name }}

{{- /* Pods and claims outlast their StatefulSet. */}}
{{- with lookup "v1" "Pod" $namespace (print $name "-0") }}
{{- $variables := dict }}
{{- range .spec.containers }}{{ range .env }}{{ $_ := set $variables .name true }}{{ end }}{{ end }}
{{- $isMember := hasKey $variables "MINI_REDIS_CLUSTER_NODES" }}
{{- if and $isMember (eq $count 1) }}
{{- fail "a replication group cannot become a single server in place: install another release, and restore a backup into it" }}
{{- end }}
{{- if and $isMember (ne $.Values.tls.enabled (hasKey $variables "MINI_REDIS_TLS_CLUSTER")) }}
{{- fail (printf "members with and without TLS cannot form a group, so tls.enabled needs a restart of all: first run kubectl -n %s delete statefulset %s --cascade=foreground" $namespace $name) }}
{{- end }}
{{- range .spec.volumes }}
{{- if and (eq .name "data") (ne $.Values.persistence.enabled (hasKey . "persistentVolumeClaim")) }}
{{- fail "a change of persistence.enabled does not keep the data: uninstall this release first, or install another one" }}
{{- end }}
{{- end }}
{{- end }}

{{- if $installed }}
{{- $before := $installed.metadata.annotations | default dict }}
{{- if ne (int (get $before "miniredis.io/replica-count")) $count }}
{{- fail (printf "%s has replicaCount %s. %s" $name (get $before "miniredis.io/replica-count") $scaling) }}
{{- end }}
{{- if ne (get $before "miniredis.io/volumes") (toJson $claims) }}
{{- fail (printf "%s has the volumes %s. %s" $name (get $before "miniredis.io/volumes") $resizing) }}
{{- end }}
{{- if ne (get $before "miniredis.io/bus-tls") (get (include "mini-redis.layout" . | fromYaml) "miniredis.io/bus-tls") }}
{{- fail (printf "tls.enabled needs a restart of all: first run kubectl -n %s delete statefulset %s --cascade=foreground" $namespace $name) }}
{{- end }}

{{- else }}
{{- range $number := untilStep $count 7 1 }}
{{- $pod := printf "%s-%d" $name $number }}
{{- with lookup "v1" "Pod" $namespace $pod }}
{{- range .status.conditions }}
{{- if and (eq .type "Ready") (eq .status "True") }}
{{- fail (printf "%s is still a member. %s" $pod $scaling) }}
{{- end }}
{{- end }}
{{- else }}
{{- if lookup "v1" "PersistentVolumeClaim" $namespace (print "data-" $pod) }}
{{- fail (printf "the claim data-%s is of a larger group: keep its replicaCount, or delete the claim if that member was removed" $pod) }}
{{- end }}
{{- end }}
{{- end }}
{{- range $volume, $claim := $claims }}
{{- range $number := until $count }}
{{- with lookup "v1" "PersistentVolumeClaim" $namespace (printf "%s-%s-%d" $volume $name $number) }}
{{- $size := .spec.resources.requests.storage }}
{{- if lt (include "mini-redis.number" $size | float64) (include "mini-redis.number" $claim.size | float64) }}
{{- fail (printf "the claim %s has only %s. %s" .metadata.name $size $resizing) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
{{- if .Release.IsUpgrade }}
{{- range (lookup "apps/v1" "StatefulSet" $namespace "").items }}
{{- if eq (dig "annotations" "miniredis.io/release" "" .metadata) (print $.Release.Name "/" $.Chart.Name) }}
{{- fail (printf "under a new name the servers would start without their data: set fullnameOverride to %s" .metadata.name) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}

{{- with lookup "v1" "Secret" $namespace .Values.auth.existingSecret }}
{{- $data := .data | default dict }}
{{- range compact (list $.Values.auth.keys.password (ternary $.Values.auth.keys.clusterSecret "" (gt $count 1))) }}
{{- if not (hasKey $data .) }}
{{- fail (printf "the Secret %s has no key %s: add it, or name another one under auth.keys" $.Values.auth.existingSecret .) }}
{{- end }}
{{- end }}
{{- end }}
{{- end }}
