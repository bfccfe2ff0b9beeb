# docker compose up: one server whose data outlives it, reachable from this machine only.
services:
  mini-redis:
    build: .
    image: mini-redis
    environment:
      MINI_REDIS_BACKUP_INTERVAL: "3600" # into /data/backups: docs/guides/backup.md
      MINI_REDIS_CONSOLE_PORT: "8001"
      # MINI_REDIS_REQUIREPASS_FILE: /run/secrets/mini-redis-password
      # MINI_REDIS_METRICS_PORT: "9121"
      # MINI_REDIS_METRICS_BIND: "*"
    ports:
      - "127.0.0.1:6379:6379"
      - "127.0.0.1:${CONSOLE_PORT:-8001}:8001"    # the console: http://localhost:8001
      # - "127.0.0.1:9121:9121"    # /health, /ready and /metrics
    volumes:
      - data:/data
    mem_limit: 1g
    read_only: true
    tmpfs: /tmp
    stop_grace_period: 30s         # shutdown-timeout for replicas that lag, and the last snapshot: add 30s per GiB
    restart: unless-stopped

volumes:
  data:
