package io.weft.chaos.cli;

import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.LabCluster;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.containers.LiveContainers;

/** Where agents run. */
enum Backend {
  /** Network namespaces of this machine. */
  lab,
  /** Containers of this machine's engine. */
  containers;

  /** Brings a cluster up. */
  LiveCluster up(String name, int hosts, ClusterSpec outfit) {
    return switch (this) {
      case lab -> LabCluster.up(name, hosts, outfit);
      case containers -> LiveContainers.up(name, hosts);
    };
  }

  /** Rejects a cluster that this backend cannot start, before the run directory is created. */
  void check(int hosts, ClusterSpec outfit) {
    switch (this) {
      case lab -> LabCluster.check(hosts);
      case containers -> {
        outfit.checkContainers();
        LiveContainers.check(hosts);
      }
    }
  }
}
