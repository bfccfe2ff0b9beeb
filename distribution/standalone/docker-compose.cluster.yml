# docker compose -f distribution/standalone/docker-compose.cluster.yml up: three nodes for this machine; redis-cli -c -p 7000
#
# The nodes share one network, so that their redirections to 127.0.0.1 work from the host as well.
# For clients in containers, give each node its own network and name the services in CLUSTER_NODES.
name: mini-redis-cluster

x-node: &node
  image: mini-redis
  pull_policy: never
  network_mode: service:network
  environment:
    MINI_REDIS_CLUSTER_ENABLED: "yes"
    MINI_REDIS_CLUSTER_NODES: 127.0.0.1:7000,127.0.0.1:7001,127.0.0.1:7002
    MINI_REDIS_BACKUP_INTERVAL: "3600" # into /data/backups: docs/guides/backup.md
    # From your environment, if set. A password or an ACL user needs the secret: docs/guides/cluster-security.md
    MINI_REDIS_REQUIREPASS:
    MINI_REDIS_CLUSTER_SECRET:
    MINI_REDIS_CLUSTER_PREVIOUS_SECRET:
  mem_limit: 1g
  read_only: true
  tmpfs: /tmp
  stop_grace_period: 30s
  restart: unless-stopped

services:
  network:                         # holds the ports while nodes come and go
    build: ../..
    image: mini-redis
    command: busybox tail -f /dev/null
    stop_signal: SIGKILL
    healthcheck:
      disable: true
    ports:
      - "127.0.0.1:7000:7000"
      - "127.0.0.1:7001:7001"
      - "127.0.0.1:7002:7002"
    restart: unless-stopped
  node-1:
    <<: *node
    command: --port 7000
    volumes:
      - node-1:/data
  node-2:
    <<: *node
    command: --port 7001
    volumes:
      - node-2:/data
  node-3:
    <<: *node
    command: --port 7002
    volumes:
      - node-3:/data

volumes:
  node-1:
  node-2:
  node-3:
