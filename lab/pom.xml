<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0"
         xmlns:xsi="http://www.w3.org/2001/XMLSchema-instance"
         xsi:schemaLocation="http://maven.apache.org/POM/4.0.0 http://maven.apache.org/xsd/maven-4.0.0.xsd">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.weft</groupId>
    <artifactId>weft</artifactId>
    <version>0.8.0</version>
    <relativePath>../pom.xml</relativePath>
  </parent>

  <artifactId>weft-lab</artifactId>
  <name>Weft lab</name>
  <description>Clusters in network namespaces, the demo and the acceptance tests.</description>

  <properties>
    <forkCount>1</forkCount>
    <test.fixtures>../node/src/fixtures/java</test.fixtures>
  </properties>

  <dependencies>
    <dependency>
      <groupId>io.weft</groupId>
      <artifactId>weft-node</artifactId>
      <version>${project.version}</version>
    </dependency>
    <dependency>
      <groupId>io.weft</groupId>
      <artifactId>weft-runtimes</artifactId>
      <version>${project.version}</version>
      <scope>runtime</scope>
    </dependency>
    <dependency>
      <groupId>com.networknt</groupId>
      <artifactId>json-schema-validator</artifactId>
      <scope>test</scope>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <!-- The users of each shared cluster run together, in JVMs of their own. Kept idle through the
           other classes, the clusters would cost more CPU time than sharing them saves. -->
      <plugin>
        <groupId>org.apache.maven.plugins</groupId>
        <artifactId>maven-surefire-plugin</artifactId>
        <executions>
          <execution>
            <id>default-test</id>
            <configuration>
              <excludedGroups>!shared-lab,${excludedGroups}</excludedGroups>
              <!-- One lab suffices: the simulator's tests use the other CPU meanwhile. -->
              <forkCount>1</forkCount>
            </configuration>
          </execution>
          <execution>
            <id>shared-hosts</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludedGroups>!shared-hosts,${excludedGroups}</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>shared-docker-pair</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludedGroups>!shared-docker-pair,${excludedGroups}</excludedGroups>
            </configuration>
          </execution>
          <execution>
            <id>unshared</id>
            <goals>
              <goal>test</goal>
            </goals>
            <configuration>
              <excludedGroups>shared-lab,shared-hosts,shared-docker-pair,${excludedGroups}</excludedGroups>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
