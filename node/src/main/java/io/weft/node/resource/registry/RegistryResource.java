package io.weft.node.resource.registry;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.HostView;
import io.weft.node.api.view.IdentityView;
import io.weft.node.api.view.RegistryChangeView;
import io.weft.node.api.view.RegistryChangesView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.api.view.RegistryEntryView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.input.PolicyViews;
import io.weft.node.resource.identities.IdentityViews;
import io.weft.node.resource.ipam.IpamResource;
import io.weft.node.resource.networks.DnsResource;
import io.weft.node.resource.networks.NetworkResource;
import io.weft.node.resource.services.ServiceViews;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.control.RegistryUpdate;
import io.weft.overlay.agent.query.HostQueries;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.registry.RegistryChange;
import java.time.Duration;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.IdentityHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves registry snapshots and the change feed. */
public final class RegistryResource {
  private static final int MAX_WAIT_SECONDS = 60;
  private static final Duration MAX_REPLICA_LAG = Duration.ofSeconds(10);

  private final CoreClient calls;
  private final HostOptions options;
  private final RegistryWatch watch;

  public RegistryResource(CoreClient calls, HostOptions options, RegistryWatch watch) {
    this.calls = calls;
    this.options = options;
    this.watch = watch;
  }

  @Route(
      value = "GET /v1/registry",
      summary = "Back up the registry",
      description = "Returns a snapshot confirmed by a quorum.")
  public CompletableFuture<RegistryCopyView> getRegistrySnapshot() {
    return calls
        .<Long>ask(HostInput.Confirm::new)
        .thenApply(index ->
            copy(calls.replica(ReplicaQueries::registryCopy), calls.identity().caFingerprint()));
  }

  @Route(
      value = "GET /v1/registry/changes",
      summary = "List registry changes after an index",
      description = "A long poll. If the history has expired, it restarts from a snapshot.")
  public RegistryChangesView listRegistryChanges(
      @Param(name = "after", min = 0, description = "The last index seen; 0 for a snapshot.")
          long afterIndex,
      @Param(
              name = "wait",
              min = 0,
              max = MAX_WAIT_SECONDS,
              description = "Seconds to wait for a change, 0 to 60.")
          long waitSeconds) {
    Duration wait = Duration.ofSeconds(waitSeconds);
    try {
      watch.await(afterIndex, wait);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "the agent is stopping", e);
    }
    return calls
        .read(core -> {
          // No host is behind for so long: the index is of another cluster, or nobody's.
          boolean unknown =
              afterIndex > core.registryIndex()
                  && wait.compareTo(MAX_REPLICA_LAG) >= 0
                  && !CoreClient.freshnessOf(core).stale();
          return changes(core, unknown ? Optional.empty() : watch.after(afterIndex), afterIndex);
        })
        .get();
  }

  private RegistryCopyView copy(HostOptions.SavedRegistry copy, String caFingerprint) {
    return new RegistryCopyView(
        options.identity().cluster(),
        caFingerprint,
        copy.index(),
        Instant.now().truncatedTo(ChronoUnit.SECONDS).toString(),
        options.identity().name(),
        Base64.getEncoder().encodeToString(copy.state().toByteArray()));
  }

  /** Takes a snapshot on the control thread. The result builds the views, on any thread. */
  private Supplier<RegistryChangesView> changes(
      HostQueries core, Optional<List<RegistryUpdate>> updates, long afterIndex) {
    FreshnessView freshness = CoreClient.freshnessOf(core);
    List<RegistryUpdate> told =
        updates.orElseGet(() ->
            List.of(
                new RegistryUpdate(
                    core.registryIndex(),
                    core.registry().timeMillis(),
                    true,
                    RegistryChange.all(core.registry()))));
    int mtu = core.linkMtu();
    var identities = new IdentityHashMap<RegistryChange, IdentityView>();
    for (RegistryChange change : told.stream().flatMap(u -> u.changes().stream()).toList()) {
      if (change instanceof RegistryChange.IdentityIs c) {
        identities.put(c, IdentityViews.view(core.registry(), c.identity()));
      }
    }
    return () ->
        new RegistryChangesView(
            told.isEmpty() ? afterIndex : told.getLast().index(),
            told.stream()
                .map(update -> view(update, c -> view(c, mtu, identities.get(c))))
                .toList(),
            freshness.stale(),
            freshness.ageSeconds());
  }

  private RegistryEntryView view(
      RegistryUpdate update, Function<RegistryChange, RegistryChangeView> view) {
    return new RegistryEntryView(
        update.index(),
        Instant.ofEpochMilli(update.timeMillis()).toString(),
        update.reset(),
        update.changes().stream().map(view).toList());
  }

  private RegistryChangeView view(RegistryChange change, int mtu, @Nullable IdentityView identity) {
    String id = change.key();
    return switch (change) {
      case RegistryChange.NetworkIs c ->
          RegistryChangeView.of("network", id, NetworkResource.view(c.network(), mtu));
      case RegistryChange.NetworkGone c -> RegistryChangeView.of("network", id, null);
      case RegistryChange.LeaseIs c ->
          RegistryChangeView.of("lease", id, IpamResource.view(c.lease()));
      case RegistryChange.LeaseGone c -> RegistryChangeView.of("lease", id, null);
      case RegistryChange.PolicyIs c ->
          RegistryChangeView.of("policy", id, PolicyViews.view(c.policy()));
      case RegistryChange.ServiceIs c ->
          RegistryChangeView.of("service", id, ServiceViews.definition(c.service()));
      case RegistryChange.ServiceGone c -> RegistryChangeView.of("service", id, null);
      case RegistryChange.PolicyGone c -> RegistryChangeView.of("policy", id, null);
      case RegistryChange.DnsIs c ->
          RegistryChangeView.of("dns", id, DnsResource.view(c.records()));
      case RegistryChange.DnsGone c -> RegistryChangeView.of("dns", id, null);
      case RegistryChange.IdentityIs c -> RegistryChangeView.of("identity", id, identity);
      case RegistryChange.IdentityGone c -> RegistryChangeView.of("identity", id, null);
      case RegistryChange.HostGone c -> RegistryChangeView.of("host", id, null);
      case RegistryChange.HostIs c ->
          RegistryChangeView.of(
              "host",
              id,
              new HostView(id, c.host().name(), c.host().state().name().toLowerCase(Locale.ROOT)));
    };
  }
}
