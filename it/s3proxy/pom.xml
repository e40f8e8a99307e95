<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0" xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.tidemark</groupId>
    <artifactId>tidemark</artifactId>
    <version>2.0.0</version>
    <relativePath>../../pom.xml</relativePath>
  </parent>
  <artifactId>it-s3proxy</artifactId>
  <packaging>pom</packaging>
  <name>Tidemark: S3Proxy, a program that the scenarios start</name>
  <description>Puts S3Proxy's jars beside each other; nothing of ours is compiled or run with them on a class path.</description>

  <properties>
    <!-- The build's rules are for Tidemark's own dependencies. This is a separate program in its own process. -->
    <enforcer.skip>true</enforcer.skip>
    <spotless.check.skip>true</spotless.check.skip>
    <forbiddenapis.skip>true</forbiddenapis.skip>
  </properties>

  <dependencyManagement>
    <dependencies>
      <!-- databind needs a newer version than the one that S3Proxy chooses (NoClassDefFoundError JsonSerializeAs) -->
      <dependency>
        <groupId>com.fasterxml.jackson.core</groupId>
        <artifactId>jackson-annotations</artifactId>
        <version>${s3proxy.jackson-annotations.version}</version>
      </dependency>
    </dependencies>
  </dependencyManagement>

  <dependencies>
    <dependency>
      <groupId>org.gaul</groupId>
      <artifactId>s3proxy</artifactId>
      <version>${s3proxy.version}</version>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <id>jars</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>copy-dependencies</goal>
            </goals>
            <configuration>
              <outputDirectory>${project.build.directory}/lib</outputDirectory>
              <includeScope>runtime</includeScope>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
