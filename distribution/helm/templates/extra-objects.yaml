{{- range .Values.extraObjects }}
{{- $object := tpl (toYaml .) $ | fromYaml }}
{{- with $object.Error }}
{{- fail (print "an entry of extraObjects is not valid YAML after templating: " .) }}
{{- end }}
{{- $common := pick (include "mini-redis.metadata" (list $ "") | fromYaml) "namespace" "labels" "annotations" }}
---
{{ toYaml (merge $object (dict "metadata" $common)) }}
{{- end }}
