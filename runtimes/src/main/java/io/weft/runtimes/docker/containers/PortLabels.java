package io.weft.runtimes.docker.containers;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.PublishedPort;
import io.weft.overlay.records.WeftLabels;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** Lists the ports that Docker itself publishes for a container in its endpoint's labels. */
final class PortLabels {
  private static final IpAddress ANY_IPV4 = IpAddress.parse("0.0.0.0");
  private static final IpAddress ANY_IPV6 = IpAddress.parse("::");

  private PortLabels() {}

  /** The label, if any, for a container's inspection. */
  static Map<String, String> of(JsonNode details, NatFamilies translated) {
    Set<PublishedPort> ports = new HashSet<>();
    for (var port : details.at("/NetworkSettings/Ports").properties()) {
      String[] target = port.getKey().split("/", -1);
      for (JsonNode binding : port.getValue()) {
        IpAddress address =
            Optional.of(binding.path("HostIp").asString(""))
                .filter(ip -> !ip.isEmpty())
                .map(IpAddress::parse)
                .orElse(ANY_IPV4);
        var mapping =
            new PortMapping(
                PortRange.Protocol.valueOf(target[1].toUpperCase(Locale.ROOT)),
                new HostPort(address, binding.path("HostPort").asInt(0)),
                Integer.parseInt(target[0]));
        var published = new PublishedPort(mapping, !translated.has(address.isIpv6()));
        // Docker lists a port on all addresses once for each IP version.
        boolean both =
            mapping.host().boundTo().isEmpty()
                && ports.remove(on(published, address.isIpv6() ? ANY_IPV4 : ANY_IPV6));
        ports.add(both ? on(published, null) : published);
      }
    }
    String label = PublishedPort.label(List.copyOf(ports));
    return label.isEmpty() ? Map.of() : Map.of(WeftLabels.PUBLISHED_PORTS, label);
  }

  private static PublishedPort on(PublishedPort port, @Nullable IpAddress address) {
    PortMapping old = port.mapping();
    return new PublishedPort(
        new PortMapping(old.protocol(), new HostPort(address, old.host().port()), old.port()),
        port.proxied());
  }
}
