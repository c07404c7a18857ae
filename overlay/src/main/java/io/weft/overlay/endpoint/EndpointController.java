package io.weft.overlay.endpoint;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.EndpointNamespace;
import io.weft.vxlan.desired.RoutedEndpoint;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import org.jspecify.annotations.Nullable;

/** The control plane's entry to this host's endpoints. {@link Lifecycle} lists the transitions. */
public final class EndpointController implements LifecycleView {
  private final EndpointHost host;
  private final AddressRing ring;
  private final Detachments detachments;
  private final EndpointTable table;
  private final ReservedAddresses reserved;
  private final Allocator allocator;
  private final RangeReturns returns;
  private final PlanWait plans;
  private final Lifecycle lifecycle;
  private final Attachments attachments;
  private final GatewayLifecycle gateways;
  private final GatewayMoves moves;

  /** Resumes from the stored state. */
  public EndpointController(EndpointHost host, LocalState stored) {
    this.host = host;
    ring = new AddressRing(host, stored.lastGiven());
    detachments = new Detachments(host, this::freed);
    table = new EndpointTable(host, stored, ring, detachments);
    returns = new RangeReturns(host, table);
    reserved = new ReservedAddresses(host, returns, table::inUse);
    allocator = new Allocator(host, table, ring, reserved, returns, this::moves);
    plans = new PlanWait(host);
    lifecycle = new Lifecycle(host, table, detachments, plans);
    attachments = new Attachments(host, table, allocator, lifecycle);
    gateways = new GatewayLifecycle(host, table, allocator, lifecycle, plans);
    moves = new GatewayMoves(host, table, allocator, lifecycle, plans);
  }

  private GatewayMoves moves() {
    return moves;
  }

  /** Rolls back what the last run left incomplete, and publishes the rest again. */
  public void start() {
    List<LocalEndpoint> stored = table.all();
    stored.stream().filter(e -> !e.stage().isPublished()).forEach(this::recover);
    if (table.all().size() < stored.size()) {
      table.save();
    }
    records().values().forEach(host::publish);
    gateways.sweepLater();
  }

  /** Releases the gateways of removed networks. */
  public void registryChanged() {
    gateways.registryChanged();
    table.disclosure().registryChanged();
  }

  private void recover(LocalEndpoint endpoint) {
    Owner owner = endpoint.owner();
    if (owner.runtime() == Owner.Kind.DOCKER_IPAM
        || (owner.isEngine() && endpoint.stage() == Stage.CREATED)) {
      return; // only the engine knows whether it is in use
    }
    if (owner.runtime() == Owner.Kind.HOST && !endpoint.netns().isEmpty()) {
      attachments.restore(endpoint);
      return;
    }
    // Peers may still hold the last generation's record, and only a present key can be removed.
    host.publish(endpoint.record());
    host.withdraw(endpoint.record());
    String why = "its interfaces disappeared while the agent was down, or were never created";
    lifecycle.release(endpoint, why, () -> {}, null);
    host.event("endpoint-undone", endpoint.record().name(), why);
  }

  /** Runs one step of the lifecycle. */
  public void handle(EndpointRequest request) {
    switch (request) {
      case EndpointRequest.Allocate r -> allocator.allocate(r);
      case EndpointRequest.Create r -> lifecycle.create(r);
      case EndpointRequest.Join r -> lifecycle.join(r);
      case EndpointRequest.SetGateway r -> gateways.set(r);
      case EndpointRequest.UseGateway r -> gateways.use(r);
      case EndpointRequest.Leave r -> r.reply().done(lifecycle.leave(r.owner()));
      case EndpointRequest.Release r -> release(r);
      case EndpointRequest.Claim r -> {
        table.claims().claim(r.networkId(), r.address(), r.container());
        table.save();
      }
      // Not saved at once: the engine is asked again after a restart.
      case EndpointRequest.ContainerRemoved r -> table.claims().removed(r.container());
    }
  }

  private void release(EndpointRequest.Release request) {
    Reply<Boolean> reply = request.reply();
    LocalEndpoint endpoint = table.of(request.owner());
    if (endpoint == null) {
      reply.done(false);
      return;
    }
    lifecycle.release(
        endpoint,
        "the endpoint was released meanwhile",
        table::save,
        reserved.untilGivenBack(Reply.of(_ -> reply.done(true), reply::refused)));
    if (request.orphaned()) {
      host.event("endpoint-released", endpoint.record().name(), "its container is gone");
    } else if (endpoint.stage() != Stage.ALLOCATED) {
      host.event("endpoint-detached", endpoint.record().name(), endpoint.networkName());
    }
  }

