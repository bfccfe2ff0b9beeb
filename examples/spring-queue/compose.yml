# docker compose -f examples/spring-queue/compose.yml up: the example on a real server, whose jobs survive a crash
name: mini-redis-spring-queue

services:
  server:
    build: ../..
    command: --console-port 8001
    ports:
      - "127.0.0.1:8001:8001"      # the console: http://localhost:8001
    volumes:
      - data:/data
  application:
    build:
      context: ../..
      dockerfile: examples/spring-queue/Dockerfile
    environment:
      MINIREDIS_ENABLED: "false"   # no warning about the embedded server in the jar
      SPRING_DATA_REDIS_HOST: server
      SPRING_DATASOURCE_URL: jdbc:h2:file:/data/mail;WRITE_DELAY=0
    volumes:
      - database:/data
    ports:
      - "127.0.0.1:8080:8080"
    depends_on:
      server:
        condition: service_healthy
    restart: on-failure            # a full heap ends the JVM
    stop_grace_period: 40s         # running jobs get 25 seconds

volumes:
  data:
  database:
