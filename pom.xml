<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>

  <groupId>io.countersign</groupId>
  <artifactId>countersign</artifactId>
  <version>0.9.0-SNAPSHOT</version>
  <packaging>pom</packaging>
  <name>Countersign</name>
  <description>Threshold multi-step RSA signing: a key that exists nowhere</description>
  <licenses>
    <license>
      <name>Apache-2.0</name>
      <url>https://www.apache.org/licenses/LICENSE-2.0</url>
    </license>
  </licenses>

  <modules>
    <module>protocol</module>
    <module>signing-device</module>
    <module>authorizing-agent</module>
    <module>deploy/web</module>
    <module>deploy/assessment</module>
    <module>coordinator</module>
    <module>deploy/client</module>
    <module>deploy/sheets</module>
    <module>deploy/node</module>
    <module>deploy/service</module>
    <module>deploy/admin</module>
    <module>deploy/acme</module>
    <module>deploy/cli</module>
    <module>deploy/lab</module>
    <module>deploy</module>
  </modules>

  <properties>
    <maven.compiler.release>25</maven.compiler.release>
    <project.build.sourceEncoding>UTF-8</project.build.sourceEncoding>
    <project.build.outputTimestamp>2026-11-21T00:00:00Z</project.build.outputTimestamp>
    <!-- Tests end before most of what the optimizing compiler does would pay, so it starts late and gets no profiles. -->
    <tests.jit.late>-XX:Tier4InvocationThreshold=100000 -XX:Tier4MinInvocationThreshold=20000 -XX:Tier4CompileThreshold=300000 -XX:Tier4BackEdgeThreshold=400000</tests.jit.late>
    <tests.jit.unprofiled>-XX:+UnlockDiagnosticVMOptions -XX:-C1ProfileBranches -XX:-C1ProfileCalls -XX:-C1ProfileVirtualCalls -XX:-C1ProfileInlinedCalls -XX:-C1ProfileCheckcasts</tests.jit.unprofiled>
    <!-- Big numbers, curves and hashes need it, and get there early. -->
    <tests.jit.early>-XX:CompileCommand=quiet -XX:CompileCommand=CompileThresholdScaling,java.math.*::*,0.05 -XX:CompileCommand=CompileThresholdScaling,sun.security.util.math.*::*,0.05 -XX:CompileCommand=CompileThresholdScaling,sun.security.provider.*::implCompress*,0.05</tests.jit.early>
    <!-- A cheap start: no full collections while classes load, little inlining, and no generated code for rare reflective calls. -->
    <tests.start>-XX:MetaspaceSize=256m -XX:NewSize=256m -XX:C1MaxInlineSize=12 -Dsun.reflect.inflationThreshold=1000</tests.start>
    <!-- Huge pages, without a warning where there are none. -->
    <tests.pages>-XX:+IgnoreUnrecognizedVMOptions -XX:+UseTransparentHugePages -XX:-PrintWarnings -Xlog:pagesize=off</tests.pages>
    <!-- Leaves the interpreter early. deploy/acceptance/checks/junit.sh sets this for its machine. -->
    <tests.machine>${tests.pages} -XX:Tier3InvocationThreshold=100 -XX:Tier3CompileThreshold=800 -XX:Tier3MinInvocationThreshold=30 -XX:Tier3BackEdgeThreshold=4000</tests.machine>
    <!-- Leaves verifying classes to the scenarios and to the check "junit plain". -->
    <tests.verifier>-XX:+UnlockDiagnosticVMOptions -XX:-BytecodeVerificationRemote</tests.verifier>
    <!-- A module's own options. -->
    <tests.module></tests.module>
    <!-- As the launchers: JNA loads libraries, and Akka uses Unsafe. -->
    <tests.access>--enable-native-access=ALL-UNNAMED --sun-misc-unsafe-memory-access=allow</tests.access>
    <argLine>-XX:+UseSerialGC ${tests.access} ${tests.start} ${tests.machine} ${tests.verifier} ${tests.jit.late} ${tests.jit.unprofiled} ${tests.jit.early} ${tests.module}</argLine>
    <tests.properties>${maven.multiModuleProjectDirectory}/.mvn/tests.properties</tests.properties>
    <!-- The default order depends on the file system. -->
    <tests.order>alphabetical</tests.order>
    <!-- The tests with this tag are left out, except in the profile full. -->
    <excludedGroups>slow</excludedGroups>
    <akka.version>2.8.5</akka.version>
    <jetty.version>12.1.16</jetty.version>
    <ratis.version>3.3.0</ratis.version>
    <jackson.version>2.23.1</jackson.version>
    <bouncycastle.version>1.87</bouncycastle.version>
    <slf4j.version>2.0.20</slf4j.version>
    <logback.version>1.6.10</logback.version>
    <jspecify.version>1.0.1</jspecify.version>
    <!-- The folder of third-party test data. A relative path starts at the checkout's root. -->
    <countersign.external>../shared/external</countersign.external>
    <!-- Phases of steps that the program can run without. The profile launcher unbinds them: a plugin that is only skipped is still downloaded. -->
    <optional.validate>validate</optional.validate>
    <optional.package>package</optional.package>
  </properties>

  <!-- The comment in each of these dependencies is copied to deploy/docs/reference/libraries.md. -->
  <dependencyManagement>
    <dependencies>
      <dependency>
        <!-- JSON and CBOR. -->
        <groupId>com.fasterxml.jackson</groupId>
        <artifactId>jackson-bom</artifactId>
        <version>${jackson.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- Actors, the cluster and persistence. This version is pinned for its licence, and gets no fixes. -->
        <groupId>com.typesafe.akka</groupId>
        <artifactId>akka-bom_2.13</artifactId>
        <version>${akka.version}</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- Tests only. -->
        <groupId>org.junit</groupId>
        <artifactId>junit-bom</artifactId>
        <version>6.1.3</version>
        <type>pom</type>
        <scope>import</scope>
      </dependency>
      <dependency>
        <!-- The API, console, ACME, CRLs and crypto service, without servlets or HTTP/2. It has no setting for a head's lines or time, so
             `StrictConnection` extends its internal class `HttpConnection`. A device's listener is the JDK's, and takes one request per
             connection. -->
        <groupId>org.eclipse.jetty</groupId>
        <artifactId>jetty-server</artifactId>
        <version>${jetty.version}</version>
      </dependency>
      <dependency>
        <!-- Replicating the journal, with a transport of our own. Its jar of shaded libraries has gRPC and Netty, which are never started. A device
             loads none of it. Versions before 3.3.0 can lose an acknowledged write (RATIS-2605). -->
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-server</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <!-- Ratis's metrics, without which it does not start. -->
        <groupId>org.apache.ratis</groupId>
        <artifactId>ratis-metrics-default</artifactId>
        <version>${ratis.version}</version>
      </dependency>
      <dependency>
        <!-- The journal in PostgreSQL. -->
        <groupId>com.lightbend.akka</groupId>
        <artifactId>akka-persistence-jdbc_2.13</artifactId>
        <version>5.2.1</version>
      </dependency>
      <dependency>
        <!-- The JDBC driver. -->
        <groupId>org.postgresql</groupId>
        <artifactId>postgresql</artifactId>
        <version>42.7.15</version>
      </dependency>
      <dependency>
        <!-- Akka's runtime. -->
        <groupId>org.scala-lang</groupId>
        <artifactId>scala-library</artifactId>
        <version>2.13.18</version>
      </dependency>
      <dependency>
        <!-- Configuration files in HOCON. -->
        <groupId>com.typesafe</groupId>
        <artifactId>config</artifactId>
        <version>1.4.10</version>
      </dependency>
      <dependency>
        <!-- The interface for logging. -->
        <groupId>org.slf4j</groupId>
        <artifactId>slf4j-api</artifactId>
        <version>${slf4j.version}</version>
      </dependency>
      <dependency>
        <!-- The nodes' output. -->
        <groupId>ch.qos.logback</groupId>
        <artifactId>logback-classic</artifactId>
        <version>${logback.version}</version>
      </dependency>
      <dependency>
        <!-- Bouncy Castle, for ASN.1 and scrypt. It is never shaded: `countersign-jca.jar` nests its jars unchanged. -->
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcprov-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <!-- Part of Bouncy Castle: the ASN.1 types that its other jars need. -->
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcutil-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <!-- Part of Bouncy Castle: certificates and CMS. -->
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpkix-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <!-- Part of Bouncy Castle: OpenPGP. -->
        <groupId>org.bouncycastle</groupId>
        <artifactId>bcpg-jdk18on</artifactId>
        <version>${bouncycastle.version}</version>
      </dependency>
      <dependency>
        <!-- Passkeys. It is built on Jackson 3, which is shipped beside Jackson 2. -->
        <groupId>com.webauthn4j</groupId>
        <artifactId>webauthn4j-core</artifactId>
        <version>0.32.0.RELEASE</version>
      </dependency>
      <dependency>
        <!-- Users' JWS and JWK. The ring's own signed objects do not use it. -->
        <groupId>com.nimbusds</groupId>
        <artifactId>nimbus-jose-jwt</artifactId>
        <version>10.11.2</version>
      </dependency>
      <dependency>
        <!-- The crypto service's streams. They need only the streaming cipher, so Protobuf and Gson, which serve key sets, are left out. -->
        <groupId>com.google.crypto.tink</groupId>
        <artifactId>tink</artifactId>
        <version>1.24.0</version>
        <exclusions>
          <exclusion>
            <groupId>*</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- Unpacking an index's xz. -->
        <groupId>org.tukaani</groupId>
        <artifactId>xz</artifactId>
        <version>1.13</version>
      </dependency>
      <dependency>
        <!-- Unpacking an index's zstd. Only its decoder in Java is used, so the native libraries in its jar are never loaded. -->
        <groupId>io.airlift</groupId>
        <artifactId>aircompressor-v3</artifactId>
        <version>3.18</version>
      </dependency>
      <dependency>
        <!-- Unpacking zip and bzip2. It reads only packages to be released, or whose hash was checked, and the files of an index. For releases, our
             `TarReader` reads tar headers, to keep the bytes of names. -->
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-compress</artifactId>
        <version>1.28.0</version>
      </dependency>
      <dependency>
        <!-- Commons Compress needs it. -->
        <groupId>commons-io</groupId>
        <artifactId>commons-io</artifactId>
        <version>2.22.0</version>
      </dependency>
      <dependency>
        <!-- Commons Compress needs it. -->
        <groupId>commons-codec</groupId>
        <artifactId>commons-codec</artifactId>
        <version>1.23.0</version>
      </dependency>
      <dependency>
        <!-- Commons Compress needs it. -->
        <groupId>org.apache.commons</groupId>
        <artifactId>commons-lang3</artifactId>
        <version>3.22.0</version>
      </dependency>
      <dependency>
        <!-- Writing an MSI's signature, with Apache POI and this build's Bouncy Castle. What the two need for key services and spreadsheets is left
             out. It is not used for PE files, where it changes the version and order of earlier signatures. -->
        <groupId>net.jsign</groupId>
        <artifactId>jsign-core</artifactId>
        <version>7.4</version>
        <exclusions>
          <exclusion>
            <groupId>org.bouncycastle</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.cedarsoftware</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>org.apache.commons</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>com.zaxxer</groupId>
            <artifactId>*</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- Apache POI logs through it, and names a version that has CVE-2026-49844. Log4j's core is not shipped. -->
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-api</artifactId>
        <version>2.26.1</version>
      </dependency>
      <dependency>
        <!-- Passing POI's messages to SLF4J. -->
        <groupId>org.apache.logging.log4j</groupId>
        <artifactId>log4j-to-slf4j</artifactId>
        <version>2.26.1</version>
      </dependency>
      <dependency>
        <!-- The crypto service's LDAP logon. -->
        <groupId>com.unboundid</groupId>
        <artifactId>unboundid-ldapsdk</artifactId>
        <version>7.0.7</version>
      </dependency>
      <dependency>
        <!-- Native arithmetic. It calls the system's libcrypto 3, libsodium and libargon2. -->
        <groupId>net.java.dev.jna</groupId>
        <artifactId>jna</artifactId>
        <version>5.19.1</version>
      </dependency>
      <dependency>
        <!-- The fallback engine, and AES-GCM, SHA-256 and ECDSA. It is optional. Under the quick compiler, Java's own AES-GCM and SHA-256 do not use
             the CPU's instructions for them. -->
        <groupId>org.conscrypt</groupId>
        <artifactId>conscrypt-openjdk-uber</artifactId>
        <version>2.10.0</version>
      </dependency>
      <dependency>
        <!-- Metrics. -->
        <groupId>io.prometheus</groupId>
        <artifactId>prometheus-metrics-exposition-textformats</artifactId>
        <version>1.10.0</version>
      </dependency>
      <dependency>
        <!-- The DNS queries of ACME validators. -->
        <groupId>dnsjava</groupId>
        <artifactId>dnsjava</artifactId>
        <version>3.7.1</version>
      </dependency>
      <dependency>
        <!-- The HTTP calls of ACME validators. The JDK's HTTP client cannot be told which address to use. -->
        <groupId>org.apache.httpcomponents.core5</groupId>
        <artifactId>httpcore5</artifactId>
        <version>5.5.1</version>
      </dependency>
      <dependency>
        <!-- Mail. -->
        <groupId>org.eclipse.angus</groupId>
        <artifactId>angus-mail</artifactId>
        <version>2.0.5</version>
      </dependency>
      <dependency>
        <!-- Tests only. Later versions offer STARTTLS, and a test needs a server without it. -->
        <groupId>com.icegreen</groupId>
        <artifactId>greenmail</artifactId>
        <version>2.1.8</version>
        <exclusions>
          <!-- A second copy of angus-mail and its APIs. -->
          <exclusion>
            <groupId>org.eclipse.angus</groupId>
            <artifactId>*</artifactId>
          </exclusion>
          <exclusion>
            <groupId>junit</groupId>
            <artifactId>junit</artifactId>
          </exclusion>
        </exclusions>
      </dependency>
      <dependency>
        <!-- The command line's options. -->
        <groupId>info.picocli</groupId>
        <artifactId>picocli</artifactId>
        <version>4.7.7</version>
      </dependency>
      <dependency>
        <!-- Annotations that say what may be null. -->
        <groupId>org.jspecify</groupId>
        <artifactId>jspecify</artifactId>
        <version>${jspecify.version}</version>
      </dependency>
      <dependency>
        <!-- Tests only. -->
        <groupId>org.assertj</groupId>
        <artifactId>assertj-core</artifactId>
        <version>3.27.7</version>
      </dependency>
      <dependency>
        <!-- Tests only. -->
        <groupId>com.networknt</groupId>
        <artifactId>json-schema-validator</artifactId>
        <version>3.0.9</version>
      </dependency>
      <dependency>
        <!-- Tests only. -->
        <groupId>com.tngtech.archunit</groupId>
        <artifactId>archunit</artifactId>
        <version>1.5.1</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.jspecify</groupId>
      <artifactId>jspecify</artifactId>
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
      <groupId>com.tngtech.archunit</groupId>
      <artifactId>archunit</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-clean-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-resources-plugin</artifactId>
          <version>3.5.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <version>3.5.1</version>
          <configuration>
            <archive>
              <!-- Its files would have the modes of the builder's umask. -->
              <addMavenDescriptor>false</addMavenDescriptor>
              <manifest>
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-dependency-plugin</artifactId>
          <version>3.11.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-antrun-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-install-plugin</artifactId>
          <version>3.2.0</version>
        </plugin>
        <plugin>
          <!-- Runs the integration tests with the same settings as Surefire runs the unit tests. -->
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-failsafe-plugin</artifactId>
          <version>3.7.0</version>
          <configuration>
            <!-- The default is the module's jar, and some tests read their module's classes as files. -->
            <classesDirectory>${project.build.outputDirectory}</classesDirectory>
            <reportsDirectory>${project.build.directory}/surefire-reports</reportsDirectory>
            <trimStackTrace>false</trimStackTrace>
            <statelessTestsetInfoReporter>
              <disable>true</disable>
            </statelessTestsetInfoReporter>
            <redirectTestOutputToFile>true</redirectTestOutputToFile>
            <runOrder>${tests.order}</runOrder>
            <systemPropertiesFile>${tests.properties}</systemPropertiesFile>
            <systemPropertyVariables>
              <countersign.external>${countersign.external}</countersign.external>
            </systemPropertyVariables>
          </configuration>
          <executions>
            <execution>
              <goals>
                <goal>integration-test</goal>
                <goal>verify</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
        <plugin>
          <groupId>com.diffplug.spotless</groupId>
          <artifactId>spotless-maven-plugin</artifactId>
          <version>3.12.0</version>
          <configuration>
            <java>
              <googleJavaFormat>
                <version>2.0.0</version>
              </googleJavaFormat>
              <removeUnusedImports/>
            </java>
          </configuration>
        </plugin>
      </plugins>
    </pluginManagement>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-enforcer-plugin</artifactId>
        <version>3.8.0</version>
        <executions>
          <execution>
            <id>enforce</id>
            <phase>${optional.validate}</phase>
            <goals>
              <goal>enforce</goal>
            </goals>
            <configuration>
              <rules>
                <requireJavaVersion>
                  <version>[25,)</version>
                  <message>Countersign needs a JDK of release 25 or later: install one (Debian 13: apt-get install openjdk-25-jdk-headless) and point JAVA_HOME at it.</message>
                </requireJavaVersion>
                <requireMavenVersion>
                  <version>[3.10,)</version>
                  <message>Countersign is built with Maven 3.10 or later.</message>
                </requireMavenVersion>
                <dependencyConvergence/>
                <bannedDependencies>
                  <excludes>
                    <!-- Each Akka release is under the BSL for three years; 2.8.8 without a licence key ends the ActorSystem after 15 minutes. -->
                    <exclude>com.typesafe.akka:akka-actor_2.13:(,2.8.5),(2.8.5,)</exclude>
                    <exclude>com.typesafe.akka:akka-actor-typed_2.13:(,2.8.5),(2.8.5,)</exclude>
                    <exclude>com.typesafe.akka:akka-remote_2.13:(,2.8.5),(2.8.5,)</exclude>
                    <exclude>com.typesafe.akka:akka-cluster_2.13:(,2.8.5),(2.8.5,)</exclude>
                    <exclude>com.typesafe.akka:akka-stream_2.13:(,2.8.5),(2.8.5,)</exclude>
                    <exclude>com.typesafe.akka:*_3</exclude>
                    <exclude>org.lz4:lz4-java</exclude>
                    <exclude>org.projectlombok:lombok</exclude>
                  </excludes>
                </bannedDependencies>
              </rules>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-compiler-plugin</artifactId>
        <version>3.16.0</version>
        <configuration>
          <release>25</release>
          <parameters>true</parameters>
          <proc>none</proc>
          <!-- Else each kind of concatenation generates code as a node starts. -->
          <compilerArgument>-XDstringConcat=inline</compilerArgument>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <version>3.7.0</version>
        <configuration>
          <trimStackTrace>false</trimStackTrace>
          <!-- The console gets each module's count and, from FailureTraces, each failure. The rest is in target/surefire-reports. -->
          <statelessTestsetInfoReporter>
            <disable>true</disable>
          </statelessTestsetInfoReporter>
          <redirectTestOutputToFile>true</redirectTestOutputToFile>
          <runOrder>${tests.order}</runOrder>
          <systemPropertiesFile>${tests.properties}</systemPropertiesFile>
          <systemPropertyVariables>
            <countersign.external>${countersign.external}</countersign.external>
          </systemPropertyVariables>
        </configuration>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- A jar records its files' modes, so the builder's umask would change the software hash. -->
            <id>fixed-modes</id>
            <phase>prepare-package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <setpermissions mode="644" nonPosixMode="pass">
                  <fileset dir="${project.build.outputDirectory}" erroronmissingdir="false"/>
                </setpermissions>
                <setpermissions mode="755" nonPosixMode="pass">
                  <dirset dir="${project.build.outputDirectory}" erroronmissingdir="false"/>
                </setpermissions>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Adds the integration tests: the classes named *IT. Every build of the tests compiles them, because acceptance scripts run some. -->
      <id>integration</id>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- All unit and integration tests: also further seeds, fuzzing and the slowest tests of whole rings. -->
      <id>full</id>
      <properties>
        <excludedGroups></excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-failsafe-plugin</artifactId>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Error Prone, NullAway, javac's warnings and the format of the sources. They only check: the classes are the same without them. -->
      <id>lint</id>
      <properties>
        <errorprone.version>2.54.0</errorprone.version>
        <errorprone.options>-XepExcludedPaths:.*/generated-sources/.* -Xep:DoNotCallSuggester:OFF -Xep:MissingSummary:OFF -Xep:OperatorPrecedence:OFF -Xep:CanonicalDuration:OFF -XepOpt:NullAway:OnlyNullMarked=true</errorprone.options>
        <nullaway.version>0.14.4</nullaway.version>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-clean-plugin</artifactId>
            <executions>
              <execution>
                <!-- Without its list of sources Maven compiles a module again, so what an earlier build compiled is checked too. -->
                <id>compile-again</id>
                <phase>initialize</phase>
                <goals>
                  <goal>clean</goal>
                </goals>
                <configuration>
                  <excludeDefaultDirectories>true</excludeDefaultDirectories>
                  <filesets>
                    <fileset>
                      <directory>${project.build.directory}/maven-status</directory>
                      <includes>
                        <include>**/inputFiles.lst</include>
                      </includes>
                    </fileset>
                  </filesets>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <configuration>
              <compilerArgs>
                <arg>-Xlint:all,-processing,-serial</arg>
                <arg>-Werror</arg>
                <arg>-XDcompilePolicy=simple</arg>
                <arg>--should-stop=ifError=FLOW</arg>
                <arg>-Xplugin:ErrorProne ${errorprone.options} -Xep:NullAway:ERROR -XepOpt:NullAway:JSpecifyMode=true</arg>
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
                <!-- Error Prone checks the tests too. NullAway is for what is shipped. -->
                <id>default-testCompile</id>
                <configuration>
                  <compilerArgs combine.self="override">
                    <arg>-Xlint:all,-processing,-serial</arg>
                    <arg>-Werror</arg>
                    <arg>-XDcompilePolicy=simple</arg>
                    <arg>--should-stop=ifError=FLOW</arg>
                    <arg>-Xplugin:ErrorProne ${errorprone.options} -Xep:NullAway:OFF</arg>
                  </compilerArgs>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>com.diffplug.spotless</groupId>
            <artifactId>spotless-maven-plugin</artifactId>
            <executions>
              <execution>
                <goals>
                  <goal>check</goal>
                </goals>
                <phase>verify</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The build of deploy/bin/countersign: the same jars as from mvn verify, without the tests. -->
      <id>launcher</id>
      <properties>
        <optional.package>none</optional.package>
        <optional.validate>none</optional.validate>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testCompile</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-resources-plugin</artifactId>
            <executions>
              <execution>
                <id>default-testResources</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <executions>
              <execution>
                <id>default-test</id>
                <phase>none</phase>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Branch coverage. All modules write to one file, so a class also gets what the tests of other modules reach. -->
      <id>coverage</id>
      <properties>
        <surefire.includes>**/*Test.java,**/*IT.java</surefire.includes>
        <excludedGroups></excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <groupId>org.jacoco</groupId>
            <artifactId>jacoco-maven-plugin</artifactId>
            <version>0.8.16</version>
            <configuration>
              <destFile>${session.executionRootDirectory}/target/jacoco.exec</destFile>
              <dataFile>${session.executionRootDirectory}/target/jacoco.exec</dataFile>
            </configuration>
            <executions>
              <execution>
                <goals>
                  <goal>prepare-agent</goal>
                </goals>
                <configuration>
                  <includes>
                    <include>io.countersign.*</include>
                  </includes>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- Mutation testing of conditions: mvn -Ppit -pl deploy/admin -am package. Each module names groups of classes and their tests.
           PIT runs a group's tests once more for each of its classes, so a group takes only its own fast tests. -->
      <id>pit</id>
      <properties>
        <threads>2</threads>
        <excludedGroups></excludedGroups>
      </properties>
      <build>
        <plugins>
          <plugin>
            <artifactId>maven-surefire-plugin</artifactId>
            <configuration>
              <skip>true</skip>
            </configuration>
          </plugin>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <version>1.30.2</version>
            <dependencies>
              <dependency>
                <groupId>org.pitest</groupId>
                <artifactId>pitest-junit5-plugin</artifactId>
                <version>1.2.3</version>
              </dependency>
            </dependencies>
            <configuration>
              <!-- A negated condition fails nearly every test. A removed one is what a missing check looks like. -->
              <mutators>REMOVE_CONDITIONALS,CONDITIONALS_BOUNDARY</mutators>
              <!-- Each group turns PIT on, so a module without the requested group is left alone. -->
              <skip>true</skip>
              <timeoutConstant>8000</timeoutConstant>
              <jvmArgs>
                <jvmArg>-XX:+UseSerialGC</jvmArg>
              </jvmArgs>
              <outputFormats>HTML,CSV</outputFormats>
            </configuration>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
