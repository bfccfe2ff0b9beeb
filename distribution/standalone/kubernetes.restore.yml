# Restores a backup on the volumes of one pod of kubernetes.replication-group.yml, while no pod runs.
# Follow the steps of docs/guides/backup.md#kubernetes: they choose the pod and the backup, and reset the other pods.
apiVersion: batch/v1
kind: Job
metadata:
  name: mini-redis-restore
spec:
  backoffLimit: 0 # a second run would restore the result of the first
  template:
    spec:
      restartPolicy: Never
      enableServiceLinks: false # their variables would begin with MINI_REDIS_
      automountServiceAccountToken: false
      securityContext:
        runAsNonRoot: true
        runAsUser: 999
        runAsGroup: 999
        fsGroup: 999
        seccompProfile: { type: RuntimeDefault }
      containers:
        - name: restore
          image: mini-redis
          imagePullPolicy: IfNotPresent
          args: [restore, /data/backups, --replace]
          env: # as in the StatefulSet. Add what you have added there: users, databases, shared settings
            - name: MINI_REDIS_CLUSTER_NODES
              value: mini-redis-0.mini-redis-nodes:6379,mini-redis-1.mini-redis-nodes:6379,mini-redis-2.mini-redis-nodes:6379
            - { name: MINI_REDIS_BACKUP_INTERVAL, value: "3600" }
            - name: MINI_REDIS_REQUIREPASS
              valueFrom: { secretKeyRef: { name: mini-redis, key: password } }
            - name: MINI_REDIS_CLUSTER_SECRET
              valueFrom: { secretKeyRef: { name: mini-redis, key: cluster-secret } }
          resources: # the replay of a Raft log needs the memory of a server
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
        - { name: data, persistentVolumeClaim: { claimName: data-mini-redis-0 } }
        - { name: backups, persistentVolumeClaim: { claimName: backups-mini-redis-0 } }
        - { name: tmp, emptyDir: {} }
