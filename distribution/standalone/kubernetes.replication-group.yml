# A replication group of three pods (docs/guides/high-availability-deployment.md). Clients use redis://:PASSWORD@mini-redis:6379.
#
#   kubectl create secret generic mini-redis --from-literal password=... --from-literal cluster-secret="$(openssl rand -hex 32)"
#   kubectl apply -f kubernetes.replication-group.yml        after you have set the image
apiVersion: v1
kind: Service
metadata:
  name: mini-redis
spec:
  selector: { app.kubernetes.io/name: mini-redis }
  ports:
    - { name: redis, port: 6379, targetPort: leader }
    - { name: sentinel, port: 26379, targetPort: sentinel }
---
# The names of the pods. A pod is ready only when it has found the others, so the names must come first.
apiVersion: v1
kind: Service
metadata:
  name: mini-redis-nodes
spec:
  clusterIP: None
  publishNotReadyAddresses: true
  selector: { app.kubernetes.io/name: mini-redis }
  ports:
    - { name: redis, port: 6379, targetPort: redis }
    - { name: sentinel, port: 26379, targetPort: sentinel }
---
apiVersion: policy/v1
kind: PodDisruptionBudget
metadata:
  name: mini-redis
spec:
  maxUnavailable: 1
  selector:
    matchLabels: { app.kubernetes.io/name: mini-redis }
---
apiVersion: apps/v1
kind: StatefulSet
metadata:
  name: mini-redis
spec:
  replicas: 3 # as many as MINI_REDIS_CLUSTER_NODES names; scaling changes no membership
  serviceName: mini-redis-nodes
  podManagementPolicy: Parallel # the first pod alone is never ready
  minReadySeconds: 10
  selector:
    matchLabels: { app.kubernetes.io/name: mini-redis }
  template:
    metadata:
      labels: { app.kubernetes.io/name: mini-redis }
    spec:
      enableServiceLinks: false # their variables would begin with MINI_REDIS_
      automountServiceAccountToken: false
      terminationGracePeriodSeconds: 60
      affinity:
        podAntiAffinity: # delete this to try it on fewer than three machines
          requiredDuringSchedulingIgnoredDuringExecution:
            - topologyKey: kubernetes.io/hostname
              labelSelector:
                matchLabels: { app.kubernetes.io/name: mini-redis }
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: mini-redis
          image: mini-redis
          imagePullPolicy: IfNotPresent
          env:
            - name: POD
              valueFrom: { fieldRef: { fieldPath: metadata.name } }
            - name: NAMESPACE
              valueFrom: { fieldRef: { fieldPath: metadata.namespace } }
            - name: MINI_REDIS_CLUSTER_NODES
              value: mini-redis-0.mini-redis-nodes:6379,mini-redis-1.mini-redis-nodes:6379,mini-redis-2.mini-redis-nodes:6379
            - name: MINI_REDIS_CLUSTER_ANNOUNCE_IP # the pod's own entry, whatever the DNS has cached
              value: $(POD).mini-redis-nodes
            - name: MINI_REDIS_REPLICA_ANNOUNCE_IP # the name for Sentinel clients of any namespace
              value: $(POD).mini-redis-nodes.$(NAMESPACE).svc
            - { name: MINI_REDIS_CONSOLE_PORT, value: "8001" } # kubectl port-forward mini-redis-0 8001
            - { name: MINI_REDIS_LEADER_PORT, value: "6380" }
            - { name: MINI_REDIS_SENTINEL_PORT, value: "26379" }
            - { name: MINI_REDIS_METRICS_PORT, value: "9121" }
            - { name: MINI_REDIS_METRICS_BIND, value: "*" }
            - { name: MINI_REDIS_BACKUP_INTERVAL, value: "3600" } # docs/guides/backup.md#kubernetes
            - name: MINI_REDIS_REQUIREPASS
              valueFrom: { secretKeyRef: { name: mini-redis, key: password } }
            - name: MINI_REDIS_CLUSTER_SECRET
              valueFrom: { secretKeyRef: { name: mini-redis, key: cluster-secret } }
            - name: MINI_REDIS_CLUSTER_PREVIOUS_SECRET # during a rotation: docs/guides/cluster-security.md
              valueFrom: { secretKeyRef: { name: mini-redis, key: cluster-previous-secret, optional: true } }
          ports:
            - { name: redis, containerPort: 6379 }
            - { name: leader, containerPort: 6380 }
            - { name: bus, containerPort: 16379 }
            - { name: sentinel, containerPort: 26379 }
            - { name: console, containerPort: 8001 }
            - { name: http, containerPort: 9121 }
          # /ready needs a leader, the data and no alarm. A restart cures none of these, so only /live may cause one.
          startupProbe: { httpGet: { path: /live, port: http }, periodSeconds: 2, failureThreshold: 300 }
          livenessProbe: { httpGet: { path: /live, port: http }, periodSeconds: 10, timeoutSeconds: 3, failureThreshold: 6 }
          readinessProbe: { httpGet: { path: /ready, port: http }, periodSeconds: 2, timeoutSeconds: 3, failureThreshold: 3 }
          resources:
            requests: { cpu: "1", memory: 1Gi }
            limits: { memory: 1Gi }
          securityContext:
            readOnlyRootFilesystem: true
            allowPrivilegeEscalation: false
            capabilities: { drop: [ALL] }
          volumeMounts:
            - { name: data, mountPath: /data }
            - { name: backups, mountPath: /data/backups }
            - { name: tmp, mountPath: /tmp }
      volumes:
        - { name: tmp, emptyDir: {} }
  volumeClaimTemplates:
    - metadata:
        name: data
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 5Gi }
    - metadata:
        name: backups
      spec:
        accessModes: [ReadWriteOnce]
        resources:
          requests: { storage: 20Gi } # backup-keep + 1 snapshots: 25 of a full server
