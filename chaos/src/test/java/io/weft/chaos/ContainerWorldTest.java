package io.weft.chaos;

import static java.util.Objects.requireNonNull;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.github.dockerjava.api.DockerClient;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ContainerCluster;
import io.weft.chaos.image.AgentImage;
import io.weft.chaos.image.ImageException;
import io.weft.chaos.nemesis.Partitioner;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.testcontainers.DockerClientFactory;

/** The ground that chaos stands on: the image, the containers, and a cut that really cuts. */
@Tag("chaos")
@Tag("docker")
@Tag("slow")
class ContainerWorldTest {
  @TempDir static Path dir;

  @BeforeAll
  static void needsDocker() {
    Needs.docker();
  }

  @Test
  void an_image_made_here_runs_weft() {
    AgentImage builder = builder();

    String image = builder.ensure();

    try (ContainerCluster cluster = ContainerCluster.start(image, 1)) {
      assertThat(cluster.exec("h1", "weft", "version").outputOrThrow("weft version"))
          .startsWith("weft ");
    }
  }

  @Test
  void a_base_that_is_named_is_built_on_and_one_that_cannot_be_had_is_refused() {
    String base = builder().ensure();

    List<String> baseLayers = layers(base);
    String image = builder().build(base);

    assertThat(layers(image)).containsAll(baseLayers).hasSizeGreaterThan(baseLayers.size());
    assertThatThrownBy(() -> builder().build("127.0.0.1:9/jre:25"))
        .isInstanceOf(ImageException.class)
        .hasMessageContainingAll("127.0.0.1:9/jre:25 is not available", "WEFT_CHAOS_BASE");
  }

  @Test
  void a_partition_holds_between_the_groups_only_and_is_lifted() {
    String image = builder().ensure();
    try (ContainerCluster cluster = ContainerCluster.start(image, 3);
        Partitioner partitioner = new Partitioner(cluster)) {
      assertThat(pings(cluster, "h1", "h2")).isTrue();

      partitioner.partition(List.of(List.of("h1"), List.of("h2", "h3")));

      assertThat(pings(cluster, "h1", "h2")).isFalse();
      assertThat(pings(cluster, "h3", "h1")).isFalse();
      assertThat(pings(cluster, "h2", "h3")).isTrue();

      partitioner.heal();

      assertThat(pings(cluster, "h1", "h2")).isTrue();
      assertThat(pings(cluster, "h3", "h1")).isTrue();
    }
  }

  @Test
  void a_command_on_an_unknown_host_is_refused() {
    try (ContainerCluster cluster = ContainerCluster.start(builder().ensure(), 1)) {
      assertThatThrownBy(() -> cluster.exec("h9", "true"))
          .isInstanceOf(ClusterException.class)
          .hasMessage("there is no host h9");
    }
  }

  private static List<String> layers(String image) {
    DockerClient docker = DockerClientFactory.instance().client();
    return requireNonNull(
        requireNonNull(docker.inspectImageCmd(image).exec().getRootFS()).getLayers());
  }

  private static boolean pings(ContainerCluster cluster, String from, String to) {
    return cluster.exec(from, "ping", "-c1", "-W1", cluster.address(to)).ok();
  }

  private static AgentImage builder() {
    return new AgentImage(DockerClientFactory.instance().client(), dir);
  }
}
