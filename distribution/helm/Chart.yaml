apiVersion: v2
name: mini-redis
description: A Redis-compatible server, alone or as a replication group with automatic failover
type: application
# distribution/release sets both versions.
version: 0.0.0-snapshot
appVersion: snapshot
kubeVersion: ">=1.27.0-0"
home: https://github.com/mini-redis/mini-redis
keywords: [redis, cache, queue, raft]
