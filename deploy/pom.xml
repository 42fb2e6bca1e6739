<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.countersign</groupId>
    <artifactId>countersign</artifactId>
    <version>0.9.0-SNAPSHOT</version>
  </parent>
  <artifactId>deploy</artifactId>
  <name>Countersign: deploy</name>
  <description>The main class, the packages, and the tests that span modules</description>

  <properties>
    <!-- Nothing is built beside this module: its tests have both cores. -->
    <forkCount>2</forkCount>
    <!-- The longest tests are in manual and ring. -->
    <tests.order>reversealphabetical</tests.order>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-cli</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-lab</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor-testkit-typed_2.13</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>protocol</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-node</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-admin</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-acme</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-client</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- A node's class path goes to lib, and what only commands need to tools. Ant copies them because the first build has to download it anyway. -->
            <id>libraries</id>
            <phase>package</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <restrict id="jars">
                  <path refid="maven.runtime.classpath"/>
                  <name name="*.jar"/>
                </restrict>
                <restrict id="tools">
                  <resources refid="jars"/>
                  <name regex="(^|/)(deploy-(cli|admin|acme|lab)|picocli|jsign|poi|log4j|xz|aircompressor|commons-(compress|io|codec|lang3))-[^/]*$"/>
                </restrict>
                <difference id="lib">
                  <resources refid="jars"/>
                  <resources refid="tools"/>
                </difference>
                <!-- Jars that an earlier build left would be loaded and hashed too. -->
                <macrodef name="fill">
                  <attribute name="folder"/>
                  <sequential>
                    <copy todir="${project.build.directory}/@{folder}" flatten="true">
                      <resources refid="@{folder}"/>
                    </copy>
                    <pathconvert property="@{folder}.names" refid="@{folder}" pathsep=",">
                      <flattenmapper/>
                    </pathconvert>
                    <delete>
                      <fileset dir="${project.build.directory}/@{folder}" excludes="${@{folder}.names}"/>
                    </delete>
                  </sequential>
                </macrodef>
                <fill folder="lib"/>
                <fill folder="tools"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <!-- The class path of the acceptance scripts' test programs. -->
            <id>test-classpath</id>
            <phase>${optional.package}</phase>
            <goals>
              <goal>build-classpath</goal>
            </goals>
            <configuration>
              <includeScope>test</includeScope>
              <outputFile>${project.build.directory}/test.classpath</outputFile>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>

  <profiles>
    <profile>
      <!-- Jazzer for deploy/acceptance/chaos-4-fuzz.sh with JAZZER=1: mvn -Pfuzz -DskipTests package. -->
      <id>fuzz</id>
      <dependencies>
        <dependency>
          <groupId>com.code-intelligence</groupId>
          <artifactId>jazzer</artifactId>
          <version>0.30.0</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>jazzer-classpath</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <includeGroupIds>com.code-intelligence</includeGroupIds>
                  <outputFile>${project.build.directory}/jazzer.classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- JMH for the steps of the arithmetic: mvn -Pjmh -DskipTests package, then deploy/acceptance/speed-1-primitives.sh with JMH=1. -->
      <id>jmh</id>
      <dependencies>
        <dependency>
          <groupId>org.openjdk.jmh</groupId>
          <artifactId>jmh-core</artifactId>
          <version>1.37</version>
          <scope>test</scope>
        </dependency>
      </dependencies>
      <build>
        <plugins>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-compiler-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh</id>
                <phase>test-compile</phase>
                <goals>
                  <goal>testCompile</goal>
                </goals>
                <configuration>
                  <compileSourceRoots>
                    <compileSourceRoot>${project.basedir}/src/jmh/java</compileSourceRoot>
                  </compileSourceRoots>
                  <useIncrementalCompilation>false</useIncrementalCompilation>
                  <compilerArgs combine.self="override"/>
                  <annotationProcessorPaths combine.self="override">
                    <path>
                      <groupId>org.openjdk.jmh</groupId>
                      <artifactId>jmh-generator-annprocess</artifactId>
                      <version>1.37</version>
                    </path>
                  </annotationProcessorPaths>
                  <proc>full</proc>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-dependency-plugin</artifactId>
            <executions>
              <execution>
                <id>jmh-classpath</id>
                <phase>package</phase>
                <goals>
                  <goal>build-classpath</goal>
                </goals>
                <configuration>
                  <includeGroupIds>org.openjdk.jmh,net.sf.jopt-simple,org.apache.commons</includeGroupIds>
                  <outputFile>${project.build.directory}/jmh.classpath</outputFile>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
    <profile>
      <!-- The tarball and the Debian package: mvn -Pdist -DskipTests package. -->
      <id>dist</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.codehaus.mojo</groupId>
            <artifactId>license-maven-plugin</artifactId>
            <version>2.11.1</version>
            <executions>
              <execution>
                <id>notices</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>add-third-party</goal>
                </goals>
                <configuration>
                  <outputDirectory>${project.build.directory}/dist</outputDirectory>
                  <fileTemplate>${project.basedir}/src/dist/doc/third-party.ftl</fileTemplate>
                  <includedScopes>compile,runtime</includedScopes>
                  <excludedGroups>io.countersign</excludedGroups>
                  <failOnMissing>true</failOnMissing>
                  <force>true</force>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-antrun-plugin</artifactId>
            <executions>
              <execution>
                <id>documents</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <!-- A package has the manual in docs/, so the README's links lead there. -->
                    <copy file="../README.md" todir="${project.build.directory}/dist" overwrite="true" encoding="UTF-8">
                      <filterchain>
                        <replacestring from="deploy/docs" to="docs"/>
                      </filterchain>
                    </copy>
                    <!-- A package has no sources, so the links to them become plain names. -->
                    <copy file="docs/develop/auditing.md" todir="${project.build.directory}/dist" overwrite="true" encoding="UTF-8">
                      <filterchain>
                        <linecontainsregexp negate="true" regexp="^\[`[\w.]+`\]: "/>
                        <replaceregex pattern="\[(`[\w.]+`)\](?!\()" replace="\1" flags="g"/>
                      </filterchain>
                    </copy>
                    <gzip src="src/dist/doc/changelog" destfile="${project.build.directory}/dist/changelog.gz"/>
                    <!-- An offline build writes no bill of materials, and must not ship that of an earlier build. -->
                    <delete file="${project.build.directory}/dist/countersign.cdx.json"/>
                    <!-- The command writes its own manual pages and shell completion. -->
                    <delete dir="${project.build.directory}/dist/man1"/>
                    <java classname="io.countersign.deploy.Main" classpathref="maven.runtime.classpath" fork="true" failonerror="true">
                      <arg value="man-pages"/>
                      <arg file="${project.build.directory}/dist/man1"/>
                    </java>
                    <apply executable="gzip" parallel="true" failonerror="true">
                      <arg value="-9n"/>
                      <fileset dir="${project.build.directory}/dist/man1"/>
                    </apply>
                    <java classname="io.countersign.deploy.Main" classpathref="maven.runtime.classpath" fork="true" failonerror="true"
                          output="${project.build.directory}/dist/completion.bash" logError="true">
                      <arg line="completion bash"/>
                    </java>
                  </target>
                </configuration>
              </execution>
              <execution>
                <!-- Jars of Akka and Ratis contain libraries under other package names, and their POMs do not say so. -->
                <id>shaded-libraries</id>
                <phase>package</phase>
                <goals>
                  <goal>run</goal>
                </goals>
                <configuration>
                  <target>
                    <fileset id="bom" dir="${project.build.directory}/dist" includes="countersign.cdx.json"/>
                    <macrodef name="shaded">
                      <attribute name="into"/>
                      <attribute name="group"/>
                      <attribute name="name"/>
                      <attribute name="version"/>
                      <attribute name="licence" default="Apache-2.0"/>
                      <attribute name="purl" default="pkg:maven/@{group}/@{name}@@@{version}?type=jar"/>
                      <sequential>
                        <replaceregexp flags="m" encoding="UTF-8" match='^  "components" : \['>
                          <substitution expression='\0 {"type": "library", "bom-ref": "@{purl}", "purl": "@{purl}",
                            "group": "@{group}", "name": "@{name}", "version": "@{version}", "scope": "required",
                            "description": "Shaded into @{into}", "licenses": [{"license": {"id": "@{licence}"}}]},'/>
                          <fileset refid="bom"/>
                        </replaceregexp>
                        <replaceregexp encoding="UTF-8" match='"ref" : "[^"]*/@{into}[^"]*",\s*"dependsOn" : \['>
                          <substitution expression='\0 "@{purl}",'/>
                          <fileset refid="bom"/>
                        </replaceregexp>
                      </sequential>
                    </macrodef>
                    <shaded into="akka-protobuf-v3" group="com.google.protobuf" name="protobuf-java" version="3.16.1" licence="BSD-3-Clause"/>
                    <shaded into="ratis-thirdparty-misc" group="com.google.protobuf" name="protobuf-java" version="3.25.9" licence="BSD-3-Clause"/>
                    <shaded into="ratis-thirdparty-misc" group="com.google.guava" name="guava" version="33.6.0-jre"/>
                    <shaded into="ratis-thirdparty-misc" group="io.dropwizard.metrics" name="metrics-core" version="4.2.39"/>
                    <replaceregexp flags="g" encoding="UTF-8" match='",\s*\]' replace='" ]'>
                      <fileset refid="bom"/>
                    </replaceregexp>
                  </target>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.cyclonedx</groupId>
            <artifactId>cyclonedx-maven-plugin</artifactId>
            <version>2.9.3</version>
            <executions>
              <execution>
                <id>bill-of-materials</id>
                <phase>prepare-package</phase>
                <goals>
                  <goal>makeBom</goal>
                </goals>
                <configuration>
                  <projectType>application</projectType>
                  <includeProvidedScope>false</includeProvidedScope>
                  <includeSystemScope>false</includeSystemScope>
                  <outputDirectory>${project.build.directory}/dist</outputDirectory>
                  <outputName>countersign.cdx</outputName>
                  <outputFormat>json</outputFormat>
                  <skipAttach>true</skipAttach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.apache.maven.plugins</groupId>
            <artifactId>maven-assembly-plugin</artifactId>
            <version>3.8.0</version>
            <executions>
              <execution>
                <id>tarball</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>
                    <descriptor>src/dist/assembly.xml</descriptor>
                  </descriptors>
                  <finalName>countersign-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                  <tarLongFileMode>posix</tarLongFileMode>
                </configuration>
              </execution>
              <execution>
                <id>client</id>
                <phase>package</phase>
                <goals>
                  <goal>single</goal>
                </goals>
                <configuration>
                  <descriptors>
                    <descriptor>src/dist/client/assembly.xml</descriptor>
                  </descriptors>
                  <finalName>countersign-client-${project.version}</finalName>
                  <appendAssemblyId>false</appendAssemblyId>
                  <attach>false</attach>
                </configuration>
              </execution>
            </executions>
          </plugin>
          <plugin>
            <groupId>org.vafer</groupId>
            <artifactId>jdeb</artifactId>
            <version>1.15</version>
            <executions>
              <execution>
                <id>deb</id>
                <phase>package</phase>
                <goals>
                  <goal>jdeb</goal>
                </goals>
                <configuration>
                  <deb>${project.build.directory}/countersign.deb</deb>
                  <controlDir>${project.basedir}/src/dist/deb</controlDir>
                  <attach>false</attach>
                  <dataSet>
                    <data>
                      <type>archive</type>
                      <src>${project.build.directory}/countersign-${project.version}.tar.gz</src>
                      <mapper>
                        <type>perm</type>
                        <strip>1</strip>
                        <prefix>/usr/lib/countersign</prefix>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/systemd/countersign@.service</src>
                      <dst>/lib/systemd/system/countersign@.service</dst>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/systemd/countersign-serve@.service</src>
                      <dst>/lib/systemd/system/countersign-serve@.service</dst>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/needrestart/countersign.conf</src>
                      <dst>/etc/needrestart/conf.d/countersign.conf</dst>
                      <conffile>true</conffile>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.basedir}/src/dist/systemd/generator.sh</src>
                      <dst>/lib/systemd/system-generators/countersign</dst>
                      <mapper>
                        <type>perm</type>
                        <filemode>755</filemode>
                      </mapper>
                    </data>
                    <data>
                      <type>files</type>
                      <paths>
                        <path>${project.basedir}/src/dist/doc/copyright</path>
                        <path>${project.build.directory}/dist/changelog.gz</path>
                      </paths>
                      <dst>/usr/share/doc/countersign</dst>
                    </data>
                    <data>
                      <type>directory</type>
                      <src>${project.build.directory}/dist/man1</src>
                      <mapper>
                        <type>perm</type>
                        <prefix>/usr/share/man/man1</prefix>
                      </mapper>
                    </data>
                    <data>
                      <type>file</type>
                      <src>${project.build.directory}/dist/completion.bash</src>
                      <dst>/usr/share/bash-completion/completions/countersign</dst>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/countersign</linkName>
                      <linkTarget>../lib/countersign/bin/countersign</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/countersign-gpg</linkName>
                      <linkTarget>../lib/countersign/bin/countersign-gpg</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/bin/countersign-store</linkName>
                      <linkTarget>../lib/countersign/bin/countersign-store</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>link</type>
                      <linkName>/usr/share/man/man1/countersign-gpg.1.gz</linkName>
                      <linkTarget>countersign-key-openpgp-gpg.1.gz</linkTarget>
                      <symlink>true</symlink>
                    </data>
                    <data>
                      <type>template</type>
                      <paths>
                        <path>/var/lib/countersign</path>
                      </paths>
                    </data>
                  </dataSet>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
