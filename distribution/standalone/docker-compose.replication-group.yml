# docker compose -f distribution/standalone/docker-compose.replication-group.yml up: a replication group of three containers (docs/guides/high-availability.md)
#
#   from another container   redis://redis:6379       only for clients that try every address of a name
#   from this machine        redis-cli -p 7100        7100 to 7102 serve the leader's data
#                            http://localhost:7300    7300 to 7302 are the console
#                            redis-cli -p 7200        7200 to 7202 answer as Sentinels
#
# Lettuce, Spring Boot and Redisson try only one, so they need the Sentinels (docs/guides/high-availability-clients.md).
# The Sentinels announce the published ports. For Sentinel clients in containers, delete the three commands and
# MINI_REDIS_REPLICA_ANNOUNCE_IP, and use node-1:26379, node-2:26379 and node-3:26379.
name: mini-redis-replication-group

x-node: &node
  image: mini-redis
  pull_policy: never
  environment:
    MINI_REDIS_CLUSTER_NODES: node-1:6380,node-2:6380,node-3:6380
    MINI_REDIS_PORT: "6380"
    MINI_REDIS_CONSOLE_PORT: "8001"
    MINI_REDIS_METRICS_PORT: "9121" # /ready, within the container
    MINI_REDIS_LEADER_PORT: "6379"
    MINI_REDIS_SENTINEL_PORT: "26379"
    MINI_REDIS_REPLICA_ANNOUNCE_IP: 127.0.0.1
    MINI_REDIS_BACKUP_INTERVAL: "3600" # into /data/backups: docs/guides/backup.md
    # From your environment, if set. A password or an ACL user needs the secret: docs/guides/cluster-security.md
    MINI_REDIS_REQUIREPASS:
    MINI_REDIS_CLUSTER_SECRET:
    MINI_REDIS_CLUSTER_PREVIOUS_SECRET:
  networks:
    default:
      aliases: [redis]
  mem_limit: 1g
  read_only: true
  tmpfs: /tmp
  stop_grace_period: 30s
  restart: unless-stopped

services:
  node-1:
    <<: *node
    build: ../..
    command: --replica-announce-port 7000 --sentinel-announce-port 7200
    ports: ["127.0.0.1:7000:6380", "127.0.0.1:7100:6379", "127.0.0.1:7200:26379", "127.0.0.1:7300:8001"]
    volumes: ["node-1:/data"]
  node-2:
    <<: *node
    command: --replica-announce-port 7001 --sentinel-announce-port 7201
    ports: ["127.0.0.1:7001:6380", "127.0.0.1:7101:6379", "127.0.0.1:7201:26379", "127.0.0.1:7301:8001"]
    volumes: ["node-2:/data"]
  node-3:
    <<: *node
    command: --replica-announce-port 7002 --sentinel-announce-port 7202
    ports: ["127.0.0.1:7002:6380", "127.0.0.1:7102:6379", "127.0.0.1:7202:26379", "127.0.0.1:7302:8001"]
    volumes: ["node-3:/data"]

volumes:
  node-1:
  node-2:
  node-3:
