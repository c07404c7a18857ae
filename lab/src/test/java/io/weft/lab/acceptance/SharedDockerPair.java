package io.weft.lab.acceptance;

import java.io.IOException;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Resolves {@link DockerHosts} parameters to a shared cluster of two hosts, both with Docker. Its
 * users start servers with {@code spawn}, and undo whatever {@link HostCleanup} does not.
 */
final class SharedDockerPair extends SharedCluster<DockerHosts> {
  /** Marks a test class that uses this cluster. The POM groups such classes by the tag. */
  @Retention(RetentionPolicy.RUNTIME)
  @Tag("shared-docker-pair")
  @ExtendWith(SharedDockerPair.class)
  @interface Use {}

  SharedDockerPair() {
    super(DockerHosts.class);
  }

  @Override
  DockerHosts start() throws IOException {
    return DockerHosts.start("shared-pair").prepare(HostCleanup::recordState);
  }

  @Override
  void reset(DockerHosts hosts) throws Exception {
    HostCleanup.reset(hosts);
  }
}
