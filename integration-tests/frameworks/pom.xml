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

  <artifactId>mini-redis-frameworks-tests</artifactId>
  <name>Mini-Redis framework tests</name>
  <description>Other frameworks on an embedded server. Redis OM Spring and LangChain4j need older versions of Jedis and Spring than the other tests.</description>

  <properties>
    <!-- Only tests live here. -->
    <maven.install.skip>true</maven.install.skip>
    <maven.deploy.skip>true</maven.deploy.skip>
    <!-- LangChain4j writes the numbers of a query in the default locale. -->
    <hostile-locale.flags />

    <!-- Held back: Redis OM and LangChain4j are built on Jedis 7. -->
    <jedis7.version>7.5.3</jedis7.version>
    <redis-om.version>2.0.7</redis-om.version>
    <!-- Held back: with Spring Data Redis 4.1, saveAll of Redis OM finds no Jedis connection, and with 4.2 it does not start. -->
    <redis-om-spring-boot.version>4.0.11</redis-om-spring-boot.version>
    <langchain4j-redis.version>1.13.0-beta23</langchain4j-redis.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis7.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-dependencies</artifactId>
        <version>${redis-om-spring-boot.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-server</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-search</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>com.redis.om</groupId>
      <artifactId>redis-om-spring</artifactId>
      <version>${redis-om.version}</version>
      <scope>test</scope>
      <exclusions>
        <!-- It brings a runtime for embedding models, which these tests do not use. -->
        <exclusion>
          <groupId>com.redis</groupId>
          <artifactId>redisvl</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>dev.langchain4j</groupId>
      <artifactId>langchain4j-community-redis</artifactId>
      <version>${langchain4j-redis.version}</version>
      <scope>test</scope>
    </dependency>
    <!-- For the examples of the guides. -->
    <dependency>
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>${testng.version}</version>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <skipIfEmpty>true</skipIfEmpty>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
