package io.weft.lab.acceptance;

import java.io.IOException;

/**
 * Resolves {@link DockerHosts} parameters to a shared cluster of two hosts, both with Docker. Its
 * users start servers with {@code spawn}, and undo whatever {@link HostCleanup} does not.
 */
final class SharedDockerPair extends SharedCluster<DockerHosts> {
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
