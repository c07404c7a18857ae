package io.weft.node.resource.explain;

import io.weft.gossip.Member;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.records.EndpointRecord;
import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** One end of a path: a host, or an endpoint on it. */
record Target(Member host, @Nullable EndpointRecord endpoint) {
  String name() {
    return endpoint == null ? host.name() : endpoint.name();
  }

  String endpointId() {
    return endpoint == null ? "" : endpoint.id();
  }

  String networkId() {
    return endpoint == null ? "" : endpoint.networkId();
  }

  List<IpAddress> addresses() {
    return (endpoint == null ? Stream.of(host.address().ip()) : endpoint.ips().stream())
        .map(IpAddress::of)
        .toList();
  }

  /** The target's address in this family, or else its first address. */
  IpAddress address(boolean ipv6) {
    return addresses().stream()
        .filter(ip -> ip.isIpv6() == ipv6)
        .findFirst()
        .orElse(addresses().getFirst());
  }

  String describe() {
    return endpoint == null
        ? "host " + name()
        : "%s (%s on %s)".formatted(name(), address(false), host.name());
  }
}
