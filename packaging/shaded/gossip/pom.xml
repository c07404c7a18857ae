<?xml version="1.0" encoding="UTF-8"?>
<project xmlns="http://maven.apache.org/POM/4.0.0">
  <modelVersion>4.0.0</modelVersion>
  <parent>
    <groupId>io.weft</groupId>
    <artifactId>weft-shaded</artifactId>
    <version>0.5.0</version>
  </parent>
  <artifactId>weft-gossip-shaded</artifactId>
  <name>Weft gossip, shaded</name>
  <description>The membership library with private copies of its dependencies.</description>

  <properties>
    <module.name>io.weft.gossip</module.name>
    <!-- The sources are here only for the source and Javadoc jars. -->
    <maven.main.skip>true</maven.main.skip>
    <maven.javadoc.skip>false</maven.javadoc.skip>
  </properties>

  <dependencies>
    <!-- Optional, because other modules of this build do not see the dependency-reduced POM. -->
    <dependency>
      <groupId>io.weft</groupId>
      <artifactId>weft-gossip</artifactId>
      <version>${project.version}</version>
      <optional>true</optional>
    </dependency>
    <dependency>
      <groupId>org.slf4j</groupId>
      <artifactId>slf4j-jdk14</artifactId>
      <version>${slf4j.version}</version>
      <optional>true</optional>
    </dependency>
  </dependencies>

  <build>
    <plugins>
      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>build-helper-maven-plugin</artifactId>
        <executions>
          <execution>
            <goals>
              <goal>add-source</goal>
            </goals>
            <configuration>
              <sources>
                <source>${maven.multiModuleProjectDirectory}/gossip/src/main/java</source>
                <source>${maven.multiModuleProjectDirectory}/security/src/main/java</source>
              </sources>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <!-- Minimizing keeps what this module's own classes reach, so unpack the roots: Weft, and what is loaded by name. -->
      <plugin>
        <artifactId>maven-dependency-plugin</artifactId>
        <executions>
          <execution>
            <phase>prepare-package</phase>
            <goals>
              <goal>unpack-dependencies</goal>
            </goals>
            <configuration>
              <includeArtifactIds>weft-gossip,weft-security,bcprov-jdk18on,slf4j-jdk14</includeArtifactIds>
              <outputDirectory>${project.build.outputDirectory}</outputDirectory>
              <includes>
                io/weft/**,
                org/slf4j/jul/*,
                **/jcajce/provider/asymmetric/EC.class,
                **/jcajce/provider/asymmetric/ec/*,
                **/jcajce/provider/asymmetric/EdEC.class,
                **/jcajce/provider/asymmetric/edec/*,
                **/jcajce/provider/asymmetric/MLKEM.class,
                **/jcajce/provider/asymmetric/mlkem/*,
                **/jcajce/provider/asymmetric/X509.class,
                **/jcajce/provider/asymmetric/x509/*,
                **/jcajce/provider/digest/SHA256.class,
                **/jcajce/provider/digest/SHA384.class,
                **/jcajce/provider/digest/SHA512.class,
                **/jcajce/provider/drbg/*,
                **/jcajce/provider/symmetric/AES.class,
                **/jcajce/provider/symmetric/ChaCha.class
              </includes>
              <!-- Only the agent's audit log needs Jackson. -->
              <excludes>META-INF/**,io/weft/security/audit/**</excludes>
            </configuration>
          </execution>
        </executions>
      </plugin>
      <plugin>
        <artifactId>maven-shade-plugin</artifactId>
        <configuration>
          <minimizeJar>true</minimizeJar>
          <relocations combine.children="append">
            <relocation>
              <pattern>io.netty</pattern>
              <shadedPattern>io.weft.shaded.io.netty</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.bouncycastle</pattern>
              <shadedPattern>io.weft.shaded.org.bouncycastle</shadedPattern>
            </relocation>
            <relocation>
              <pattern>org.slf4j</pattern>
              <shadedPattern>io.weft.shaded.org.slf4j</shadedPattern>
            </relocation>
          </relocations>
          <filters combine.children="append">
            <filter>
              <artifact>com.google.protobuf:*</artifact>
              <!-- The simulator needs more of it than gossip does. -->
              <includes>
                <include>com/**</include>
              </includes>
            </filter>
            <filter>
              <artifact>com.fasterxml.jackson.core:*</artifact>
              <excludes>
                <exclude>**</exclude>
              </excludes>
            </filter>
            <filter>
              <artifact>*:*</artifact>
              <excludes>
                <exclude>META-INF/services/java.security.Provider</exclude>
                <exclude>META-INF/services/reactor.*</exclude>
                <exclude>META-INF/io.netty.versions.properties</exclude>
                <exclude>org/bouncycastle/**/*.properties</exclude>
              </excludes>
            </filter>
          </filters>
        </configuration>
      </plugin>
    </plugins>
  </build>
</project>
