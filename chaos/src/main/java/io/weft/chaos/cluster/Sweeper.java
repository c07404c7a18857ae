package io.weft.chaos.cluster;

import com.github.dockerjava.api.DockerClient;
import com.github.dockerjava.api.model.Container;
import com.github.dockerjava.api.model.Network;
import java.io.File;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import org.apache.commons.io.FileUtils;
import org.testcontainers.DockerClientFactory;

/** Removes the containers, the networks and the directory of a run whose process is gone. */
public final class Sweeper {
  /** The label on every Docker resource that a run creates. Its value is the run's name. */
  public static final String LABEL = "io.weft.chaos";

  private Sweeper() {}

  /**
   * Removes what a run has left.
   *
   * @param arguments the run's name, and its directory if it has one
   */
  public static void main(String[] arguments) throws IOException {
    Map<String, String> label = Map.of(LABEL, arguments[0]);
    DockerClient docker = DockerClientFactory.instance().client();
    List<Container> containers =
        docker.listContainersCmd().withShowAll(true).withLabelFilter(label).exec();
    for (Container container : containers) {
      docker.removeContainerCmd(container.getId()).withForce(true).withRemoveVolumes(true).exec();
    }
    for (Network network : docker.listNetworksCmd().exec()) {
      if (arguments[0].equals(network.getLabels().get(LABEL))) {
        docker.removeNetworkCmd(network.getId()).exec();
      }
    }
    if (arguments.length > 1) {
      FileUtils.deleteDirectory(new File(arguments[1]));
    }
  }
}
