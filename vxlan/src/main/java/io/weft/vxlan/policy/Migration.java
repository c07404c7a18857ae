package io.weft.vxlan.policy;

import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.filter.PortFilters;
import io.weft.vxlan.netns.NetworkNamespace;
import io.weft.vxlan.nftables.SetElement;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over from filters inside endpoints' namespaces, which 0.1.0 and the fallback mode leave.
 * Such a filter decides alone until every host has reported, and is removed only once the host's
 * rules are in force.
 */
final class Migration {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  private record Filter(int vni, FilterNetwork.Port port, long revision, boolean trusted) {}

  private final List<Filter> filters = new ArrayList<>();

  /** Finds the filters, and copies their connections to the host. */
  void start(DesiredPolicy desired, PreviousRun previous, Map<Integer, Integer> zones) {
    for (FilterNetwork network : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        inside(
            port,
            namespace -> {
              long revision = namespace.call(() -> PortFilters.revisionHere(port.port()));
              if (revision < 0) {
                return;
              }
              // An endpoint can write such a table itself, to escape the host's rules after a
              // restart.
              boolean trusted = !previous.isolatedOnHost(port);
              filters.add(new Filter(network.vni(), port, revision, trusted));
              Integer zone = zones.get(network.vni());
              if (trusted && zone != null) {
                ConntrackEntries.outbound(
                    namespace, ip -> port.identity().equals(network.addresses().get(ip)), zone);
              }
            });
      }
    }
  }

  /** The ports that the host's ingress rules skip for now. */
  List<SetElement> exemptions(DesiredPolicy desired, boolean settled) {
    return filters.stream()
        .filter(filter -> isExempt(filter, desired, settled))
        .map(
            filter ->
                SetElement.of(
                    SetNames.MIGRATING, SetElement.device(filter.port().port().deviceName())))
        .toList();
  }

  /** Removes the filters that the host's rules, just applied, have replaced. */
  void finish(DesiredPolicy desired, boolean settled) {
    for (Filter filter : List.copyOf(filters)) {
      boolean known =
          desired.networks().stream().noneMatch(n -> n.vni() == filter.vni() && !n.known());
      if (known && filter.revision() <= desired.revision() && !isExempt(filter, desired, settled)) {
        inside(
            filter.port(),
            namespace -> namespace.run(() -> PortFilters.removeHere(filter.port().port())));
        filters.remove(filter);
      }
    }
  }

  private static boolean isExempt(Filter filter, DesiredPolicy desired, boolean settled) {
    return filter.trusted() && !settled && filter.revision() == desired.revision();
  }

  private static void inside(FilterNetwork.Port port, Consumer<NetworkNamespace> work) {
    if (port.netns().isEmpty()) {
      return;
    }
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(port.netns()))) {
      work.accept(namespace);
    } catch (RuntimeException e) {
      // A filter that stays can only block more than the host's rules do.
      LOG.info(
          "event=filter-migration-skipped endpoint={} cause=\"{}\"",
          port.port().endpointId(),
          e.getMessage());
    }
  }
}
