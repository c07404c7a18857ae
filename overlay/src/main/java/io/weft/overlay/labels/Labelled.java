package io.weft.overlay.labels;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.input.Literals;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.desired.PortRange;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * An endpoint with labels of a {@link LabelGroup}.
 *
 * @param live false if its host has failed
 */
public record Labelled(Host host, Network network, EndpointRecord endpoint, boolean live) {
  /** Why an endpoint's labels have no effect. The cause never quotes a value that may be secret. */
  public record Rejection(Labelled source, String cause) {}

  boolean isOnWorker() {
    return host.grant().isWorker();
  }

  SortedMap<String, String> read(LabelGroup group) {
    return group.read(endpoint.labels());
  }

  /** The endpoint's address with the given port, or else with its lowest exposed port. */
  String address(@Nullable String port, Predicate<PortRange.Protocol> protocols, String label) {
    Optional<Long> chosen =
        port != null
            ? Literals.integer(port)
            : endpoint.ports().stream()
                .filter(range -> protocols.test(range.protocol()))
                .map(range -> (long) range.first())
                .min(Long::compare);
    long number =
        chosen
            .filter(n -> n >= 1 && n <= 0xffff)
            .orElseThrow(
                () -> new IllegalArgumentException(label + " must be a port from 1 to 65535"));
    IpAddress ip = IpAddress.of(endpoint.ips().getFirst());
    return (ip.isIpv6() ? "[" + ip + "]" : ip.toString()) + ":" + number;
  }

  /** A key that is equal for all endpoints of one container. */
  String container() {
    return host.id().hex() + endpoint.name();
  }

  /** A container on several networks has an endpoint on each; this keeps the first. */
  static List<Labelled> oncePerContainer(List<Labelled> endpoints) {
    Map<String, String> networks = new TreeMap<>();
    return endpoints.stream()
        .filter(e ->
            networks.computeIfAbsent(e.container(), _ -> e.network.id()).equals(e.network.id()))
        .toList();
  }

  @Override
  public String toString() {
    return "endpoint '%s' on %s".formatted(endpoint.name(), host.name());
  }
}
