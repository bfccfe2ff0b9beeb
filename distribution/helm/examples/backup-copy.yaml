# Copies each finished backup out of its pod, to a shared volume such as NFS. It never deletes a copy.
# See docs/guides/kubernetes.md#copy-backups-out-of-the-pods.

extraObjects:
  - apiVersion: v1
    kind: PersistentVolumeClaim
    metadata:
      name: mini-redis-archive
      annotations: { helm.sh/resource-policy: keep }
    spec:
      accessModes: [ReadWriteMany] # add a storageClassName that supports this
      resources: { requests: { storage: 100Gi } }

extraVolumes:
  - { name: archive, persistentVolumeClaim: { claimName: mini-redis-archive } }

extraContainers:
  - name: backup-copy
    image: '{{ include "mini-redis.image" . }}'
    command:
      - bash
      - -c
      # A backup has such a name only while it is complete. A failed copy is retried: exiting would make the pod unready.
      - |
        trap exit TERM
        shopt -s nullglob
        while true; do
          for backup in /backups/backup-*; do
            copy=/archive/$HOSTNAME-${backup##*/}.tar partial=/archive/.$HOSTNAME
            [ -e "$copy" ] || {
              tar -c -f "$partial" -C "$backup" . && [ -d "$backup" ] && sync "$partial" &&
                mv "$partial" "$copy" && echo "Copied $copy"
            }
          done
          sleep 10 & wait
        done
    volumeMounts:
      - { name: backups, mountPath: /backups, readOnly: true }
      - { name: archive, mountPath: /archive }
    resources:
      requests: { cpu: 10m }
      limits: { memory: 64Mi }
    securityContext:
      readOnlyRootFilesystem: true
      allowPrivilegeEscalation: false
      capabilities: { drop: [ALL] }
