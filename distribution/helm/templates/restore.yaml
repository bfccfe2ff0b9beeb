{{- if .Values.persistence.enabled }}
{{- $name := include "mini-redis.fullname" . }}
{{- range $pod := until (int .Values.replicaCount) }}
---
# Never scheduled: the template of a Job that restores $BACKUP on the volumes of one pod, while no pod runs.
# See docs/guides/backup.md#restore-with-a-job. No value starts a restore, so no upgrade or rollback repeats one.
apiVersion: batch/v1
kind: CronJob
metadata:
  {{- include "mini-redis.metadata" (list $ (printf "%s-%d" (include "mini-redis.restoreSuffix" $) $pod)) | nindent 2 }}
spec:
  suspend: true
  schedule: "0 0 29 2 *"
  jobTemplate:
    spec:
      backoffLimit: 0 # a second run would restore the result of the first
      template:
        metadata:
          labels:
            {{- include "mini-redis.releaseLabels" $ | nindent 12 }}
            app.kubernetes.io/component: restore
            {{- with merge (dict) ($.Values.podLabels | default dict) $.Values.commonLabels }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- with $.Values.commonAnnotations }}
          annotations: {{- toYaml . | nindent 12 }}
          {{- end }}
        spec:
          {{- include "mini-redis.podSpec" $ | nindent 10 }}
          restartPolicy: Never
          {{- with $.Values.nodeAffinity }}
          affinity:
            nodeAffinity: {{- toYaml . | nindent 14 }}
          {{- end }}
          containers:
            - {{ include "mini-redis.container" $ | indent 14 | trim }}
              {{- /* A single server has no file for users and settings: they come from the values. */}}
              args: [restore, $(BACKUP), --replace{{ if not (include "mini-redis.isGroup" $) }}, --data-only{{ end }}]
          volumes:
            {{- include "mini-redis.volumes" $ | nindent 12 }}
            - { name: data, persistentVolumeClaim: { claimName: data-{{ $name }}-{{ $pod }} } }
            {{- if $.Values.backup.enabled }}
            - { name: backups, persistentVolumeClaim: { claimName: backups-{{ $name }}-{{ $pod }} } }
            {{- end }}
{{- end }}
{{- end }}
