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
  <artifactId>deploy-sheets</artifactId>
  <name>Countersign: sheets</name>
  <description>What approvers read before they decide, as text and data for any front end</description>

  <dependencies>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>coordinator</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>deploy-client</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.countersign</groupId>
      <artifactId>protocol</artifactId>
      <version>${project.version}</version>
      <type>test-jar</type>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <profiles>
    <profile>
      <id>pit</id>
      <build>
        <plugins>
          <plugin>
            <groupId>org.pitest</groupId>
            <artifactId>pitest-maven</artifactId>
            <executions>
              <execution>
                <id>copies</id>
                <phase>package</phase>
                <goals>
                  <goal>mutationCoverage</goal>
                </goals>
                <configuration>
                  <skip>false</skip>
                  <reportsDirectory>${project.build.directory}/pit-reports/copies</reportsDirectory>
                  <targetClasses>
                    <param>io.countersign.sheets.internal.documents.CopyComparison</param>
                  </targetClasses>
                  <targetTests>
                    <param>io.countersign.sheets.internal.documents.Copy*Test</param>
                    <param>io.countersign.sheets.internal.documents.Copy*IT</param>
                  </targetTests>
                </configuration>
              </execution>
            </executions>
          </plugin>
        </plugins>
      </build>
    </profile>
  </profiles>
</project>
