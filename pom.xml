<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
    xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
    xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd"
    child.project.url.inherit.append.path="false">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.miniredis</groupId>
  <artifactId>mini-redis-parent</artifactId>
  <version>0.1.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Mini-Redis</name>
  <description>A Redis-compatible data store in pure Java, on Netty.</description>
  <url>${repository.url}</url>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0.txt</url>
      <distribution>repo</distribution>
    </license>
  </licenses>
  <developers>
    <developer>
      <name>The Mini-Redis maintainers</name>
      <url>${repository.url}</url>
    </developer>
  </developers>
  <scm child.scm.connection.inherit.append.path="false"
      child.scm.developerConnection.inherit.append.path="false"
      child.scm.url.inherit.append.path="false">
    <connection>scm:git:${repository.url}.git</connection>
    <developerConnection>scm:git:${repository.url}.git</developerConnection>
    <url>${repository.url}</url>
  </scm>
  <issueManagement>
    <system>GitHub</system>
    <url>${repository.url}/issues</url>
  </issueManagement>

  <modules>
    <module>integration-tests/testkit</module>
    <module>protocol</module>
    <module>lua</module>
    <module>server</module>
    <module>extensions/stack</module>
    <module>extensions/search</module>
    <module>extensions/raft</module>
    <module>extensions/monitoring</module>
    <module>extensions/console</module>
    <module>distribution/standalone</module>
    <module>distribution/embedded</module>
    <module>distribution/bom</module>
    <module>frameworks/spring</module>
    <module>frameworks/junit</module>
    <module>frameworks/spring-boot</module>
    <module>frameworks/quarkus</module>
    <module>frameworks/micronaut</module>
    <module>client</module>
    <module>frameworks/queue-spring-boot-starter</module>
    <module>async</module>
    <module>examples</module>
    <module>integration-tests/architecture</module>
    <module>integration-tests/compatibility</module>
  </modules>

  <properties>
    <repository.url>https://github.com/mini-redis/mini-redis</repository.url>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <!-- Fixed, so that two builds of one commit give the same jar. -->
    <project.build.outputTimestamp>2026-01-01T00:00:00Z</project.build.outputTimestamp>
    <!-- The jars run on Java 17. Tests are Java 21, except in the modules that CI also tests on JDK 17. -->
    <maven.compiler.release>17</maven.compiler.release>
    <maven.compiler.testRelease>21</maven.compiler.testRelease>
    <!-- The phase from which on a module needs JDK 21: see the profile own-javac. -->
    <java21.phase>process-classes</java21.phase>
    <toolchain.phase>validate</toolchain.phase>
    <!-- Which tests run when: see "Short and full runs" in docs/internals/build.md. -->
    <jdk17.phase>none</jdk17.phase>
    <jdk17.excluded>slow,external</jdk17.excluded>
    <slow-and-external.phase>integration-test</slow-and-external.phase>
    <!-- The tests of frameworks/spring-boot: in the full run, or by name. -->
    <spring-boot.phase>none</spring-boot.phase>
    <!-- For the jars that bundle libraries: where the licences go, and the group that stays outside the jar. -->
    <licenses.directory>${project.build.outputDirectory}/META-INF/licenses</licenses.directory>
    <licenses.unbundled>org.slf4j</licenses.unbundled>
    <!-- Keeps what a jar bundles off the class paths of the modules that use it. -->
    <bundled.optional>true</bundled.optional>
    <!-- The modules with a stable API set this to false. -->
    <japicmp.skip>true</japicmp.skip>

    <!-- The versions that several modules use. The others are in the POM of their module. -->
    <netty.version>4.2.22.Final</netty.version>
    <micrometer.version>1.18.1</micrometer.version>
    <!-- The one that this Micrometer is built with. -->
    <prometheus.version>1.10.0</prometheus.version>
    <lucene.version>10.6.1</lucene.version>
    <!-- Search uses it, and the libraries of some tests bring older versions. -->
    <commons-codec.version>1.23.0</commons-codec.version>
    <slf4j.version>2.0.20</slf4j.version>
    <jspecify.version>1.0.1</jspecify.version>
    <errorprone.version>2.54.0</errorprone.version>
    <nullaway.version>0.14.4</nullaway.version>
    <google-java-format.version>1.28.0</google-java-format.version>

    <junit.version>5.14.5</junit.version>
    <!-- The other lines of Spring Boot 4 are in integration-tests/spring-boot-boms. -->
    <spring-boot4.version>4.1.3</spring-boot4.version>
    <spring-boot3.version>3.5.16</spring-boot3.version>
    <spring6.version>6.2.19</spring6.version>
    <assertj.version>3.27.7</assertj.version>
    <jazzer.version>0.30.0</jazzer.version>
    <lettuce.version>7.9.0.RELEASE</lettuce.version>
    <jackson.version>2.23.1</jackson.version>
    <jackson3.version>3.3.1</jackson3.version>
    <jedis.version>8.0.2</jedis.version>
    <redisson.version>4.8.0</redisson.version>
    <!-- The newer one of those that Lettuce and Redisson are built with. -->
    <reactor.version>3.8.7</reactor.version>
    <!-- For the examples of the guides. -->
    <junit4.version>4.13.2</junit4.version>
    <kotlin.version>2.5.0</kotlin.version>
    <testng.version>7.13.0</testng.version>
    <testcontainers.version>2.0.5</testcontainers.version>
    <jedis-mock.version>1.1.18</jedis-mock.version>

    <!-- The profile full reads errorprone.flags from .mvn/errorprone.properties. -->
    <errorprone.test.flags>${errorprone.flags}</errorprone.test.flags>
    <nullaway.flags>
      -Xep:NullAway:ERROR -XepOpt:NullAway:AnnotatedPackages=io.miniredis
      -XepOpt:NullAway:JSpecifyMode=true
    </nullaway.flags>

    <!-- The JVM flags that every test runs with; the heap is the same on every machine, as limits are shares of it.
         So is the common pool: on two cores it would have one thread, and a test's clients would run in turn.
         The sizes of the code cache and the metaspace avoid full collections while classes load. -->
    <test.jvm.flags>-Xmx2g -XX:+UseSerialGC -XX:MarkSweepAlwaysCompactCount=1 -XX:TieredStopAtLevel=1 -XX:ReservedCodeCacheSize=240m -XX:MetaspaceSize=256m ${ci.jvm.flags} --enable-native-access=ALL-UNNAMED -Djava.util.concurrent.ForkJoinPool.common.parallelism=8 @{coverage.agent}</test.jvm.flags>
    <ci.jvm.flags />
    <module.jvm.flags />
    <coverage.agent />
    <!-- A dotless i, Arabic digits, a code page and an odd time zone: no byte may depend on them. -->
    <hostile-locale.flags>-Duser.language=tr -Duser.country=TR -Duser.extensions=u-nu-arab -Dfile.encoding=windows-1254 -Duser.timezone=Pacific/Chatham</hostile-locale.flags>
  </properties>

  <dependencyManagement>
    <dependencies>
      <dependency>
        <groupId>io.netty</groupId>
        <artifactId>netty-bom</artifactId>
        <version>${netty.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>${junit.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-protocol</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-monitoring</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-console</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-search</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-core</artifactId>
        <version>${lucene.version}</version>
      </dependency>
      <dependency>
        <groupId>org.apache.lucene</groupId>
        <artifactId>lucene-analysis-common</artifactId>
        <version>${lucene.version}</version>
      </dependency>
      <dependency>
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>${commons-codec.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-server</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-raft</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-testkit</artifactId>
        <version>${project.version}</version>
        <scope>test</scope>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-lua</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-standalone</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-server</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-raft</artifactId>
        <version>${project.version}</version>
        <type>test-jar</type>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-stack</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-embedded</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-junit</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-spring</artifactId>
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
        <artifactId>mini-redis-client</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-queue-spring-boot-starter</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.miniredis</groupId>
        <artifactId>mini-redis-async</artifactId>
        <version>${project.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-registry-prometheus</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.micrometer</groupId>
        <artifactId>micrometer-core</artifactId>
        <version>${micrometer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>${prometheus.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-simple</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.errorprone</groupId>
        <artifactId>error_prone_annotations</artifactId>
        <version>${errorprone.version}</version>
      </dependency>
      <dependency>
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>${assertj.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>com.code-intelligence</groupId>
        <artifactId>jazzer-junit</artifactId>
        <version>${jazzer.version}</version>
      </dependency>
      <dependency>
        <groupId>io.lettuce</groupId>
        <artifactId>lettuce-core</artifactId>
        <version>${lettuce.version}</version>
      </dependency>
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-databind</artifactId>
        <version>${jackson.version}</version>
      </dependency>
      <dependency>
        <groupId>redis.clients</groupId>
        <artifactId>jedis</artifactId>
        <version>${jedis.version}</version>
      </dependency>
      <dependency>
        <groupId>com.github.fppt</groupId>
        <artifactId>jedis-mock</artifactId>
        <version>${jedis-mock.version}</version>
      </dependency>
      <dependency>
        <groupId>org.redisson</groupId>
        <artifactId>redisson</artifactId>
        <version>${redisson.version}</version>
      </dependency>
      <dependency>
        <groupId>io.projectreactor</groupId>
        <artifactId>reactor-core</artifactId>
        <version>${reactor.version}</version>
      </dependency>
      <dependency>
        <groupId>org.testcontainers</groupId>
        <artifactId>testcontainers</artifactId>
        <version>${testcontainers.version}</version>
      </dependency>
      <dependency>
        <groupId>com.google.code.findbugs</groupId>
        <artifactId>jsr305</artifactId>
        <version>3.0.2</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <!-- Annotations that only the compiler reads: nobody's run-time class path gets them. -->
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
      <scope>provided</scope>
    </dependency>
    <dependency>
      <groupId>com.google.errorprone</groupId>
      <artifactId>error_prone_annotations</artifactId>
      <scope>provided</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-deploy-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-site-plugin</artifactId>
          <version>3.22.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
          <executions>
            <!-- The licence files of bundled libraries. A module that bundles some gives it a phase. -->
            <execution>
              <id>licenses</id>
              <phase>none</phase>
              <goals>
                <goal>unpack-dependencies</goal>
              </goals>
              <configuration>
                <includeScope>runtime</includeScope>
                <excludeGroupIds>io.miniredis,${licenses.unbundled}</excludeGroupIds>
                <includes>META-INF/LICENSE*,META-INF/NOTICE*,META-INF/resources/webjars/*/*/LICENSE</includes>
                <outputDirectory>${licenses.directory}</outputDirectory>
                <useSubDirectoryPerArtifact>true</useSubDirectoryPerArtifact>
                <stripVersion>true</stripVersion>
                <stripType>true</stripType>
                <overWriteReleases>true</overWriteReleases>
                <silent>true</silent>
                <fileMappers>
                  <fileMapper implementation="org.codehaus.plexus.components.io.filemappers.FlattenFileMapper" />
                </fileMappers>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>build-helper-maven-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <plugin>
          <artifactId>maven-shade-plugin</artifactId>
          <version>3.6.2</version>
        </plugin>
        <!-- Lists the libraries in a jar: see distribution/licenses. Newer versions need Maven 3.9. -->
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>license-maven-plugin</artifactId>
          <version>2.7.1</version>
          <executions>
            <execution>
              <id>licenses</id>
              <phase>prepare-package</phase>
              <goals>
                <goal>add-third-party</goal>
              </goals>
              <configuration>
                <fileTemplate>${maven.multiModuleProjectDirectory}/distribution/licenses/THIRD-PARTY.ftl</fileTemplate>
                <outputDirectory>${licenses.directory}</outputDirectory>
                <addOutputDirectoryAsResourceDir>false</addOutputDirectoryAsResourceDir>
                <includedScopes>compile,runtime</includedScopes>
                <excludedGroups>${licenses.unbundled}</excludedGroups>
                <failOnMissing>true</failOnMissing>
                <force>true</force>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <!-- The libraries in a jar, as a CycloneDX SBOM. -->
        <plugin>
          <groupId>org.cyclonedx</groupId>
          <artifactId>cyclonedx-maven-plugin</artifactId>
          <version>2.9.3</version>
          <configuration>
            <outputFormat>json</outputFormat>
            <includeProvidedScope>false</includeProvidedScope>
            <skipNotDeployed>false</skipNotDeployed>
          </configuration>
          <executions>
            <execution>
              <phase>generate-resources</phase>
              <goals>
                <goal>makeBom</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>org.codehaus.mojo</groupId>
          <artifactId>flatten-maven-plugin</artifactId>
          <version>1.8.0</version>
        </plugin>
        <!--
          Adds src/main/module/module-info.java to a jar. The code is compiled and tested on the class
          path, and the embedded jar has its packages only after it is shaded.
        -->
        <plugin>
          <groupId>org.moditect</groupId>
          <artifactId>moditect-maven-plugin</artifactId>
          <version>1.3.0.Final</version>
          <executions>
            <execution>
              <id>module-descriptor</id>
              <phase>package</phase>
              <goals>
                <goal>add-module-info</goal>
              </goals>
              <configuration>
                <module>
                  <moduleInfoFile>src/main/module/module-info.java</moduleInfoFile>
                </module>
                <jvmVersion>base</jvmVersion>
                <overwriteExistingFiles>true</overwriteExistingFiles>
              </configuration>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <artifactId>maven-javadoc-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <doclint>all,-missing</doclint>
            <failOnWarnings>true</failOnWarnings>
            <!-- The class path: documenting a part of a module fails on the module path. -->
            <legacyMode>true</legacyMode>
            <quiet>true</quiet>
            <!-- javadoc ends before the optimizing compiler pays off. -->
            <additionalJOptions>
              <option>-J-XX:TieredStopAtLevel=1</option>
              <option>-J-XX:+UseSerialGC</option>
            </additionalJOptions>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-compiler-plugin</artifactId>
          <version>3.16.0</version>
          <configuration>
            <!-- javac stays warm in Maven's JVM. Only the javac of a toolchain is a process, with the -J flags. -->
            <showWarnings>true</showWarnings>
            <parameters>false</parameters>
            <compilerArgs>
              <!-- javac ends before the optimizing compiler pays off. -->
              <arg>-J-XX:TieredStopAtLevel=1</arg>
              <arg>-J-XX:+UseSerialGC</arg>
              <!-- A StringBuilder for + on strings: the default generates classes at each first use. -->
              <arg>-XDstringConcat=inline</arg>
            </compilerArgs>
          </configuration>
        </plugin>
        <plugin>
          <artifactId>maven-surefire-plugin</artifactId>
          <version>3.6.1</version>
          <configuration>
            <argLine>${test.jvm.flags} ${module.jvm.flags}</argLine>
            <trimStackTrace>false</trimStackTrace>
            <!-- The console gets failures and totals. A test's output is in target/surefire-reports. -->
            <statelessTestsetInfoReporter>
              <disable>true</disable>
            </statelessTestsetInfoReporter>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <systemPropertyVariables>
              <!-- Otherwise Netty logs a warning on a machine without a network interface. -->
              <io.netty.machineId>02:00:00:00:00:00</io.netty.machineId>
              <!-- Key stores in memory need no protection, which by default takes 10,000 hashes for each use. -->
              <keystore.pkcs12.keyPbeIterationCount>1</keystore.pkcs12.keyPbeIterationCount>
              <io.netty.leakDetection.level>paranoid</io.netty.leakDetection.level>
              <!-- A leak is reported with the stack of its allocation; a stack for each access is slow. -->
              <io.netty.leakDetection.targetRecords>0</io.netty.leakDetection.targetRecords>
            </systemPropertyVariables>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>

    <plugins>
      <!-- `mvn -Pfull spotless:apply -pl MODULE` formats a module. -->
      <plugin>
        <groupId>com.diffplug.spotless</groupId>
        <artifactId>spotless-maven-plugin</artifactId>
        <!-- On JDK 25, the newest demands a google-java-format that does not run on JDK 17. -->
        <version>3.0.0</version>
        <configuration>
          <java>
            <googleJavaFormat>
              <version>${google-java-format.version}</version>
            </googleJavaFormat>
            <formatAnnotations />
          </java>
        </configuration>
      </plugin>

      <!-- Maven itself may run on JDK 17; the tests, and the code that needs it, get a JDK 21 or newer. -->
      <plugin>
        <artifactId>maven-toolchains-plugin</artifactId>
        <version>3.3.0</version>
        <executions>
          <execution>
            <phase>${toolchain.phase}</phase>
            <goals>
              <goal>select-jdk-toolchain</goal>
            </goals>
            <configuration>
              <version>[21,)</version>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <!--
      Maven runs on a JDK 17 to 20. Its own javac, which stays warm, compiles the sources that are
      Java 17. The toolchain's javac is a new process each time, so it is selected only for the rest.
    -->
    <profile>
      <id>own-javac</id>
      <activation>
        <jdk>[17,21)</jdk>
        <file>
          <exists>${java.home}/bin/javac</exists>
        </file>
      </activation>
      <properties>
        <toolchain.phase>${java21.phase}</toolchain.phase>
      </properties>
    </profile>

    <!--
      The tests of `mvn verify`: all but those that are tagged slow or external. They need only the
      JDK, and the build keeps it so: they find no program and no Docker client, and with CI=true a
      missing requirement fails them. They run in a hostile locale. It is active unless -Dtest names tests.
    -->
    <profile>
      <id>short-tests</id>
      <activation>
        <property>
          <name>!test</name>
        </property>
      </activation>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-surefire-plugin</artifactId>
              <configuration>
                <excludedGroups>slow,external</excludedGroups>
                <environmentVariables>
                  <PATH>${project.build.directory}/no-programs</PATH>
                  <CI>true</CI>
                </environmentVariables>
                <!-- A proxy or a collector that the user's shell sets for all JVMs is for Maven alone. -->
                <excludedEnvironmentVariables>JAVA_TOOL_OPTIONS,JDK_JAVA_OPTIONS,_JAVA_OPTIONS</excludedEnvironmentVariables>
              </configuration>
              <executions>
                <execution>
                  <id>default-test</id>
                  <configuration>
                    <argLine>${test.jvm.flags} ${module.jvm.flags} ${hostile-locale.flags}</argLine>
                    <classpathDependencyExcludes combine.children="append">
                      <exclude>com.github.docker-java:docker-java-transport-zerodep</exclude>
                    </classpathDependencyExcludes>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
      </build>
    </profile>

    <!-- `mvn verify -Pfull` adds the static checks, the other tests, and the modules that have no short tests. -->
    <profile>
      <id>full</id>
      <modules>
        <module>benchmarks</module>
        <module>examples/spring-queue</module>
        <module>integration-tests/chaos</module>
        <module>integration-tests/client-failover</module>
        <module>integration-tests/console</module>
        <module>integration-tests/frameworks</module>
        <module>integration-tests/fuzzers</module>
        <module>integration-tests/orders</module>
        <module>integration-tests/spring-boot-boms</module>
      </modules>
      <properties>
        <!-- Error Prone needs the javac of JDK 21 or newer. -->
        <toolchain.phase>validate</toolchain.phase>
        <spring-boot.phase>integration-test</spring-boot.phase>
      </properties>
      <build>
        <pluginManagement>
          <plugins>
            <plugin>
              <artifactId>maven-compiler-plugin</artifactId>
              <configuration>
                <compilerArgs combine.children="append">
                  <arg>-Werror</arg>
                  <arg>-Xlint:all,-cast,-classfile,-path,-options,-processing,-serial,-this-escape,-try,-overloads</arg>
                  <arg>-XDcompilePolicy=simple</arg>
                  <arg>--should-stop=ifError=FLOW</arg>
                  <arg>-XDaddTypeAnnotationsToSymbol=true</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.api=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.file=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.main=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.model=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.parser=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.processing=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.tree=ALL-UNNAMED</arg>
                  <arg>-J--add-exports=jdk.compiler/com.sun.tools.javac.util=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.code=ALL-UNNAMED</arg>
                  <arg>-J--add-opens=jdk.compiler/com.sun.tools.javac.comp=ALL-UNNAMED</arg>
                </compilerArgs>
                <annotationProcessorPaths>
                  <path>
                    <groupId>com.google.errorprone</groupId>
                    <artifactId>error_prone_core</artifactId>
                    <version>${errorprone.version}</version>
                  </path>
                  <path>
                    <groupId>com.uber.nullaway</groupId>
                    <artifactId>nullaway</artifactId>
                    <version>${nullaway.version}</version>
                  </path>
                </annotationProcessorPaths>
              </configuration>
              <executions>
                <execution>
                  <id>default-compile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${errorprone.flags} ${nullaway.flags}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
                <execution>
                  <!-- Tests hand in null, and take what might be null as given, on purpose. -->
                  <id>default-testCompile</id>
                  <configuration>
                    <compilerArgs combine.children="append">
                      <arg>-Xplugin:ErrorProne ${errorprone.test.flags}</arg>
                    </compilerArgs>
                  </configuration>
                </execution>
              </executions>
            </plugin>
          </plugins>
        </pluginManagement>
        <plugins>
          <!-- Not an @file of Error Prone: javac splits a plugin's arguments at the spaces of a path. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>properties-maven-plugin</artifactId>
            <version>1.2.1</version>
            <configuration>
              <files>
                <file>${maven.multiModuleProjectDirectory}/.mvn/errorprone.properties</file>
              </files>
            </configuration>
            <executions>
              <execution>
                <phase>initialize</phase>
                <goals>
                  <goal>read-project-properties</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <!-- The compiler would take the classes of `mvn verify` as up to date, and check nothing. -->
                <id>unchecked-classes</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}</directory>
                      <includes>
                        <include>classes/**</include>
                        <include>test-classes/**</include>
                        <include>generated-sources/**</include>
                        <include>surefire-reports*/**</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-enforcer-plugin</artifactId>
            <version>3.7.0</version>
            <dependencies>
              <dependency>
                <groupId>org.codehaus.mojo</groupId>
                <artifactId>extra-enforcer-rules</artifactId>
                <version>1.12.1</version>
              </dependency>
            </dependencies>
            <executions>
              <execution>
                <goals>
                  <goal>enforce</goal>
                </goals>
                <configuration>
                  <rules>
                    <requireMavenVersion>
                      <version>[3.8.6,)</version>
                    </requireMavenVersion>
                    <requireJavaVersion>
                      <version>[17,)</version>
                      <message>Maven must run on JDK 17 or newer (the code itself is built with a JDK 21 or newer, found by itself).</message>
                    </requireJavaVersion>
                    <requirePluginVersions>
                      <phases>clean,verify</phases>
                    </requirePluginVersions>
                    <dependencyConvergence />
                    <banDuplicateClasses>
                      <findAllDuplicates>true</findAllDuplicates>
                      <ignoreWhenIdentical>true</ignoreWhenIdentical>
                      <dependencies>
                        <!-- They are in mini-redis-embedded, too, by design. -->
                        <dependency>
                          <groupId>io.miniredis</groupId>
                          <artifactId>mini-redis-protocol</artifactId>
                          <ignoreClasses>
                            <ignoreClass>io.miniredis.*</ignoreClass>
                          </ignoreClasses>
                        </dependency>
                        <dependency>
                          <groupId>io.miniredis</groupId>
                          <artifactId>mini-redis-lua</artifactId>
                          <ignoreClasses>
                            <ignoreClass>io.miniredis.*</ignoreClass>
                          </ignoreClasses>
                        </dependency>
                        <dependency>
                          <groupId>io.miniredis</groupId>
                          <artifactId>mini-redis-server</artifactId>
                          <ignoreClasses>
                            <ignoreClass>io.miniredis.*</ignoreClass>
                          </ignoreClasses>
                        </dependency>
                      </dependencies>
                    </banDuplicateClasses>
                    <bannedDependencies>
                      <excludes>
                        <!-- The aggregate drags every codec along; take the modules that are used. -->
                        <exclude>io.netty:netty-all</exclude>
                        <!-- One log bridge: nothing may bring a second backend or API along. -->
                        <exclude>ch.qos.logback:*</exclude>
                        <exclude>log4j:*</exclude>
                        <exclude>commons-logging:*</exclude>
                      </excludes>
                      <includes>
                        <!-- What Spring 7 logs with: since 1.3 a bridge to SLF4J. -->
                        <include>commons-logging:commons-logging:[1.3.5,)</include>
                      </includes>
                    </bannedDependencies>
                  </rules>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>de.thetaphi</groupId>
            <artifactId>forbiddenapis</artifactId>
            <version>3.11</version>
            <executions>
              <execution>
                <phase>process-classes</phase>
                <goals>
                  <goal>check</goal>
                </goals>
                <configuration>
                  <bundledSignatures>
                    <bundledSignature>jdk-unsafe</bundledSignature>
                  </bundledSignatures>
                  <signatures>
                    @defaultMessage Name the locale, charset or time zone: that of the machine must not decide a byte
                    java.util.Locale#getDefault(**)
                    java.nio.charset.Charset#defaultCharset()
                    java.time.ZoneId#systemDefault()
                    java.time.Clock#systemDefaultZone()
                    java.util.TimeZone#getDefault()
                  </signatures>
                  <excludes>
                    <!-- The log has the local time, as that of Redis has. -->
                    <exclude>**/ServerLoggerFactory.class</exclude>
                    <exclude>**/jmh_generated/*</exclude>
                  </excludes>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>check</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>slow-and-external</id>
                <phase>${slow-and-external.phase}</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <groups>slow,external</groups>
                  <statelessTestsetInfoReporter combine.self="override" />
                  <excludedGroups combine.self="override" />
                  <environmentVariables combine.self="override" />
                  <excludedEnvironmentVariables combine.self="override" />
                  <reportsDirectory>${project.build.directory}/surefire-reports-full</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The modules of the full run without its checks, for bin/build, bin/test and other scripts. -->
    <profile>
      <id>all-modules</id>
      <modules>
        <module>benchmarks</module>
        <module>examples/spring-queue</module>
        <module>integration-tests/chaos</module>
        <module>integration-tests/client-failover</module>
        <module>integration-tests/console</module>
        <module>integration-tests/frameworks</module>
        <module>integration-tests/fuzzers</module>
        <module>integration-tests/orders</module>
        <module>integration-tests/spring-boot-boms</module>
      </modules>
    </profile>

    <!-- A test that -Dtest names runs once, whatever its tags. -->
    <profile>
      <id>named-tests</id>
      <activation>
        <property>
          <name>test</name>
        </property>
      </activation>
      <properties>
        <slow-and-external.phase>none</slow-and-external.phase>
        <spring-boot.phase>integration-test</spring-boot.phase>
      </properties>
    </profile>

    <!-- A module that has only tests gets an empty target/classes: without it, the compiler plugin warns. -->
    <profile>
      <id>only-tests</id>
      <activation>
        <file>
          <missing>src/main</missing>
        </file>
      </activation>
      <build>
        <resources>
          <resource>
            <directory>src</directory>
            <excludes>
              <exclude>**</exclude>
            </excludes>
          </resource>
        </resources>
      </build>
    </profile>

    <!-- `-Djdk17=HOME` runs the short tests of some modules again, on that JDK. CI does so. -->
    <profile>
      <id>jdk17</id>
      <activation>
        <property>
          <name>jdk17</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>jdk17</id>
                <phase>${jdk17.phase}</phase>
                <goals>
                  <goal>test</goal>
                </goals>
                <configuration>
                  <jvm>${jdk17}/bin/java</jvm>
                  <excludedGroups>${jdk17.excluded}</excludedGroups>
                  <reportsDirectory>${project.build.directory}/surefire-reports-jdk17</reportsDirectory>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- The Javadoc of the public API as one set of pages, for docs/site. -->
    <profile>
      <id>site</id>
      <properties>
        <toolchain.phase>validate</toolchain.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <inherited>false</inherited>
            <executions>
              <execution>
                <!-- It reads the sources, so nothing has to be compiled. -->
                <phase>validate</phase>
                <goals>
                  <goal>aggregate-no-fork</goal>
                </goals>
              </execution>
            </executions>
            <configuration>
              <doctitle>Mini-Redis ${project.version}</doctitle>
              <windowtitle>Mini-Redis API</windowtitle>
              <overview>${project.basedir}/distribution/site/overview.html</overview>
              <header><![CDATA[<a href="{@docRoot}/../index.html" style="color: white">Mini-Redis documentation</a>]]></header>
              <bottom>Apache License 2.0</bottom>
              <outputDirectory>${project.build.directory}/javadoc</outputDirectory>
              <release>21</release>
              <use>false</use>
              <!-- The style sheet imports them. -->
              <disableNoFonts>true</disableNoFonts>
              <notimestamp>true</notimestamp>
              <detectOfflineLinks>false</detectOfflineLinks>
              <sourceFileIncludes>
                <include>io/miniredis/server/*.java</include>
                <include>io/miniredis/server/faults/*.java</include>
                <include>io/miniredis/server/settings/*.java</include>
                <include>io/miniredis/junit/*.java</include>
                <include>io/miniredis/quarkus/*.java</include>
                <include>io/miniredis/micronaut/*.java</include>
                <include>io/miniredis/spring/boot/*.java</include>
                <include>io/miniredis/spring/queue/*.java</include>
                <include>io/miniredis/client/*.java</include>
                <include>io/miniredis/async/**/*.java</include>
              </sourceFileIncludes>
              <!-- The internal classes that the API uses. -->
              <additionalOptions>-sourcepath "${project.basedir}/protocol/src/main/java${path.separator}${project.basedir}/lua/src/main/java${path.separator}${project.basedir}/server/src/main/java${path.separator}${project.basedir}/frameworks/spring/src/main/java${path.separator}${project.basedir}/client/src/main/java"</additionalOptions>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- Writes target/site/jacoco/index.html in each module. It is a report, without a threshold. -->
    <profile>
      <id>coverage</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <propertyName>coverage.agent</propertyName>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                  <goal>report</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- What Maven Central requires beside a jar. distribution/release builds with it, and signs the results. -->
    <profile>
      <id>release</id>
      <properties>
        <!-- An SBOM would call them optional too. The published POM does not name them either way. -->
        <bundled.optional>false</bundled.optional>
        <!-- One javac for all classes, whichever JDK runs Maven. -->
        <toolchain.phase>validate</toolchain.phase>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-source-plugin</artifactId>
            <version>3.4.0</version>
            <executions>
              <execution>
                <goals>
                  <goal>jar-no-fork</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-javadoc-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>jar</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>own-license</id>
                <phase>process-resources</phase>
                <goals>
                  <goal>copy-resources</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.outputDirectory}/META-INF</outputDirectory>
                  <resources>
                    <resource>
                      <directory>${maven.multiModuleProjectDirectory}</directory>
                      <includes>
                        <include>LICENSE</include>
                      </includes>
                    </resource>
                  </resources>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <!-- A published POM has no parent and no test dependencies. After shading, which also rewrites it. -->
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>flatten-maven-plugin</artifactId>
            <configuration>
              <flattenMode>oss</flattenMode>
              <outputDirectory>${project.build.directory}</outputDirectory>
            </configuration>
            <executions>
              <execution>
                <phase>verify</phase>
                <goals>
                  <goal>flatten</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-deploy-plugin</artifactId>
            <inherited>false</inherited>
            <configuration>
              <skip>true</skip>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>

    <!-- `-Dapi.baseline=1.2.3` fails if the stable API breaks code that was written for that release. -->
    <profile>
      <id>api</id>
      <activation>
        <property>
          <name>api.baseline</name>
        </property>
      </activation>
      <build>
        <plugins>
          <plugin>
            <groupId>com.github.siom79.japicmp</groupId>
            <artifactId>japicmp-maven-plugin</artifactId>
            <version>0.27.0</version>
            <configuration>
              <oldVersion>
                <dependency>
                  <groupId>io.miniredis</groupId>
                  <artifactId>${project.artifactId}</artifactId>
                  <version>${api.baseline}</version>
                </dependency>
              </oldVersion>
              <parameter>
                <includes>
                  <include>io.miniredis.client</include>
                  <include>io.miniredis.junit</include>
                  <include>io.miniredis.micronaut</include>
                  <include>io.miniredis.quarkus</include>
                  <include>io.miniredis.server</include>
                  <include>io.miniredis.server.faults</include>
                  <include>io.miniredis.server.settings</include>
                  <include>io.miniredis.spring</include>
                  <include>io.miniredis.spring.boot</include>
                  <include>io.miniredis.spring.queue</include>
                </includes>
                <!-- Without their subpackages, which are internal. -->
                <includeExclusively>true</includeExclusively>
                <onlyModified>true</onlyModified>
                <ignoreMissingOldVersion>false</ignoreMissingOldVersion>
                <breakBuildOnBinaryIncompatibleModifications>true</breakBuildOnBinaryIncompatibleModifications>
                <breakBuildOnSourceIncompatibleModifications>true</breakBuildOnSourceIncompatibleModifications>
              </parameter>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>cmp</goal>
                </goals>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
