# The image of the example, for compose.yml. The context is the root of the repository.
FROM maven:3.10-eclipse-temurin-25 AS build
WORKDIR /src
COPY . .
RUN mvn -B -q -Pall-modules -pl examples/spring-queue -am -Dmaven.test.skip=true package

FROM eclipse-temurin:25-jre
COPY --from=build /src/examples/spring-queue/target/spring-queue.jar /app.jar
RUN install -d -o 1000 /data
USER 1000
ENTRYPOINT ["java", "-XX:+ExitOnOutOfMemoryError", \
  "-Dsun.net.client.defaultConnectTimeout=10000", "-Dsun.net.client.defaultReadTimeout=30000", \
  "-jar", "/app.jar"]
