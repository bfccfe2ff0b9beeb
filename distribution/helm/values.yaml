# The guide is docs/guides/kubernetes.md. A value that is not listed here is refused.

# 1 is a single server; 3, 5 or 7 is a replication group. A change takes the steps in the guide.
replicaCount: 3

image:
  repository: mini-redis # no image is published yet: build it, and name your registry here
  tag: "" # the chart's appVersion by default
  digest: "" # sha256:..., which pins the tag
  pullPolicy: IfNotPresent
imagePullSecrets: []

# Shared with a parent chart. This chart reads imageRegistry, which replaces the registry of image.repository,
# imagePullSecrets, and storageClass or defaultStorageClass, for volumes that name no class.
global: {}

# The name of the resources, and their label app.kubernetes.io/instance. By default, the release's name,
# followed by -mini-redis (or a subchart's alias) unless it contains that.
fullnameOverride: ""

# For all resources and pods, except the claims of the StatefulSet, whose templates are immutable.
commonLabels: {}
commonAnnotations: {}

auth:
  # Required: a Secret with the keys below.
  existingSecret: ""
  keys:
    password: password
    clusterSecret: cluster-secret # for a replication group
    clusterPreviousSecret: cluster-previous-secret # only during a rotation
    sentinelPassword: sentinel-password # optional under this name

tls:
  # TLS for clients, the console and the cluster bus, instead of plain text.
  enabled: false
  # A Secret with tls.crt, tls.key and ca.crt, as cert-manager writes it. The pods reload it when it changes.
  existingSecret: ""
  keys: { certificate: tls.crt, key: tls.key, ca: ca.crt }
  # Whether clients need a certificate too.
  authClients: false

# Settings of the server (docs/reference/configuration.md), such as "maxmemory-policy: allkeys-lru".
# Their values are literal. To refer to a variable, as in $(POD), use extraEnv.
config: {}

service:
  type: ClusterIP
  port: 6379
  annotations: {}

sentinel:
  # Adds the Sentinels of a replication group to the Service, on port 26379.
  enabled: false

console:
  # The web console, for kubectl port-forward.
  enabled: true
  # The host names of your Ingress or proxy. They add the Service NAME-console.
  hosts: []

# A change of the volumes, here or under backup, takes the steps in the guide.
persistence:
  # Only a single server can run without a volume, as a cache.
  enabled: true
  size: 5Gi
  storageClass: "" # the cluster's default

backup:
  # Each pod writes scheduled backups to a volume of its own.
  enabled: true
  intervalSeconds: 3600
  keep: 24
  size: 20Gi # for keep + 1 snapshots
  storageClass: ""

# The server sizes its heap to the memory limit. By default, a pod requests that much memory, and one CPU or its lower limit.
resources:
  requests: {}
  limits: { memory: 1Gi }

# How the members of a group are spread: "required" leaves a pod pending, "preferred" shares a node or zone.
spread:
  nodes: required
  zones: preferred

podDisruptionBudget:
  # Limits a drain to one member of a group at a time.
  enabled: true

# Each list has the peers of a NetworkPolicy rule. An empty list admits nobody. Only members reach the cluster bus.
networkPolicy:
  enabled: true
  clientsFrom:
    - podSelector: {} # the pods of this namespace
  # Metrics name your queues. If this is not set, it admits the pods of this namespace. The PodMonitor needs it.
  # metricsFrom:
  #   - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: monitoring } }
  consoleFrom: []

# These need the Prometheus Operator. Set the labels that your Prometheus selects.
metrics:
  podMonitor:
    enabled: false
    interval: 15s
    labels: {}
  prometheusRule:
    enabled: false
    labels: {}

# /ready needs a leader, the data, no alarm and, on a follower, its search indexes.
# A restart cures none of these, so the other probes use /live.
startupProbe: { periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 300 }
livenessProbe: { periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 6 }
readinessProbe: { periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 3 }

# How long a terminating pod keeps serving, so that the Service stops sending it new connections first.
preStopSeconds: 5
# A single server needs 30 seconds more for each GiB of data, to write its final snapshot.
terminationGracePeriodSeconds: 60
# How long a new pod must be ready before a rollout restarts the next one. Kubernetes before 1.34
# ignores that in a rollout, so there the readiness probe of a member must succeed for this long.
minReadySeconds: 10

# These meet the restricted Pod Security Standard. On OpenShift, set the three IDs to null.
podSecurityContext:
  runAsNonRoot: true
  runAsUser: 999
  runAsGroup: 999
  fsGroup: 999
  fsGroupChangePolicy: OnRootMismatch
  seccompProfile: { type: RuntimeDefault }
securityContext:
  readOnlyRootFilesystem: true
  allowPrivilegeEscalation: false
  capabilities: { drop: [ALL] }

serviceAccountName: ""
priorityClassName: ""
podLabels: {}
podAnnotations: {}
nodeSelector: {}
nodeAffinity: {}
tolerations: []
extraEnv: []
extraVolumes: []
extraVolumeMounts: []

# These three may contain templates. Containers can mount the volumes data, backups, auth, tls and tmp.
# examples/backup-copy.yaml shows a sidecar.
extraContainers: []
initContainers: [] # they also run before a restore
extraObjects: []
