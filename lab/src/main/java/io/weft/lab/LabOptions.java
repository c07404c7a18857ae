package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import org.jspecify.annotations.Nullable;

/**
 * The parameters of a new lab.
 *
 * @param driver "auto", "kernel", "user" or "clear"
 * @param clocks whether each agent has its own adjustable wall clock
 * @param disks whether each host has its own disk, which can stall and lose power
 * @param quarantine {@code registry.quarantine}, such as "10s"; null for the default
 */
public record LabOptions(
    String name,
    int hosts,
    String driver,
    int underlayMtu,
    boolean clocks,
    boolean disks,
    @Nullable String quarantine,
    Families underlay,
    LabTopology topology) {
  /** Describes a lab with identical hosts and no NAT. */
  public LabOptions(
      String name,
      int hosts,
      String driver,
      int underlayMtu,
      boolean clocks,
      boolean disks,
      @Nullable String quarantine,
      Families underlay) {
    this(name, hosts, driver, underlayMtu, clocks, disks, quarantine, underlay, LabTopology.FLAT);
  }

  /** Describes a dual-stack lab whose hosts all use the machine's clock. */
  public LabOptions(String name, int hosts, String driver, int underlayMtu) {
    this(name, hosts, driver, underlayMtu, false, false, null, Families.DUAL);
  }

  public LabOptions {
    checkHostCount(hosts);
    if (underlay == Families.IPV6 && !topology.nats().isEmpty()) {
      throw new ApiException(ErrorKind.USAGE, "--nat translates IPv4: use --underlay ipv4 or dual");
    }
    if (underlayMtu < LabNetwork.MIN_MTU || underlayMtu > LabNetwork.MAX_MTU) {
      throw new ApiException(
          ErrorKind.USAGE,
          "the underlay MTU must be "
              + LabNetwork.MIN_MTU
              + " to "
              + LabNetwork.MAX_MTU
              + " bytes, not "
              + underlayMtu);
    }
    if (clocks && LabClock.library().isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED, "--clocks requires libfaketime: install the package libfaketime");
    }
  }

  static void checkHostCount(int hosts) {
    if (hosts < 1 || hosts > LabNetwork.MAX_HOSTS) {
      throw new ApiException(
          ErrorKind.USAGE, "a lab has 1 to " + LabNetwork.MAX_HOSTS + " hosts, not " + hosts);
    }
  }
}
