# Builds the jar, cuts a Java runtime to what it needs, and adds the few programs that scripts call: a
# shell, busybox, redis-cli and jcmd. The image takes the place of redis and valkey/valkey.
#
#   docker build -t mini-redis .
#   docker run --rm -p 127.0.0.1:6379:6379 -v mini-redis-data:/data mini-redis [redis.conf] [--any-setting value]

FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN MAVEN_OPTS=-XX:+UseSerialGC mvn -B -q -pl distribution/standalone -am -Dmaven.test.skip=true package
# Netty's native code where the JVM looks for it: out of a jar it would have to be unpacked to /tmp.
RUN mkdir /native && cd /native && jar xf /src/distribution/standalone/target/mini-redis.jar META-INF/native \
    && mv META-INF/native/*"$(uname -m | sed s/aarch64/aarch_64/)".so . && rm -r META-INF

FROM maven:3.10-eclipse-temurin-25 AS runtime
COPY distribution/standalone/jlink.options /
RUN "$JAVA_HOME/bin/jlink" @/jlink.options --output /runtime

FROM debian:trixie-slim AS root
# The base image gets Debian's security fixes only when it is rebuilt, which can take weeks.
RUN apt-get update -qq && apt-get upgrade -y -qq >/dev/null \
    && apt-get install -y -qq --no-install-recommends busybox-static valkey-tools >/dev/null
COPY --from=runtime /runtime /opt/java
COPY --from=build /src/distribution/standalone/target/mini-redis.jar /src/LICENSE /opt/mini-redis/
COPY --from=build /src/distribution/standalone/target/licenses /opt/mini-redis/licenses
COPY bin/mini-redis bin/java-home distribution/standalone/docker/docker-entrypoint.sh \
    distribution/standalone/docker/healthcheck /opt/mini-redis/bin/
COPY distribution/standalone/docker/rootfs /
# The start-up cache belongs to this runtime and to this jar at this path, so it is made here.
RUN JAVA_HOME=/opt/java /opt/mini-redis/bin/mini-redis --prepare \
    && chmod -R a+rX /opt \
    && /rootfs /root-of-image /opt/java /bin/bash /bin/busybox /usr/bin/setpriv /usr/bin/valkey-cli /usr/bin/valkey-benchmark

FROM scratch
COPY --from=root /root-of-image /
COPY --from=root /opt /opt
COPY --from=build /native /usr/lib
ENV JAVA_HOME=/opt/java PATH=/usr/local/bin:/opt/mini-redis/bin:/opt/java/bin:/bin LC_ALL=C.UTF-8 MALLOC_ARENA_MAX=2
# Clients come through a bridge, so the server listens on all addresses. Without a password, it refuses
# peers with a public address: see ProtectedMode.
ENV MINI_REDIS_DEFAULT_BIND="* -::*" MINI_REDIS_DEFAULT_CONSOLE_BIND="*"
WORKDIR /data
VOLUME /data
EXPOSE 6379
HEALTHCHECK --interval=5s --timeout=3s --start-period=10s --retries=3 CMD ["healthcheck"]
STOPSIGNAL SIGTERM
ENTRYPOINT ["docker-entrypoint.sh"]
CMD ["redis-server"]
