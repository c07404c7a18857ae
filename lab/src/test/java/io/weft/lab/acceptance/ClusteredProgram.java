package io.weft.lab.acceptance;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A program from {@code testing/clusters}, whose Compose service {@code NAME<n>} runs on host n.
 */
final class ClusteredProgram implements AutoCloseable {
  private static final Path FILES = Path.of("../testing/clusters").toAbsolutePath();

  /**
   * Busybox, with the links by which programs find their libraries in a mounted /usr, and their
   * users.
   */
  private static final String IMPORT_IMAGE =
      """
      mkdir -p /run/programs; cd /run/programs
      tar -xf /run/busybox.tar ./bin ./etc ./tmp
      ln -sf usr/lib usr/lib64 .
      printf '%s\\n' root:x:0:0::/:/bin/sh postgres:x:999:999::/tmp:/bin/sh >etc/passwd
      tar -c . | docker import - programs
      """;

  private final List<Host> hosts;
  private final String name;
  private final Path directory;

  ClusteredProgram(String name, List<Host> hosts) {
    this.hosts = hosts;
    this.name = name;
    directory = require(name);
  }

  /** Returns where a program is unpacked, or skips the test. */
  static Path require(String name) {
    Path directory = Path.of(System.getenv().getOrDefault("CLUSTER_PROGRAMS", ""), name);
    new Prerequisite("docker")
        .require(
            Files.exists(directory.resolve("complete")),
            "run testing/clusters/fetch DIR " + name + " and set CLUSTER_PROGRAMS=DIR");
    return directory;
  }

  /** Gives the host's engine the image {@code programs}. */
  static void importImage(Host host) {
    host.sh(IMPORT_IMAGE);
  }

  /**
   * Starts the engines and agents with an upstream resolver. Without one, the lookup of an absent
   * member hangs, as it does on a bridge, and Redis Sentinel stalls instead of failing over.
   */
  static void startHosts(DockerHosts lab, List<Host> hosts) throws Exception {
    Internet internet = new Internet(lab);
    for (Host host : hosts) {
      internet.connect(host);
      host.startDocker();
      importImage(host);
    }
    lab.startCluster();
  }

  /** Where the program is unpacked. */
  Path directory() {
    return directory;
  }

  /** The host's number, which is also its member's. */
  int number(Host host) {
    return hosts.indexOf(host) + 1;
  }

  void startMember(Host host) {
    compose(host, "up -d " + name + number(host));
  }

  void compose(Host host, String arguments) {
    host.sh(
        environment(host)
            + "docker compose -f %s/compose.yaml -f weft.yaml %s".formatted(name, arguments));
  }

  /** Starts the container {@code client} in the network namespace of the host's member. */
  void startClient(Host host) {
    host.sh(environment(host) + "MEMBER=" + member(host) + " docker compose -f client.yaml up -d");
  }

  /** The members' Weft addresses, each with this port. */
  List<String> addresses(int port) {
    return hosts.stream().map(host -> address(host) + ":" + port).toList();
  }

  String address(Host host) {
    return DockerChecks.address(host, member(host));
  }

  /** Runs curl in the host's member. */
  String curl(Host host, String arguments) {
    return host.sh("docker exec " + member(host) + " curl -sSf -m 20 " + arguments);
  }

  String log(Host host) {
    return host.sh("docker logs " + member(host) + " 2>&1");
  }

  @Override
  public void close() {
    hosts.forEach(ClusteredProgram::removeContainers);
  }

  /** Removes all containers. Their logs go to the hosts' log directory. */
  static void removeContainers(Host host) {
    host.sh(
        """
        for name in $(docker ps -a --format '{{.Names}}'); do
          docker logs $name &>>"$HOSTS_LOGS/$name.log"
          docker rm -f $name
        done
        """);
  }

  private String member(Host host) {
    return "$(docker ps -aqf label=com.docker.compose.service=" + name + number(host) + ")";
  }

  private String environment(Host host) {
    return "cd '%s'; export JDK='%s' PROGRAM=%s NODE=%d; "
        .formatted(FILES, System.getProperty("java.home"), name, number(host));
  }
}
