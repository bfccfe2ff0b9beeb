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

  <artifactId>mini-redis-raft</artifactId>
  <name>Mini-Redis Raft</name>
  <description>Raft and the cluster bus, for a cluster of several processes.</description>

  <properties>
    <!-- Protobuf and Disruptor use Unsafe.
         The second flag fails the tests with a protobuf that would warn of SOFAJRaft's generated code in every member's log. -->
    <module.jvm.flags>-Dsun.misc.unsafe.memory.access=allow -Dcom.google.protobuf.error_on_unsafe_pre22_gencode</module.jvm.flags>

    <!-- SOFAJRaft and its libraries. Held back: its generated code warns with a newer protobuf, and it needs Disruptor 3. -->
    <jraft.version>1.4.1</jraft.version>
    <jraft-protobuf.version>3.25.5</jraft-protobuf.version>
    <disruptor.version>3.4.4</disruptor.version>
    <dropwizard-metrics.version>4.2.40</dropwizard-metrics.version>
    <commons-lang3.version>3.22.0</commons-lang3.version>
    <commons-io.version>2.22.0</commons-io.version>
    <asm.version>9.11.1</asm.version>
  </properties>

  <dependencies>
    <!-- The program brings the server: this one, or mini-redis-embedded. -->
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-server</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-handler</artifactId>
    </dependency>

    <!-- Without Bolt, Hessian, RocksDB and JNA: this module has its own transport and log storage. -->
    <dependency>
      <groupId>com.alipay.sofa</groupId>
      <artifactId>jraft-core</artifactId>
      <version>${jraft.version}</version>
      <exclusions>
        <exclusion>
          <groupId>*</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <dependency>
      <groupId>com.google.protobuf</groupId>
      <artifactId>protobuf-java</artifactId>
      <version>${jraft-protobuf.version}</version>
    </dependency>
    <dependency>
      <groupId>com.lmax</groupId>
      <artifactId>disruptor</artifactId>
      <version>${disruptor.version}</version>
    </dependency>
    <dependency>
      <groupId>io.dropwizard.metrics</groupId>
      <artifactId>metrics-core</artifactId>
      <version>${dropwizard-metrics.version}</version>
    </dependency>
    <dependency>
      <groupId>org.apache.commons</groupId>
      <artifactId>commons-lang3</artifactId>
      <version>${commons-lang3.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>commons-io</groupId>
      <artifactId>commons-io</artifactId>
      <version>${commons-io.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>org.ow2.asm</groupId>
      <artifactId>asm</artifactId>
      <version>${asm.version}</version>
      <scope>runtime</scope>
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
      <groupId>io.netty</groupId>
      <artifactId>netty-pkitesting</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-simple</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-testkit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <artifactId>maven-jar-plugin</artifactId>
        <configuration>
          <archive>
            <manifestEntries>
              <Automatic-Module-Name>io.miniredis.cluster</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
        <executions>
          <execution>
            <!-- The helpers of these tests, for other modules. Maven needs the jar with -Dmaven.test.skip too. -->
            <goals>
              <goal>test-jar</goal>
            </goals>
            <configuration>
              <skip>false</skip>
              <archive combine.self="override" />
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
