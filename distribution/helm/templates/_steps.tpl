{{/* The changes that take several steps, for the notes and for errors. docs/guides/kubernetes.md explains them. */}}

{{- define "mini-redis.scalingSteps" -}}
{{- $name := include "mini-redis.fullname" . }}
{{- $kubectl := print "kubectl -n " .Release.Namespace }}
{{- $cli := printf "%s exec %s-0 -- redis-cli -e" $kubectl $name }}
{{- if .Values.tls.enabled }}
{{- with .Values.tls.keys }}
{{- $cli = printf "%s --tls --cacert /etc/mini-redis/tls/%s" $cli .ca }}
{{- if $.Values.tls.authClients }}
{{- $cli = printf "%s --cert /etc/mini-redis/tls/%s --key /etc/mini-redis/tls/%s" $cli .certificate .key }}
{{- end }}
{{- end }}
{{- end -}}
To change replicaCount, while all pods are ready:
  1. If the group shrinks, remove the member of each pod N that goes away:
       {{ $cli }} CLUSTER FORGET {{ $name }}-N.{{ $name }}-headless:6379
       {{ $kubectl }} wait pod {{ $name }}-N --for condition=Ready=false
  2. Delete the StatefulSet without its pods, and upgrade with the new replicaCount:
       {{ $kubectl }} delete statefulset {{ $name }} --cascade=orphan
  3. If a single server becomes a group, restart it once the new pods run:
       {{ $kubectl }} delete pod {{ $name }}-0
     If the group grows, add each new pod N once it runs:
       {{ $cli }} CLUSTER MEET {{ $name }}-N.{{ $name }}-headless 6379
     If the group shrinks, delete the data of each removed pod N:
       {{ $kubectl }} delete pvc data-{{ $name }}-N
{{- end }}

{{- define "mini-redis.volumeSteps" -}}
{{- $name := include "mini-redis.fullname" . }}
{{- $kubectl := print "kubectl -n " .Release.Namespace -}}
To change the volumes:
  1. For a larger size, enlarge the claim of each pod N (data-... or backups-...):
       {{ $kubectl }} patch pvc data-{{ $name }}-N -p '{"spec":{"resources":{"requests":{"storage":"SIZE"}}}}'
  2. Delete the StatefulSet without its pods, and upgrade with the new values:
       {{ $kubectl }} delete statefulset {{ $name }} --cascade=orphan
{{- end }}
