package io.weft.overlay.agent.endpoints;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.registry.networks.TemporaryNetwork;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.TreeSet;

/**
 * Removes a {@link TemporaryNetwork}, and so its services and policies, once its creator no longer
 * holds it. Holds are in memory, so a crash ends them.
 */
public final class TemporaryNetworkController implements Controller {
  /**
   * The longest lifetime of a temporary network, in case its creator is alive but cannot clean up,
   * as after a downgrade.
   */
  private static final long LIFETIME_MILLIS = 3_600_000;

  private static final long ABSENCE_MILLIS = 5_000;
  private static final long CHECK_MILLIS = 1_000;

  /** Protects a network that this host is about to create. */
  public record Hold(String network) implements HostInput {}

  /** Ends a hold. The network is removed even if its creation commits later. */
  public record Release(String network) implements HostInput {}

  private final class Tracked {
    final long endNanos = context.inMillis(LIFETIME_MILLIS);
    long expiryNanos = context.inMillis(ABSENCE_MILLIS);
    boolean abandoned;
    boolean removing;
  }

  private final ClusterContext cluster;
  private final HostContext context;
  private final EndpointController endpoints;
  private final Set<String> held = new TreeSet<>();
  private final Map<String, Tracked> tracked = new TreeMap<>();
  private long checkNanos;

  public TemporaryNetworkController(ClusterContext cluster, EndpointController endpoints) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.endpoints = endpoints;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Hold.class, hold -> held.add(hold.network()));
    bus.on(Release.class, release -> held.remove(release.network()));
    bus.on(Signal.RegistryUpdated.class, signal -> updated(signal.update()));
  }

  @Override
  public void start() {
    cluster.replica().view().networks().forEach(this::track);
    // Their namespaces were the last process's, but the kernel may not have destroyed them yet.
    for (LocalEndpoint endpoint : endpoints.known()) {
      if (TemporaryNetwork.matches(endpoint.networkName())) {
        endpoints.handle(
            new EndpointRequest.Release(endpoint.owner(), false, new Ignored<>(() -> {})));
      }
    }
  }

  /** Whether endpoints on this network are still needed. The answer needs no quorum. */
  public boolean inUse(String network) {
    Tracked state = tracked.get(network);
    return state != null && !state.abandoned;
  }

  private void updated(RegistryUpdate update) {
    RegistryView view = cluster.replica().view();
    if (update.reset()) {
      view.networks().forEach(this::track);
    }
    for (RegistryChange change : update.changes()) {
      if (change instanceof RegistryChange.NetworkIs(Network network)) {
        track(network);
      }
    }
    tracked.keySet().removeIf(name -> view.network(name).isEmpty());
  }

  private void track(Network network) {
    if (TemporaryNetwork.matches(network.name())) {
      tracked.putIfAbsent(network.name(), new Tracked());
      checkNanos = context.now();
    }
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() <= context.now()) {
      checkNanos = context.inMillis(CHECK_MILLIS);
      tracked.forEach(this::check);
    }
  }

  private void check(String name, Tracked state) {
    boolean own = TemporaryNetwork.isOwnedBy(name, context.self);
    if (cluster.directory().others().stream()
        .anyMatch(m -> m.present() && TemporaryNetwork.isOwnedBy(name, m.id()))) {
      state.expiryNanos = Math.min(state.endNanos, context.inMillis(ABSENCE_MILLIS));
    }
    state.abandoned = own ? !held.contains(name) : state.expiryNanos <= context.now();
    if (state.abandoned && !state.removing && (own || cluster.voters().leads())) {
      state.removing = true;
      cluster
          .proposer()
          .submit(
              new NetworkCommands.RemoveNetwork(name), new Ignored<>(() -> state.removing = false));
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return tracked.isEmpty() ? Long.MAX_VALUE : checkNanos;
  }
}
