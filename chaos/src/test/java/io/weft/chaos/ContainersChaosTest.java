package io.weft.chaos;

import static org.assertj.core.api.Assertions.assertThat;

import com.github.dockerjava.api.DockerClient;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.containers.LiveContainers;
import io.weft.chaos.image.Checkout;
import io.weft.chaos.nemesis.Insistence;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.testcontainers.DockerClientFactory;

/** The rounds of {@link LabChaosTest} in containers: the other backend holds what it promises. */
@Tag("chaos")
@Tag("smoke")
@Tag("docker")
final class ContainersChaosTest {
  private static final int HOSTS = 3;
  private static final String NAME =
      "boxes-" + Integer.toString(ThreadLocalRandom.current().nextInt(1 << 24), 36);

  private static LiveCluster cluster;

  @BeforeAll
  static void build() {
    Needs.docker();
    if (!Checkout.ofThisProgram().built()) {
      Needs.missing("docker", "the launcher has not built: run ./weft version once");
    }
    cluster = LiveContainers.up(NAME, HOSTS);
  }

  @AfterAll
  static void remove() throws IOException {
    if (cluster != null) {
      Path folder = cluster.data("h1").resolve("../..").normalize();
      cluster.close();
      assertThat(folder).doesNotExist();
      assertThat(left(NAME)).isEmpty();
    }
  }

  /** The containers and networks of a run. */
  private static List<String> left(String run) {
    DockerClient docker = DockerClientFactory.instance().client();
    List<String> left = new ArrayList<>();
    docker
        .listContainersCmd()
        .withShowAll(true)
        .withLabelFilter(Map.of("io.weft.chaos", run))
        .exec()
        .forEach(container -> left.add(container.getId()));
    docker.listNetworksCmd().exec().stream()
        .filter(network -> run.equals(network.getLabels().get("io.weft.chaos")))
        .forEach(network -> left.add(network.getName()));
    return left;
  }

  @ParameterizedTest
  @CsvSource({
    "names, partition+loss, 1",
    "addresses, kill+bitrot, 1",
    "names, 'replace,wipe', 1",
    "traffic, renumber, 1",
    "traffic, 'sabotage,pause', 1"
  })
  void whatClientsAreToldHoldsThroughFaults(String workload, String nemesis, int rounds)
      throws IOException {
    Rounds.hold(cluster, "containers", NAME, workload, nemesis, rounds);
  }

  @Test
  void aRunThatIsKilledLeavesNothing(@TempDir Path directory) throws IOException {
    List<Path> before = folders();
    Process run =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "--enable-native-access=ALL-UNNAMED",
                "-cp",
                System.getProperty("java.class.path"),
                WeftMain.class.getName(),
                "chaos",
                "run",
                "--backend",
                "containers")
            .directory(directory.toFile())
            .redirectErrorStream(true)
            .redirectOutput(directory.resolve("log").toFile())
            .start();
    try {
      String name = "chaos-" + Long.toString(run.pid(), Character.MAX_RADIX);
      Insistence.until("a container runs", () -> left(name).size() > 1 || !run.isAlive());
      assertThat(run.isAlive()).as(Files.readString(directory.resolve("log"))).isTrue();

      run.destroyForcibly();

      Insistence.until("all is gone", () -> left(name).isEmpty() && folders().equals(before));
    } finally {
      run.destroyForcibly();
    }
  }

  private static List<Path> folders() {
    try (Stream<Path> files = Files.list(Path.of(System.getProperty("java.io.tmpdir")))) {
      return files
          .filter(file -> file.getFileName().toString().startsWith("weft-chaos-"))
          .sorted()
          .toList();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
