package io.weft.runtimes.docker.outbound;

import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.desired.PortRange;
import java.net.InetAddress;
import java.util.HashSet;
import java.util.Set;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/**
 * Keeps ports to the engine's default address while {@code docker_gwbridge} still publishes them on
 * all. The table outlives the agent.
 */
final class BindingGuard {
  private static final Table TABLE = Table.inet("weft-docker-binding");
  private static final int BEFORE_DNAT = -150;

  private final Set<PortRange> ports = new HashSet<>();

  /** The address of the installed table; null if the previous agent may have left one. */
  private @Nullable String address;

  /** Adds the ports of a Join that name no address, while the engine boots. */
  synchronized void add(String binding, JsonNode portMap) {
    Set<PortRange> all = new HashSet<>(ports);
    for (JsonNode port : portMap) {
      int first = port.path("HostPort").asInt(0);
      for (PortRange.Protocol protocol : PortRange.Protocol.values()) {
        if (first != 0
            && port.path("HostIP").asString("").isEmpty()
            && protocol.number() == port.path("Proto").asInt(0)) {
          all.add(new PortRange(protocol, first, first));
        }
      }
    }
    replace(binding, all);
  }

  /** The published ports of an inspected container that name no address. */
  static Stream<PortRange> unaddressed(JsonNode details) {
    return details
        .at("/NetworkSettings/Ports")
        .propertyStream()
        .filter(port ->
            details
                .at("/HostConfig/PortBindings")
                .path(port.getKey())
                .findValuesAsString("HostIp")
                .stream()
                .noneMatch(BindingGuard::isWildcard))
        .flatMap(port ->
            port.getValue()
                .valueStream()
                .filter(binding -> isWildcard(binding.path("HostIp").asString("")))
                .map(binding ->
                    PortRange.parse(
                        port.getKey().replaceFirst(".*/", "")
                            + "/"
                            + binding.path("HostPort").asString(""))));
  }

  static boolean isWildcard(String address) {
    return address.equals("0.0.0.0") || address.equals("::");
  }

  synchronized void replace(String binding, Set<PortRange> wanted) {
    if (binding.equals(address) && wanted.equals(ports)) {
      return;
    }
    if (wanted.isEmpty()) {
      LinuxNftables.remove(TABLE);
    } else {
      LinuxNftables.write(TABLE, table -> render(table, InetAddress.ofLiteral(binding), wanted));
    }
    address = binding;
    ports.clear();
    ports.addAll(wanted);
  }

  private static void render(Ruleset table, InetAddress allowed, Set<PortRange> ports) {
    table.chain("clients", TableChange.PREROUTING, BEFORE_DNAT);
    table.rule("clients").inByName("lo\0").accept();
    table.rule("clients").reply().accept();
    table.rule("clients").to(allowed).accept();
    for (PortRange port : ports) {
      table
          .rule("clients")
          .protocol(port.protocol().number())
          .toPorts(port.first(), port.last())
          .toHost()
          .drop();
    }
  }
}
