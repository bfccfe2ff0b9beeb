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

  <artifactId>mini-redis-junit</artifactId>
  <name>Mini-Redis for JUnit</name>
  <description>A server for each test class or test, reset before each test.</description>

  <properties>
    <japicmp.skip>false</japicmp.skip>
    <!-- For the clients of the tests: the JVM warns when Netty 4.1 uses Unsafe. -->
    <module.jvm.flags>-Dio.netty.noUnsafe=true</module.jvm.flags>

    <!-- Our extension is also tested with it. Spring Boot 4 brings its own, by its BOM. -->
    <junit6.version>6.1.3</junit6.version>
    <!-- Held back: the oldest JUnit with all that this module uses. -->
    <junit-baseline.version>5.12.2</junit-baseline.version>
    <!-- Held back: the platform of JUnit 5.10, the oldest that is supported. -->
    <junit-older.version>1.10.3</junit-older.version>
    <!-- Held back: the client of Spring Boot 3.5, whose Netty is not the one inside the server. -->
    <netty41.version>4.1.142.Final</netty41.version>
    <lettuce6.version>6.6.0.RELEASE</lettuce6.version>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- The oldest JUnit with all that is used; tests run on the newest and an older one, too. -->
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit-baseline.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <!-- For the tests' client: another Netty than the one inside the server. -->
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty41.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-embedded</artifactId>
    </dependency>
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-spring</artifactId>
    </dependency>
    <!--
      The same classes as they are before they are shaded: for IDEs and `mvn test`, which see no
      packaged jar. Tests run without them.
    -->
    <dependency>
      <groupId>io.miniredis</groupId>
      <artifactId>mini-redis-server</artifactId>
      <scope>provided</scope>
      <exclusions>
        <exclusion>
          <groupId>io.netty</groupId>
          <artifactId>*</artifactId>
        </exclusion>
      </exclusions>
    </dependency>
    <!-- Which JUnit it is, and whether Spring is there, is the program's own affair. -->
    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter-api</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>junit</groupId>
      <artifactId>junit</artifactId>
      <version>${junit4.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.testng</groupId>
      <artifactId>testng</artifactId>
      <version>${testng.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-test</artifactId>
      <version>${spring6.version}</version>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>org.springframework</groupId>
      <artifactId>spring-context</artifactId>
      <version>${spring6.version}</version>
      <scope>provided</scope>
    </dependency>
    <!-- Annotations that Spring refers to, without which the compiler complains. -->
    <dependency>
      <groupId>com.google.code.findbugs</groupId>
      <artifactId>jsr305</artifactId>
      <scope>provided</scope>
    </dependency>

    <dependency>
      <groupId>org.junit.jupiter</groupId>
      <artifactId>junit-jupiter</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-testkit</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.assertj</groupId>
      <artifactId>assertj-core</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.lettuce</groupId>
      <artifactId>lettuce-core</artifactId>
      <version>${lettuce6.version}</version>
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
    <dependency>
      <groupId>org.jetbrains.kotlin</groupId>
      <artifactId>kotlin-stdlib</artifactId>
      <version>${kotlin.version}</version>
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
              <Automatic-Module-Name>io.miniredis.junit</Automatic-Module-Name>
            </manifestEntries>
          </archive>
        </configuration>
      </plugin>
      <!-- The newest JUnit and an older one, each as one jar, which a test starts. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>other-junits</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy</goal>
            </goals>
            <configuration>
              <artifactItems>
                <artifactItem>
                  <groupId>org.junit.platform</groupId>
                  <artifactId>junit-platform-console-standalone</artifactId>
                  <version>${junit6.version}</version>
                  <destFileName>newest.jar</destFileName>
                </artifactItem>
                <artifactItem>
                  <groupId>org.junit.platform</groupId>
                  <artifactId>junit-platform-console-standalone</artifactId>
                  <version>${junit-older.version}</version>
                  <destFileName>older.jar</destFileName>
                </artifactItem>
              </artifactItems>
              <outputDirectory>${project.build.directory}/junit-consoles</outputDirectory>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-surefire-plugin</artifactId>
        <configuration>
          <classpathDependencyExcludes>
            <exclude>io.miniredis:mini-redis-server</exclude>
            <exclude>io.miniredis:mini-redis-protocol</exclude>
            <exclude>io.miniredis:mini-redis-lua</exclude>
          </classpathDependencyExcludes>
          <!-- Surefire adds these engines for the libraries above. The classes for them are inputs of our tests. -->
          <excludeJUnit5Engines>testng,junit-vintage</excludeJUnit5Engines>
          <systemPropertyVariables>
            <junit-consoles>${project.build.directory}/junit-consoles</junit-consoles>
            <packaged.jar>${project.build.directory}/${project.build.finalName}.jar</packaged.jar>
          </systemPropertyVariables>
        </configuration>
        <executions>
          <execution>
            <!-- With the shaded server, which is there once that is packaged. -->
            <id>default-test</id>
            <phase>integration-test</phase>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!-- The test in Kotlin, whose compiler is too large and too slow for the short run. -->
    <profile>
      <id>full</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jetbrains.kotlin</groupId>
            <artifactId>kotlin-maven-plugin</artifactId>
            <version>${kotlin.version}</version>
            <executions>
              <execution>
                <goals>
                  <goal>test-compile</goal>
                </goals>
                <configuration>
                  <sourceDirs>
                    <sourceDir>src/test/kotlin</sourceDir>
                  </sourceDirs>
                  <jvmTarget>25</jvmTarget>
                  <useDaemon>false</useDaemon>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
