<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves japicmp and its dependencies for the api stage of .ci/run. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.weft</groupId>
    <artifactId>weft</artifactId>
    <version>0.8.0</version>
  </parent>
  <artifactId>weft-japicmp</artifactId>
  <packaging>pom</packaging>

  <dependencies>
    <dependency>
      <groupId>com.github.siom79.japicmp</groupId>
      <artifactId>japicmp</artifactId>
      <version>1.1.0</version>
    </dependency>
  </dependencies>
</project>
