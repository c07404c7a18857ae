package io.weft.hostnet.policy;

import io.weft.hostnet.filter.PortFilters;
import io.weft.linux.conntrack.Conntrack;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.kernel.Kernel;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Takes over from filters inside endpoints' namespaces, which endpoint mode leaves. Such a filter
 * decides alone until every host has reported, and is removed only once the host's rules are in
 * force.
 */
final class Migration {
  private static final Logger LOG = LoggerFactory.getLogger(Migration.class);

  private record Filter(int vni, FilterNetwork.Port port, long revision, boolean trusted) {}

  private final Kernel host;
  private final List<Filter> filters = new ArrayList<>();
  private final boolean keepsLooking;
  private @Nullable Set<List<String>> inspected;

  /**
   * Creates the migration. If the kernel needed in-namespace filters at startup, it keeps looking
   * for them, because Docker's driver continues to install them in new endpoints.
   */
  Migration(Kernel host, KernelSupport atStartup) {
    this.host = host;
    keepsLooking = !atStartup.hostSide();
  }

  /** Finds the filters, and copies their connections to the host. */
  void find(DesiredPolicy desired, PreviousRun previous, Layout layout) {
    Set<List<String>> before = inspected;
    if (before != null && !keepsLooking) {
      return;
    }
    Set<List<String>> now = new HashSet<>();
    for (FilterNetwork network : desired.networks()) {
      for (FilterNetwork.Port port : network.ports().values()) {
        List<String> place = List.of(port.port().endpointId(), port.port().netns());
        now.add(place);
        if (before == null || !before.contains(place)) {
          // An endpoint can write such a table itself, to escape the host's rules after a restart.
          boolean trusted = before == null && !previous.isolatedOnHost(port);
          inside(port, namespace -> inspect(namespace, network, port, trusted, layout));
        }
      }
    }
    inspected = now;
  }

  private void inspect(
      Kernel namespace,
      FilterNetwork network,
      FilterNetwork.Port port,
      boolean trusted,
      Layout layout) {
    long revision = PortFilters.revision(namespace, port.port());
    if (revision < 0) {
      return;
    }
    filters.add(new Filter(network.vni(), port, revision, trusted));
    Integer zone = layout.zones().get(network.vni());
    if (trusted && zone != null) {
      host.conntrack()
          .copyWithoutNat(
              namespace
                  .conntrack()
                  .dump(Conntrack.Filter.ALL)
                  .filter(e -> port.identity().equals(network.addresses().get(e.source().ip())))
                  .filter(e -> e.source().ip().equals(e.translatedSource().ip())),
              zone);
    }
  }

  /** The ports that the host's ingress rules skip for now. */
  List<SetElement> exemptions(DesiredPolicy desired, boolean settled) {
    return filters.stream()
        .filter(filter -> isExempt(filter, desired, settled))
        .map(filter ->
            SetElement.of(SetNames.MIGRATING, SetElement.device(filter.port().port().deviceName())))
        .toList();
  }

  /** Removes the filters that the host's rules, just applied, have replaced. */
  void finish(DesiredPolicy desired, boolean settled) {
    for (Filter filter : List.copyOf(filters)) {
      boolean known =
          desired.networks().stream().noneMatch(n -> n.vni() == filter.vni() && !n.known());
      if (known && filter.revision() <= desired.revision() && !isExempt(filter, desired, settled)) {
        inside(filter.port(), namespace -> PortFilters.remove(namespace, filter.port().port()));
        filters.remove(filter);
      }
    }
  }

  private static boolean isExempt(Filter filter, DesiredPolicy desired, boolean settled) {
    return filter.trusted() && !settled && filter.revision() == desired.revision();
  }

  private void inside(FilterNetwork.Port port, Consumer<Kernel> work) {
    if (port.port().netns().isEmpty()) {
      return;
    }
    try (Kernel namespace = host.enter(port.port().netns())) {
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
