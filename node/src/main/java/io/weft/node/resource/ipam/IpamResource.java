package io.weft.node.resource.ipam;

import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.IpamCheckView;
import io.weft.node.api.view.LeaseRequest;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.leases.LeaseCommands;
import java.util.Comparator;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** Serves address block leases and their consistency check. */
public final class IpamResource {

  private final CoreClient calls;

  public IpamResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(
      value = "GET /v1/leases",
      summary = "List address block leases",
      description = "Ordered by network, then block.")
  public LeasesView listLeases(@Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new LeasesView(
        views(calls.registry(RegistryView::leases)), freshness.stale(), freshness.ageSeconds());
  }

  @Route(
      value = "POST /v1/leases",
      summary = "Lease an address block to this host",
      description =
          "Idempotent. Returns this host's leases in the network, which it uses without a quorum.")
  public CompletableFuture<LeasesView> createLease(LeaseRequest request) {
    String network = calls.network(request.network()).name();
    return calls
        .submit(new LeaseCommands.LeaseBlock(network, calls.self().id(), List.of(), false))
        .thenApply(answer -> ((CommandResult.LeaseAnswer) answer).leases())
        .thenApply(
            held -> new LeasesView(held.stream().map(IpamResource::view).toList(), false, 0));
  }

  @Route(
      value = "GET /v1/ipam/check",
      summary = "Check address usage and consistency",
      description = "Compares the leases with the known endpoints.")
  public IpamCheckView checkIpam(@Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return calls.read(core -> IpamViews.check(core, freshness, System.currentTimeMillis())).get();
  }

  private static List<LeaseView> views(List<Lease> leases) {
    return leases.stream()
        .map(IpamResource::view)
        .sorted(Comparator.comparing(LeaseView::network))
        .toList();
  }

  public static LeaseView view(Lease l) {
    return new LeaseView(
        l.networkName(), l.block().toString(), l.holder().hex(), l.fence(), stateOf(l));
  }

  private static String stateOf(Lease lease) {
    return switch (lease.state()) {
      case LEASED -> "held";
      case QUARANTINED -> "quarantined";
      case FENCED -> "fenced";
    };
  }
}
