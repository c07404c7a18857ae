package io.weft.lab.cli;

import io.weft.lab.Families;
import io.weft.lab.LabOptions;
import io.weft.lab.LabTopology;
import io.weft.node.cli.common.NumberConverters;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Option;

/** The flags that describe a new lab. */
final class LabShapeOptions {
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
      description = "Number of hosts (default: ${DEFAULT-VALUE}).")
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
      converter = NumberConverters.Bytes.class,
      defaultValue = "1500",
      description = "Underlay MTU (default: ${DEFAULT-VALUE}).")
  private int underlayMtu = 1500;

  @Option(
      names = "--underlay",
      paramLabel = "FAMILIES",
      defaultValue = "dual",
      description =
          "Underlay address family: ipv4, ipv6 or dual; with dual, agents use IPv4 (default: dual).")
  private Families underlay = Families.DUAL;

  @Option(
      names = "--clocks",
      description = "Give each agent its own wall clock, for 'lab clock'. Requires libfaketime.")
  private boolean clocks;

  @Option(
      names = "--disks",
      description =
          "Give each host its own disk, for 'lab powercut' and 'lab stall'. Requires root.")
  private boolean disks;

  @Option(
      names = "--quarantine",
      paramLabel = "TIME",
      description = "Quarantine period for released or fenced address blocks, such as 10s.")
  private @Nullable String quarantine;

  @Option(
      names = "--nat",
      paramLabel = "HOSTS[:OPTIONS]",
      description =
          "Put hosts behind one NAT, such as 2,3 or 4:random,double. Options: preserved (default) or random ports, double, no-udp, timeout=TIME (default: 30s). Repeatable.")
  private List<String> nats = new ArrayList<>();

  @Option(
      names = "--label",
      paramLabel = "[HOSTS:]KEY=VALUE",
      description = "Label hosts, such as 1,2:region=eu. Repeatable.")
  private List<String> labels = new ArrayList<>();

  @Option(
      names = "--set",
      paramLabel = "[HOSTS:]KEY=VALUE",
      description = "Set an agent configuration key, such as 2:log.level=debug. Repeatable.")
  private List<String> settings = new ArrayList<>();

  LabOptions options(String name) {
    return new LabOptions(
        name,
        hosts,
        driver.name(),
        underlayMtu,
        clocks,
        disks,
        quarantine,
        underlay,
        LabTopology.parse(hosts, nats, labels, settings));
  }
}
