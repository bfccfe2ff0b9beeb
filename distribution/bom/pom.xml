<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.miniredis</groupId>
    <artifactId>mini-redis-parent</artifactId>
    <version>0.1.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>

  <artifactId>mini-redis-bom</artifactId>
  <packaging>pom</packaging>
  <name>Mini-Redis BOM</name>
  <description>One version for all Mini-Redis artifacts, to import into dependencyManagement.</description>

  <dependencyManagement>
    <dependencies>
      <!-- Choose among these: a server in a JUnit test, in a Spring Boot, Quarkus or Micronaut test, or in any program. -->
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-spring-boot</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-quarkus</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-micronaut</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- The job queue, for Java and for Spring Boot. -->
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-queue-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Add-ons for an embedded server. -->
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-monitoring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-raft</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Experimental. -->
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-async</artifactId>
        <version>${project.version}</version>
      </dependency>

      <!-- Parts of the artifacts above, which bring them along. -->
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-stack</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-search</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-lua</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-spring</artifactId>
        <version>${project.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <build>
    <plugins>
      <!-- Publishes the list above alone, without the third-party versions that the parent manages. -->
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>flatten-maven-plugin</artifactId>
        <configuration>
          <updatePomFile>true</updatePomFile>
          <keepCommentsInPom>true</keepCommentsInPom>
          <flattenMode>bom</flattenMode>
          <pomElements>
            <dependencies>remove</dependencies>
            <properties>remove</properties>
          </pomElements>
          <outputDirectory>${project.build.directory}</outputDirectory>
        </configuration>
        <executions>
          <execution>
            <phase>process-resources</phase>
            <goals>
              <goal>flatten</goal>
            </goals>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
