<?xml version="1.0" encoding="UTF-8"?>
<!-- Resolves ScaleCube's class path for bench/cluster/requests. Not part of the build. -->
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <groupId>io.weft</groupId>
  <artifactId>weft-bench-requests</artifactId>
  <version>0</version>
  <packaging>pom</packaging>
  <dependencies>
    <dependency>
      <groupId>io.scalecube</groupId>
      <artifactId>scalecube-transport-netty</artifactId>
      <version>2.7.10</version>
    </dependency>
  </dependencies>
</project>