  /** Allocates, creates and joins, all or nothing. */
  public void attach(AttachOrder order, Reply<LocalEndpoint> reply) {
    attachments.attach(order, reply);
  }

  /** Releases by name, ID or ID prefix. */
  public void detach(String idOrName, Reply<LocalEndpoint> reply) {
    attachments.detach(idOrName, reserved.untilGivenBack(reply));
  }

  /** The endpoints that {@link #detach} would take this ID or name for. */
  public List<LocalEndpoint> detachable(String idOrName) {
    return attachments.detachable(idOrName);
  }

  /** The veth pair was created, or could not be. */
  public void wired(String id, @Nullable String error) {
    lifecycle.wired(id, error);
  }

  /** The veth pair was removed, or could not be. */
  public void unwired(String id, @Nullable String error) {
    detachments.unwired(id, error);
    if (error == null && detachments.all().isEmpty()) {
      table.save(); // the ring's position may have changed
    }
  }

  private void freed(LocalEndpoint endpoint) {
    host.registry()
        .networkById(endpoint.record().networkId())
        .ifPresent(n -> ring.givenBack(n, endpoint.record().ips(), table.taken(n)));
    reserved.look();
    if (endpoint.owner().isPlugin() || endpoint.usesDockerGateway()) {
      gateways.sweepLater();
    }
  }

  /** The veth pair has disappeared, as it does with its namespace. */
  public void vanished(String id) {
    LocalEndpoint endpoint = table.get(id);
    if (endpoint == null || !endpoint.stage().isPublished()) {
      return;
    }
    if (endpoint.owner().runtime() == Owner.Kind.HOST) {
      lifecycle.leave(endpoint.owner());
      attachments.restore(endpoint);
    } else {
      String why = "its namespace or interface is gone";
      lifecycle.release(endpoint, why, table::save, null);
      host.event("endpoint-released", endpoint.record().name(), why);
    }
  }

  /** This step's plan has this version, which may equal the last one. */
  public void planned(long version) {
    plans.planned(version);
  }

  /** The data plane has applied a plan, except for these failures. */
  public void planApplied(long version, List<PlanFailure> failures) {
    plans.applied(version, failures);
  }

  @Override
  public Optional<PlanFailure> planFailure(int vni) {
    return plans.failure(vni);
  }

  /** The published endpoints. */
  public List<LocalEndpoint> all() {
    return List.copyOf(table.published().values());
  }

  @Override
  public PersistentMap<String, LocalEndpoint> published() {
    return table.published();
  }

  /** The published endpoints that have port mappings or their own outbound access, by ID. */
  public PersistentMap<String, RoutedEndpoint> routed() {
    return table.routed().all();
  }

  @Override
  public Optional<LocalEndpoint> of(Owner owner) {
    return Optional.ofNullable(table.of(owner));
  }

  @Override
  public PersistentMap<String, AddressClaim> claims() {
    return table.claims().all();
  }

  @Override
  public List<AddressClaim> idleClaims(String networkId) {
    return table.claims().idle(networkId);
  }

  /** The releases that some peer has yet to confirm. */
  public UnconfirmedReleases releases() {
    return table.releases();
  }

  @Override
  public MetadataBudget.Share labelBudget() {
    return new MetadataBudget.Share(MetadataBudget.share(table.size()));
  }

  /** The published endpoints' records, as the cluster sees them. */
  public PersistentMap<String, EndpointRecord> records() {
    return table.records();
  }

  @Override
  public List<LocalEndpoint> known() {
    return table.all();
  }

  @Override
  public List<EndpointRecord> inUse() {
    return table.inUse();
  }

  /** The namespace that holds the endpoint's interface; empty if it has none or was released. */
  public String netnsOf(String id) {
    return namespaces().getOrDefault(id, EndpointNamespace.NONE).path();
  }

  /** The namespaces of the endpoints whose interfaces are in place, by ID. */
  public PersistentMap<String, EndpointNamespace> namespaces() {
    return table.namespaces();
  }

  /**
   * Drops an endpoint whose addresses may go to another host (INV-IPAM-1). It leaves the disk
   * before the replica is stored, so a crash in between cannot bring it back.
   */
  public void giveUp(LocalEndpoint endpoint, String why) {
    lifecycle.release(endpoint, why, () -> host.saveFewer(table.state()), null);
  }

