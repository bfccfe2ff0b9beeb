{{- include "mini-redis.validate" . -}}
{{- include "mini-redis.validateInstalled" . -}}
{{- $isGroup := include "mini-redis.isGroup" . -}}
{{- $selector := dict "matchLabels" (include "mini-redis.selectorLabels" . | fromYaml) -}}
{{- $claims := include "mini-redis.claims" . | fromYaml -}}
{{- $annotations := merge (include "mini-redis.layout" . | fromYaml) (dict
  "miniredis.io/volumes" (toJson $claims)
  "miniredis.io/release" (print .Release.Name "/" .Chart.Name)
  "miniredis.io/restore-jobs" (print (include "mini-redis.fullname" .) (include "mini-redis.restoreSuffix" .))) -}}
apiVersion: apps/v1
kind: StatefulSet
metadata:
  {{- include "mini-redis.metadata" (list . "" dict $annotations) | nindent 2 }}
spec:
  replicas: {{ .Values.replicaCount }}
  serviceName: {{ include "mini-redis.fullname" . }}-headless
  podManagementPolicy: Parallel # the first member alone is never ready
  minReadySeconds: {{ .Values.minReadySeconds }}
  selector: {{- toYaml $selector | nindent 4 }}
  template:
    metadata:
      labels: {{- toYaml (merge (dict) $selector.matchLabels (.Values.podLabels | default dict) .Values.commonLabels) | nindent 8 }}
      {{- $default := dict "kubectl.kubernetes.io/default-container" "mini-redis" }}
      annotations: {{- toYaml (merge (dict) (.Values.podAnnotations | default dict) .Values.commonAnnotations $default) | nindent 8 }}
    spec:
      {{- include "mini-redis.podSpec" . | nindent 6 }}
      terminationGracePeriodSeconds: {{ .Values.terminationGracePeriodSeconds }}
      affinity:
        {{- with .Values.nodeAffinity }}
        nodeAffinity: {{- toYaml . | nindent 10 }}
        {{- end }}
        podAntiAffinity:
          {{- $term := dict "topologyKey" "kubernetes.io/hostname" "labelSelector" $selector }}
          {{- if eq .Values.spread.nodes "required" }}
          requiredDuringSchedulingIgnoredDuringExecution: {{- toYaml (list $term) | nindent 12 }}
          {{- else }}
          preferredDuringSchedulingIgnoredDuringExecution:
            - weight: 100
              podAffinityTerm: {{- toYaml $term | nindent 16 }}
          {{- end }}
      topologySpreadConstraints:
        - topologyKey: topology.kubernetes.io/zone
          maxSkew: 1
          {{- if eq .Values.spread.zones "required" }}
          whenUnsatisfiable: DoNotSchedule
          minDomains: 3 # of fewer zones, one would have the majority
          {{- else }}
          whenUnsatisfiable: ScheduleAnyway
          {{- end }}
          labelSelector: {{- toYaml $selector | nindent 12 }}
      containers:
        - {{ include "mini-redis.container" . | indent 10 | trim }}
          ports:
            - { name: {{ if $isGroup }}redis{{ else }}writable{{ end }}, containerPort: 6379 }
            - { name: http, containerPort: 9121 }
            {{- if $isGroup }}
            - { name: writable, containerPort: 6380 }
            - { name: bus, containerPort: 16379 }
            {{- end }}
            {{- if .Values.sentinel.enabled }}
            - { name: sentinel, containerPort: 26379 }
            {{- end }}
            {{- if .Values.console.enabled }}
            - { name: console, containerPort: 8001 }
            {{- end }}
          {{- $timings := pick .Values "startupProbe" "livenessProbe" }}
          {{- $_ := set $timings "readinessProbe" (include "mini-redis.readinessProbe" . | fromYaml) }}
          {{- range $probe, $path := dict "startupProbe" "/live" "livenessProbe" "/live" "readinessProbe" "/ready" }}
          {{ $probe }}:
            httpGet: { path: {{ $path }}, port: http }
            {{- with get $timings $probe }}
            {{- toYaml . | nindent 12 }}
            {{- end }}
          {{- end }}
          lifecycle:
            preStop:
              exec: { command: [sleep, {{ .Values.preStopSeconds | quote }}] }
        {{- with .Values.extraContainers }}
        {{- tpl (toYaml .) $ | nindent 8 }}
        {{- end }}
      volumes:
        {{- include "mini-redis.volumes" . | nindent 8 }}
  {{- if not .Values.persistence.enabled }}
        - { name: data, emptyDir: {} }
  {{- else }}
  volumeClaimTemplates:
    {{- range $volume, $claim := $claims }}
    - apiVersion: v1
      kind: PersistentVolumeClaim
      metadata:
        name: {{ $volume }}
        labels: { miniredis.io/volume: {{ $volume }} }
        annotations: {{- include "mini-redis.layout" $ | nindent 10 }}
      spec:
        accessModes: [ReadWriteOnce]
        {{- with $claim.class }}
        storageClassName: {{ quote . }}
        {{- end }}
        resources:
          requests: { storage: {{ $claim.size }} }
    {{- end }}
  {{- end }}
