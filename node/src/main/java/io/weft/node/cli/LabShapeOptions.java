package io.weft.node.cli;

import io.weft.node.lab.Families;
import io.weft.node.lab.LabOptions;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** What a lab looks like. */
final class LabShapeOptions {
  /** The data-plane drivers; see the interface contract. */
  enum Driver {
    auto,
    kernel,
    user,
    clear
  }

  @Option(
      names = "--hosts",
      paramLabel = "N",
      defaultValue = "3",
      description = "How many hosts (default: ${DEFAULT-VALUE}).")
  private int hosts = 3;

  @Option(
      names = "--driver",
      paramLabel = "D",
      defaultValue = "auto",
      description =
          "Data plane: ${COMPLETION-CANDIDATES} (default: ${DEFAULT-VALUE}); clear does not encrypt.")
  private Driver driver = Driver.auto;

  @Option(
      names = "--underlay-mtu",
      paramLabel = "BYTES",
      defaultValue = "1500",
      description = "MTU of the wires between the hosts (default: ${DEFAULT-VALUE}).")
  private int underlayMtu = 1500;

  @Option(
      names = "--underlay",
      paramLabel = "FAMILIES",
      defaultValue = "dual",
      description =
          "What the wires carry: ipv4, ipv6, or dual, where agents take IPv4 (default: dual).")
  private Families underlay = Families.DUAL;

  @Option(
      names = "--clocks",
      description = "Give each agent a wall clock of its own, for 'lab clock'; needs libfaketime.")
  private boolean clocks;

  @Option(
      names = "--disks",
      description =
          "Give each host a disk of its own, for 'lab powercut' and 'lab stall'; needs root.")
  private boolean disks;

  @Option(
      names = "--quarantine",
      paramLabel = "TIME",
      description = "How long a released or fenced address block rests, such as 10s.")
  private @Nullable String quarantine;

  LabOptions options(String name) {
    return new LabOptions(
        name, hosts, driver.name(), underlayMtu, clocks, disks, quarantine, underlay);
  }
}