  /** Saves which health checks a published endpoint fails. */
  public void failing(String id, List<Integer> checks) {
    LocalEndpoint endpoint = table.published().get(id);
    if (endpoint != null && !endpoint.options().failedChecks().equals(checks)) {
      table.put(endpoint.with(endpoint.options().failing(checks)));
      table.save();
    }
  }

  /** Saves whether {@code weft drain} has taken a published endpoint out of service. */
  public void drained(String id, boolean drained) {
    LocalEndpoint endpoint = table.published().get(id);
    if (endpoint != null && endpoint.options().drained() != drained) {
      table.put(endpoint.with(endpoint.options().withDrained(drained)));
      table.save();
    }
  }

  /** Tells the cluster which endpoints are draining, by ID. */
  public void draining(Set<String> ids) {
    if (table.disclosure().draining(ids)) {
      table.disclose();
    }
  }

  /** The endpoint's block is now held under this fence. */
  public void refence(LocalEndpoint endpoint, long fence) {
    lifecycle.update(endpoint.with(endpoint.record().fencedBy(fence)));
  }

  /** Whether this host asked to release its blocks and does not know the outcome. */
  public boolean releaseAsked() {
    return table.releaseAsked();
  }

  /** Durably records whether a request to release this host's blocks is unresolved. */
  public void releaseAsked(boolean asked) {
    table.releaseAsked(asked);
  }

  /** Whether every unused reserved address is free for other hosts. */
  public boolean hasGivenBack() {
    return reserved.isClear();
  }

  @Override
  public boolean hasReservedAddress(Owner owner) {
    return of(owner).filter(endpoint -> reserved.includes(endpoint.record())).isPresent();
  }

  /** Keeps the owner's reserved address leased for a while after its release. */
  public void keepReserved(Owner owner) {
    of(owner).ifPresent(endpoint -> reserved.keep(endpoint.record()));
  }

  /**
   * Returns addresses to the pool for another host; see {@link RangeReturns#spare}.
   *
   * @param mayMoveGateway whether the gateway gives up the wanted address if it has it
   */
  public void spare(
      Network network, IpPrefix wanted, boolean mayMoveGateway, Reply<Boolean> reply) {
    if (mayMoveGateway && moves.holds(network, wanted.ip())) {
      moves.vacate(
          network,
          wanted.ip(),
          Reply.of(_ -> returns.spare(network, wanted, reply), reply::refused));
    } else {
      returns.spare(network, wanted, reply);
    }
  }

  /** Whether no endpoint or interface is left. */
  public boolean nothingLeft() {
    return table.inUse().isEmpty();
  }

  /** Releases everything and stops allocating, before the blocks are returned (INV-IPAM-2). */
  public void close() {
    allocator.closed(true);
    List<LocalEndpoint> all = table.all();
    all.forEach(endpoint -> lifecycle.release(endpoint, Allocator.LEAVING, () -> {}, null));
    if (!all.isEmpty()) {
      table.save();
    }
  }

  /** Resumes allocating: this host stays. */
  public void open() {
    allocator.closed(false);
  }

  /** Runs timeouts and retries. */
  public void runDue() {
    if (mustDisclose() && table.disclosure().follow()) {
      table.disclose();
    }
    detachments.runDue();
    lifecycle.runDue();
    plans.runDue();
    attachments.runDue();
    gateways.runDue();
    moves.runDue();
    reserved.runDue();
    returns.runDue();
  }

  /** Whether {@link #runDue} may have work before its deadline. */
  public boolean isDirty() {
    return reserved.isDirty() || mustDisclose();
  }

  private boolean mustDisclose() {
    return table.disclosure().isOutdated();
  }

  /** Takes the policies whose rules the data plane could not install, by endpoint ID. */
  public void overLimit(Map<String, String> byEndpoint) {
    table.disclosure().overLimit(byEndpoint);
    table.disclose();
  }

  /** When {@link #runDue} next has work. */
  public long nextDeadlineNanos() {
    long next = Math.min(detachments.nextDeadlineNanos(), plans.nextDeadlineNanos());
    next = Math.min(next, Math.min(lifecycle.nextDeadlineNanos(), attachments.nextDeadlineNanos()));
    next = Math.min(next, Math.min(gateways.nextDeadlineNanos(), moves.nextDeadlineNanos()));
    return Math.min(next, Math.min(reserved.nextDeadlineNanos(), returns.nextDeadlineNanos()));
  }
}
