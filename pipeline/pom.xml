<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.tidemark</groupId>
    <artifactId>tidemark</artifactId>
    <version>2.0.0</version>
  </parent>
  <artifactId>pipeline-modules</artifactId>
  <packaging>pom</packaging>
  <name>Tidemark: the pipeline</name>

  <!-- docs/ARCHITECTURE.md has a diagram. -->
  <modules>
    <module>base</module>
    <module>postgres</module>
    <module>repository</module>
    <module>keys</module>
    <module>runtime</module>
    <module>archive</module>
    <module>search</module>
    <module>maintenance</module>
    <module>backup</module>
    <module>restore</module>
    <module>server</module>
    <module>instant</module>
    <module>check</module>
    <module>rescue</module>
    <module>tools</module>
    <module>demo</module>
    <module>setup</module>
    <module>daemon</module>
    <module>plugin</module>
    <module>app</module>
  </modules>

  <!-- Every module uses these. -->
  <dependencies>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-core</artifactId>
    </dependency>
    <dependency>
      <groupId>io.netty</groupId>
      <artifactId>netty-buffer</artifactId>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>kmip</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>crypto</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.tidemark</groupId>
      <artifactId>sinks</artifactId>
      <type>test-jar</type>
    </dependency>
    <dependency>
      <groupId>io.projectreactor</groupId>
      <artifactId>reactor-test</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>io.projectreactor.tools</groupId>
      <artifactId>blockhound-junit-platform</artifactId>
      <scope>test</scope>
    </dependency>
    <dependency>
      <groupId>org.junit.platform</groupId>
      <artifactId>junit-platform-launcher</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <pluginManagement>
      <plugins>
        <plugin>
          <groupId>org.apache.maven.plugins</groupId>
          <artifactId>maven-jar-plugin</artifactId>
          <configuration>
            <archive>
              <manifest>
                <!-- config.ProductVersion reads the version from the manifest. -->
                <addDefaultImplementationEntries>true</addDefaultImplementationEntries>
              </manifest>
            </archive>
          </configuration>
          <executions>
            <!-- The tests of the modules above use the fixtures of those below. -->
            <execution>
              <id>test-jar</id>
              <goals>
                <goal>test-jar</goal>
              </goals>
            </execution>
          </executions>
        </plugin>
      </plugins>
    </pluginManagement>
  </build>
</project>
