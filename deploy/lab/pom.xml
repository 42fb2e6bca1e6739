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
  <artifactId>deploy-lab</artifactId>
  <name>Countersign: lab</name>
  <description>The simulator, fault-injection drills and benchmarks. Never on the class path of a node</description>

  <properties>
    <!-- Nothing is built beside this module: its tests have both cores. -->
    <forkCount>2</forkCount>
    <!-- Simulated nodes are broken on purpose, and say so all the time. -->
    <tests.module>-Dcountersign.log=OFF</tests.module>
  </properties>
  <dependencies>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-cli</artifactId>
      <version>${project.version}</version>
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
  </dependencies>
</project>
