package io.weft.node.doctor;

import io.weft.vxlan.kernel.NeighbourTable;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/** Checks host settings that only matter once there are endpoints. */
final class HostServices {

  private record Manager(String name, String runsIf, String file) {}

  private static final List<Manager> MANAGERS =
      List.of(
          new Manager("NetworkManager", "run/NetworkManager", "NetworkManager/conf.d/50-weft.conf"),
          new Manager("networkd", "run/systemd/netif/state", "systemd/network/05-weft.network"),
          new Manager("firewalld", "run/firewalld", "firewalld/zones/weft.xml"));

  private HostServices() {}

  /** Whether each running network manager under this root has Weft's configuration. */
  static List<Check> managers(Path root) {
    return MANAGERS.stream()
        .filter(manager -> Files.exists(root.resolve(manager.runsIf())))
        .map(manager -> check(root, manager))
        .toList();
  }

  private static Check check(Path root, Manager manager) {
    return Stream.of("etc", "run", "usr/local/lib", "usr/lib")
            .anyMatch(
                directory -> !Files.notExists(root.resolve(directory).resolve(manager.file())))
        ? Check.ok(manager.name(), "configured for Weft's devices")
        : Check.warn(
            manager.name(),
            "may interfere with Weft's devices",
            "install the package, or copy packaging/lib/%1$s to /etc/%1$s"
                .formatted(manager.file()));
  }

  /** The running agent compares the limit with its endpoints and reports a shortfall. */
  static Check neighbourTables() {
    List<NeighbourTable> tables = NeighbourTable.read();
    String detail =
        tables.stream()
            .map(
                t ->
                    "%d %s entries, %d overflows since boot"
                        .formatted(t.limit(), t.ipv6() ? "IPv6" : "IPv4", t.overflows()))
            .collect(Collectors.joining("; "));
    return Check.ok("gc_thresh3", detail);
  }
}
