<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.countersign</groupId>
    <artifactId>countersign</artifactId>
    <version>0.9.0-SNAPSHOT</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>deploy-cli</artifactId>
  <name>Countersign: cli</name>
  <description>The countersign command</description>

  <properties>
    <!-- Nothing is built beside this module: its tests have both cores. -->
    <forkCount>2</forkCount>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-admin</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-acme</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>info.picocli</groupId>
      <artifactId>picocli</artifactId>
    </dependency>
    <dependency>
      <groupId>com.typesafe.akka</groupId>
      <artifactId>akka-actor-testkit-typed_2.13</artifactId>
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
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <!-- The commit that the version option prints. Empty if the sources are not a git checkout. -->
            <id>commit</id>
            <phase>generate-resources</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <target>
                <exec executable="git" outputproperty="git.commit" errorproperty="git.error" failifexecutionfails="false">
                  <arg value="--git-dir=${project.basedir}/../../.git"/>
                  <arg line="rev-parse --short=12 HEAD"/>
                </exec>
                <property name="git.commit" value=""/>
                <echo file="${project.build.directory}/commit/io/countersign/deploy/cli/build.properties" message="commit=${git.commit}"/>
                <!-- Only if it differs: a newer file means a new jar, and then the modules after this one are compiled again. -->
                <copy todir="${project.build.outputDirectory}" overwrite="true">
                  <fileset dir="${project.build.directory}/commit">
                    <different targetdir="${project.build.outputDirectory}"/>
                  </fileset>
                </copy>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
