package io.weft.overlay.agent.labels;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.planner.PlacedEndpoint;
import io.weft.overlay.records.ClusterEndpoints;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.LabelGroup;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;

/** Tracks the cluster's endpoints that have labels of a {@link LabelGroup}. */
public final class LabelIndex implements Controller {
  private static final long STARTUP_MILLIS = 15_000;

  private final ClusterContext cluster;
  private final HostContext context;
  private final EndpointController local;
  private final Map<String, PlacedEndpoint> labelled = new TreeMap<>();
  private final InvalidLabels invalid = new InvalidLabels();
  private ClusterEndpoints remote = ClusterEndpoints.NONE;
  private PersistentMap<String, EndpointRecord> own = PersistentMap.empty();
  private long startedNanos = Long.MAX_VALUE;
  private long revision;

  public LabelIndex(ClusterContext cluster, EndpointController local) {
    this.cluster = cluster;
    context = cluster.context();
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        Signal.RegistryUpdated.class,
        signal -> {
          if (signal.update().reset() || !signal.update().changes().isEmpty()) {
            revision++;
          }
        });
    bus.on(Signal.PeerChanged.class, _ -> revision++);
  }

  @Override
  public void start() {
    startedNanos = context.inMillis(STARTUP_MILLIS);
    revision++;
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // a persistent map is replaced when it changes
  public boolean isDirty() {
    return remote.byHost() != cluster.directory().endpoints().known().byHost()
        || own != local.records();
  }

  @Override
  public void runDue() {
    ClusterEndpoints before = remote.with(context.self, own);
    remote = cluster.directory().endpoints().known();
    local.records().diff(own, (id, _, endpoint) -> invalid.update(id, endpoint));
    own = local.records();
    remote.with(context.self, own).diff(before, this::removed, this::added);
  }

  private void removed(NodeId host, EndpointRecord endpoint) {
    if (!labelled.isEmpty() && labelled.remove(host.hex() + endpoint.id()) != null) {
      revision++;
    }
  }

  private void added(NodeId host, EndpointRecord endpoint) {
    if (endpoint.labels().keySet().stream().anyMatch(LabelGroup::includes)) {
      labelled.put(host.hex() + endpoint.id(), new PlacedEndpoint(host, endpoint));
      revision++;
    }
  }

  /** Increases whenever the registry or the result of {@link #with} may have changed. */
  long revision() {
    return revision;
  }

  InvalidLabels invalid() {
    return invalid;
  }

  boolean isEmpty() {
    return labelled.isEmpty();
  }

  /**
   * The endpoints with labels of any of the groups, by network. Each has an address that its host
   * leases.
   */
  public List<Labelled> with(LabelGroup... groups) {
    RegistryView registry = cluster.replica().view();
    List<Labelled> found = new ArrayList<>();
    for (PlacedEndpoint placed : labelled.values()) {
      NodeId host = placed.host();
      EndpointRecord endpoint = placed.endpoint();
      if (Stream.of(groups)
              .anyMatch(group -> endpoint.labels().keySet().stream().anyMatch(group::has))
          && registry.active(host)
          && isLeased(placed)) {
        boolean live =
            host.equals(context.self)
                || cluster
                    .directory()
                    .member(host)
                    .filter(cluster.directory().grace()::isUsable)
                    .isPresent();
        registry
            .networkById(endpoint.networkId())
            .ifPresent(network ->
                found.add(
                    new Labelled(registry.host(host).orElseThrow(), network, endpoint, live)));
      }
    }
    found.sort(Comparator.comparing(source -> source.network().name()));
    return found;
  }

  private boolean isLeased(PlacedEndpoint placed) {
    EndpointRecord endpoint = placed.endpoint();
    return endpoint.ips().stream()
        .findFirst()
        .flatMap(ip -> cluster.replica().view().leaseAt(endpoint.networkId(), IpAddress.of(ip)))
        .filter(lease -> lease.holder().equals(placed.host()))
        .isPresent();
  }

  /** Whether this agent has just started, and still lacks some hosts' endpoints. */
  public boolean isCatchingUp() {
    return context.now() < startedNanos && awaited(cluster.replica().view()::active).isPresent();
  }

  /** The first matching host whose records have not all arrived. */
  public Optional<Host> awaited(Predicate<NodeId> hosts) {
    return cluster.replica().view().hosts().stream()
        .filter(host -> hosts.test(host.id()) && !host.id().equals(context.self))
        .filter(host -> !cluster.directory().hasRecordsOf(host.id()))
        .findFirst();
  }
}
