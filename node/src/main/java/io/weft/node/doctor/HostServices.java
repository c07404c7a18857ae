package io.weft.node.doctor;

import io.weft.vxlan.kernel.NeighbourTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;

/** Checks host settings that only matter once there are endpoints. */
final class HostServices {

  private record Manager(
      String name, String runsIf, List<String> directories, List<String> files) {}

  private static final List<Manager> MANAGERS =
      List.of(
          new Manager(
              "NetworkManager",
              "run/NetworkManager",
              List.of("etc", "run", "usr/lib"),
              List.of("NetworkManager/conf.d/50-weft.conf")),
          new Manager(
              "networkd",
              "run/systemd/netif/state",
              List.of("etc", "run", "usr/local/lib", "usr/lib"),
              List.of("systemd/network/05-weft.network")),
          new Manager(
              "firewalld",
              "run/firewalld",
              List.of("etc", "usr/lib"),
              List.of(
                  "firewalld/zones/weft.xml",
                  "firewalld/policies/weft-outbound.xml",
                  "firewalld/policies/weft-inbound.xml")));

  private HostServices() {}

  /** Whether each running network manager under this root has Weft's configuration. */
  static List<Check> managers(Path root) {
    return MANAGERS.stream()
        .filter(manager -> Files.exists(root.resolve(manager.runsIf())))
        .map(manager -> check(root, manager))
        .toList();
  }

  private static Check check(Path root, Manager manager) {
    List<String> missing =
        manager.files().stream()
            .filter(file ->
                manager.directories().stream()
                    .allMatch(directory -> Files.notExists(root.resolve(directory).resolve(file))))
            .toList();
    return missing.isEmpty()
        ? Check.ok(manager.name(), "Weft's configuration is installed")
        : Check.warn(
            manager.name(),
            "may interfere with Weft's devices",
            "install the package, or copy these from Weft's lib directory to /etc and reload: "
                + String.join(" ", missing));
  }

  /**
   * Reports the neighbour tables' limits and overflows. The running agent compares the limit with
   * its endpoints and reports a shortfall.
   */
  static Check neighbourTables() {
    List<NeighbourTable> tables = NeighbourTable.read();
    String detail =
        tables.stream()
            .map(t ->
                "%d %s entries, %d overflows since boot"
                    .formatted(t.limit(), t.ipv6() ? "IPv6" : "IPv4", t.overflows()))
            .collect(Collectors.joining("; "));
    return Check.ok("gc_thresh3", detail);
  }
}
