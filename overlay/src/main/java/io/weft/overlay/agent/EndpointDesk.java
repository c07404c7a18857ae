package io.weft.overlay.agent;

import io.weft.gossip.core.GossipInput;
import io.weft.overlay.ipam.AddressBlock;
import io.weft.overlay.ipam.IpAddress;
import io.weft.overlay.ipam.LocalAddresses;
import io.weft.overlay.records.EndpointMac;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.RecordCodec;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.vxlan.desired.IpPrefix;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * This host's endpoints. An endpoint comes to be in this order: the host holds a leased block
 * (INV-IPAM-2), an address of it is chosen and is on disk (INV-IPAM-1: a crash from here on cannot
 * give it away again), its interfaces are made, all others are told, the data plane is as planned,
 * and only then is the answer given. If a step fails, all before it is taken back.
 */
final class EndpointDesk {
  /** How long the interfaces of a new endpoint may take to be made. */
  static final long WIRE_MILLIS = 30_000;

  /** So many characters of an id at least, so that nothing is detached by accident. */
  static final int MIN_PREFIX = 4;

  private static final String LEAVING = "this host is leaving its cluster";

  /** How many endpoints an error names. */
  private static final int MAX_NAMED = 8;

  private record Wiring(LocalEndpoint endpoint, long deadlineNanos, Reply<LocalEndpoint> reply) {}

  private final HostContext context;
  private final RegistryMirror mirror;
  private final Registrar registrar;
  private final PlanDesk plans;
  private final Consumer<GossipInput> gossip;

  /** Those that are attached, by id. */
  private final TreeMap<String, LocalEndpoint> endpoints = new TreeMap<>();

  /** Those whose interfaces are being made; on disk already. */
  private final TreeMap<String, Wiring> wiring = new TreeMap<>();

  private final AddressDesk addresses;
  private final BlockRequests blocks;
  private final ReservedDesk reserved;
  private final Detachments detachments;
  private final PlanWait waiting;
  private boolean releaseAsked;
  private boolean closed;

  EndpointDesk(
      HostContext context,
      RegistryMirror mirror,
      Registrar registrar,
      PlanDesk plans,
      Consumer<GossipInput> gossip) {
    this.context = context;
    this.mirror = mirror;
    this.registrar = registrar;
    this.plans = plans;
    this.gossip = gossip;
    this.addresses = new AddressDesk(context, mirror);
    this.blocks = new BlockRequests(context.self, registrar);
    this.reserved = new ReservedDesk(context, mirror, registrar, this::inUse);
    this.detachments = new Detachments(context, this::givenBack);
    this.waiting = new PlanWait(context, endpoint -> remove(endpoint, null));
    this.releaseAsked = context.options.local().releaseAsked();
    for (LocalEndpoint endpoint : context.options.local().endpoints()) {
      if (endpoint.wired()) {
        endpoints.put(endpoint.record().id(), endpoint);
      }
    }
  }

  /**
   * Takes back what the last run began and did not end (whoever asked for it was never answered),
   * and what has lost its interfaces since. Tells the others of what was attached before this
   * start.
   */
  void start() {
    List<LocalEndpoint> begun =
        context.options.local().endpoints().stream().filter(e -> !e.wired()).toList();
    for (LocalEndpoint endpoint : begun) {
      // Others may show it for a while yet, from this host's last life: only what was there can be
      // removed.
      tell(endpoint.record());
      gossip.accept(new GossipInput.RemoveRecord(endpoint.record().key()));
      detachments.begin(endpoint, null);
      context.event(
          "endpoint-undone",
          endpoint.record().name(),
          "its interfaces are not there: they went while no agent ran, or were never made");
    }
    if (!begun.isEmpty()) {
      save();
    }
    endpoints.values().forEach(e -> tell(e.record()));
  }

  List<LocalEndpoint> all() {
    return List.copyOf(endpoints.values());
  }

  List<EndpointRecord> records() {
    return endpoints.values().stream().map(LocalEndpoint::record).toList();
  }

  String netnsOf(String id) {
    return Objects.requireNonNull(endpoints.get(id)).netns();
  }

  /** Those whose addresses are in use, or may be. */
  List<EndpointRecord> inUse() {
    List<LocalEndpoint> all = new ArrayList<>(endpoints.values());
    wiring.values().forEach(w -> all.add(w.endpoint()));
    all.addAll(detachments.all());
    return all.stream().map(LocalEndpoint::record).toList();
  }

  void attach(AttachOrder order, Reply<LocalEndpoint> reply) {
    Refusal wrong = check(order);
    if (wrong != null) {
      reply.refused(wrong);
      return;
    }
    Network network = mirror.view().network(order.network()).orElseThrow();
    IpAddress wanted = OrderCheck.wanted(order);
    if (wanted != null && network.reserves(wanted)) {
      if (taken(network).contains(wanted)) {
        reply.refused(new Refusal(Refusal.Kind.REFUSED, LocalAddresses.inUseHere(wanted)));
        return;
      }
      registrar.submit(
          new RegistryCommand.LeaseAddress(order.network(), context.self, wanted),
          allocating(order, true, reserved.during(order, network, wanted, reply)));
    } else if (holdsBlock(network)) {
      allocate(order, network, true, reply);
    } else {
      leaseBlock(order, network, reply);
    }
  }

  private boolean holdsBlock(Network network) {
    return mirror.view().leasesOf(network.id(), context.self).stream()
        .anyMatch(lease -> !network.reserves(lease.block()));
  }

  private void leaseBlock(AttachOrder order, Network network, Reply<LocalEndpoint> reply) {
    // Who waits for another's block may find it full again.
    boolean more = blocks.isUnderWay(network.name());
    blocks.ask(network.name(), holdsBlock(network), allocating(order, more, reply));
  }

  private @Nullable Refusal check(AttachOrder order) {
    Refusal invalid = OrderCheck.invalid(order);
    if (invalid != null) {
      return invalid;
    }
    if (closed) {
      return new Refusal(Refusal.Kind.REFUSED, LEAVING);
    }
    if (releaseAsked) {
      return new Refusal(
          Refusal.Kind.NO_QUORUM,
          "this host was asked to leave, and its blocks may have been given back already; if it"
              + " stays, try again when a majority of the voters can be reached");
    }
    if (mirror.view().network(order.network()).isEmpty()) {
      return new Refusal(
          Refusal.Kind.NOT_FOUND,
          "no network '%s'; 'weft networks' lists those there are".formatted(order.network()));
    }
    Refusal taken = null;
    for (LocalEndpoint other : endpoints.values()) {
      taken = taken != null ? taken : OrderCheck.taken(order, other);
    }
    for (Wiring other : wiring.values()) {
      taken = taken != null ? taken : OrderCheck.taken(order, other.endpoint());
    }
    return taken;
  }

  /**
   * Allocates once a lease is granted.
   *
   * @param more whether another may be asked for if this one does not do
   */
  private Reply<CommandResult.Answer> allocating(
      AttachOrder order, boolean more, Reply<LocalEndpoint> reply) {
    return new Reply<CommandResult.Answer>() {
      @Override
      public void done(CommandResult.Answer answer) {
        // Another order, or the network's end, may have come before the lease.
        Refusal wrong = check(order);
        Network network = mirror.view().network(order.network()).orElse(null);
        if (wrong != null) {
          refused(wrong);
        } else if (network != null) {
          allocate(order, network, more, reply);
        }
      }

      @Override
      public void refused(Refusal refusal) {
        reply.refused(refusal);
      }
    };
  }

  private void allocate(
      AttachOrder order, Network network, boolean mayLease, Reply<LocalEndpoint> reply) {
    List<Lease> leases = mirror.view().leasesOf(network.id(), context.self);
    IpAddress wanted = OrderCheck.wanted(order);
    if (wanted != null && wanted.isIpv6() && network.subnet6() == null) {
      reply.refused(
          new Refusal(Refusal.Kind.INVALID, "network " + network.name() + " has no IPv6 subnet"));
      return;
    }
    List<InetAddress> chosen;
    try {
      chosen = addresses.give(network, leases, taken(network), wanted);
    } catch (LocalAddresses.UnavailableException e) {
      if (mayLease && e.exhausted()) {
        leaseBlock(order, network, reply);
      } else {
        reply.refused(new Refusal(Refusal.Kind.REFUSED, String.valueOf(e.getMessage())));
      }
      return;
    }
    wire(order, network, chosen, fence(leases, chosen), reply);
  }

  /** Of the newest lease that the addresses came from. */
  private static long fence(List<Lease> leases, List<InetAddress> ips) {
    return leases.stream()
        .filter(lease -> ips.stream().anyMatch(ip -> lease.block().contains(IpAddress.of(ip))))
        .mapToLong(Lease::fence)
        .max()
        .orElse(0);
  }

  private SortedSet<IpAddress> taken(Network network) {
    TreeSet<IpAddress> taken = new TreeSet<>();
    endpoints.values().forEach(e -> addTaken(network, e, taken));
    wiring.values().forEach(w -> addTaken(network, w.endpoint(), taken));
    detachments.all().forEach(e -> addTaken(network, e, taken));
    return taken;
  }

  private static void addTaken(
      Network network, LocalEndpoint endpoint, SortedSet<IpAddress> taken) {
    if (endpoint.record().networkId().equals(network.id())) {
      endpoint.record().ips().forEach(ip -> taken.add(IpAddress.of(ip)));
    }
  }

  /** The endpoint is out of the lists, and its interfaces are gone. */
  private void givenBack(LocalEndpoint endpoint) {
    mirror
        .view()
        .networkById(endpoint.record().networkId())
        .ifPresent(n -> addresses.givenBack(n, endpoint.record().ips(), taken(n)));
    reserved.look();
  }

  private void wire(
      AttachOrder order,
      Network network,
      List<InetAddress> ips,
      long fence,
      Reply<LocalEndpoint> reply) {
    EndpointRecord record =
        new EndpointRecord(
            order.id(),
            OrderCheck.nameOf(order),
            network.id(),
            network.vni(),
            ips,
            EndpointMac.of(macKey(order, network, ips)),
            order.labels(),
            fence);
    LocalEndpoint endpoint =
        new LocalEndpoint(record, network.name(), order.netns(), order.ifName(), false);
    Refusal tooMuch = OrderCheck.tooMuch(record, inUse());
    if (tooMuch != null) {
      reply.refused(tooMuch);
      return;
    }
    wiring.put(order.id(), new Wiring(endpoint, context.inMillis(WIRE_MILLIS), reply));
    save();
    List<IpPrefix> prefixes = new ArrayList<>();
    for (InetAddress ip : ips) {
      AddressBlock subnet = network.subnet();
      AddressBlock subnet6 = network.subnet6();
      boolean v6 = IpAddress.of(ip).isIpv6();
      prefixes.add(new IpPrefix(ip, v6 && subnet6 != null ? subnet6.length() : subnet.length()));
    }
    context
        .out()
        .wire(
            new WireOrder(
                order.id(),
                order.netns(),
                order.ifName(),
                record.mac(),
                prefixes,
                Math.min(network.mtu(), context.options.innerMtu()),
                network.vni(),
                isSelected(order, network)));
  }

  private boolean isSelected(AttachOrder order, Network network) {
    return mirror.view().policiesOf(network).stream()
        .anyMatch(policy -> policy.select().matches(order.labels()));
  }

  /** Who takes a reserved address over takes its MAC over, so that no neighbour has to ask anew. */
  private static String macKey(AttachOrder order, Network network, List<InetAddress> ips) {
    return ips.stream()
        .map(IpAddress::of)
        .filter(network::reserves)
        .map(ip -> network.id() + " " + ip)
        .findFirst()
        .orElse(order.id());
  }

  private void save() {
    context.saveLocal(state());
  }

  private LocalState state() {
    return new LocalState(known(), addresses.lastGiven(), releaseAsked);
  }

  void wired(String id, @Nullable String error) {
    Wiring done = wiring.remove(id);
    if (done == null) {
      return;
    }
    if (error != null) {
      detachments.begin(done.endpoint(), null);
      save();
      done.reply().refused(new Refusal(Refusal.Kind.FAILED, error));
      return;
    }
    LocalEndpoint endpoint = done.endpoint().asWired();
    endpoints.put(id, endpoint);
    save();
    tell(endpoint.record());
    context.planIsStale();
    // The plan is made at the end of this step; its version is at most one above the present one.
    waiting.begin(endpoint, plans.version() + 1, done.reply());
    context.event("endpoint-attached", endpoint.record().name(), endpoint.networkName());
  }

  void unwired(String id, @Nullable String error) {
    detachments.unwired(id, error);
    if (error == null && detachments.all().isEmpty()) {
      save(); // which addresses are given next has changed
    }
  }

  private void tell(EndpointRecord record) {
    gossip.accept(new GossipInput.PutRecord(record.key(), RecordCodec.encode(record)));
  }

  /** The plan of this step was made, as this version; it may be the same as the one before. */
  void planned(long version) {
    waiting.planned(version);
  }

  void planApplied(long version, List<PlanFailure> failures) {
    waiting.applied(version, failures);
  }

  void runDue() {
    detachments.runDue();
    for (String id : List.copyOf(wiring.keySet())) {
      Wiring next = wiring.get(id);
      if (next != null && next.deadlineNanos() <= context.now()) {
        wired(id, "the endpoint's interfaces were not made in time; see the agent's log");
      }
    }
    waiting.runDue();
    reserved.runDue();
  }

  void detach(String idOrName, Reply<LocalEndpoint> reply) {
    List<LocalEndpoint> found = named(idOrName);
    if (found.size() != 1) {
      reply.refused(
          found.isEmpty()
              ? new Refusal(
                  Refusal.Kind.NOT_FOUND,
                  "this host has no endpoint '%s'; 'weft endpoints' lists all".formatted(idOrName))
              : new Refusal(
                  Refusal.Kind.INVALID,
                  "'%s' is several endpoints; give more of the id: %s"
                      .formatted(
                          idOrName,
                          found.stream()
                              .limit(MAX_NAMED)
                              .map(e -> e.record().id())
                              .collect(Collectors.joining(", ")))));
      return;
    }
    remove(found.getFirst(), reserved.untilGivenBack(reply));
    waiting.end(found.getFirst(), "it was detached meanwhile");
    context.event(
        "endpoint-detached", found.getFirst().record().name(), found.getFirst().networkName());
  }

  /** Those with this id or name; where there is none, those whose id begins so. */
  private List<LocalEndpoint> named(String text) {
    List<LocalEndpoint> exact =
        endpoints.values().stream()
            .filter(e -> e.record().id().equals(text) || e.record().name().equals(text))
            .toList();
    return !exact.isEmpty() || text.length() < MIN_PREFIX
        ? exact
        : endpoints.values().stream().filter(e -> e.record().id().startsWith(text)).toList();
  }

  private void remove(LocalEndpoint endpoint, @Nullable Reply<LocalEndpoint> reply) {
    drop(endpoint, reply);
    save();
  }

  private void drop(LocalEndpoint endpoint, @Nullable Reply<LocalEndpoint> reply) {
    gossip.accept(new GossipInput.RemoveRecord(endpoint.record().key()));
    endpoints.remove(endpoint.record().id());
    detachments.begin(endpoint, reply);
    context.planIsStale();
  }

  /** Those that are attached, and those that are being made. */
  List<LocalEndpoint> known() {
    List<LocalEndpoint> all = new ArrayList<>(endpoints.values());
    wiring.values().forEach(w -> all.add(w.endpoint()));
    return all;
  }

  /**
   * An endpoint whose addresses are another's now, or may be soon (INV-IPAM-1). The disk forgets it
   * before it hears of what the registry says now: whatever happens in between, it does not return.
   */
  void giveUp(LocalEndpoint endpoint, String why) {
    Wiring begun = wiring.remove(endpoint.record().id());
    if (begun == null) {
      drop(endpoint, null);
    } else {
      detachments.begin(endpoint, null);
    }
    context.saveFewer(state());
    waiting.end(endpoint, why);
    if (begun != null) {
      begun.reply().refused(new Refusal(Refusal.Kind.REFUSED, why));
    }
  }

  /** The endpoint's block is held under this fence now; all others are told. */
  void refence(LocalEndpoint endpoint, long fence) {
    LocalEndpoint anew = endpoint.fencedBy(fence);
    if (endpoints.replace(endpoint.record().id(), anew) != null) {
      save();
      tell(anew.record());
      context.planIsStale();
    }
  }

  /** Whether a release of this host's blocks was asked for, and it is not known what came of it. */
  boolean releaseAsked() {
    return releaseAsked;
  }

  /** Keeps that, before anything else is done. */
  void releaseAsked(boolean asked) {
    if (asked != releaseAsked) {
      releaseAsked = asked;
      save();
    }
  }

  /** Whether all reserved addresses that no endpoint has any more are free for others. */
  boolean hasGivenBack() {
    return reserved.isClear();
  }

  /** Whether no endpoint is here, nor an interface of one. */
  boolean nothingLeft() {
    return endpoints.isEmpty() && wiring.isEmpty() && detachments.all().isEmpty();
  }

  /**
   * This host's blocks go back: no address of theirs is used any more, and until it is known that
   * it stays none is given out (INV-IPAM-2).
   */
  void close() {
    closed = true;
    List.copyOf(wiring.keySet()).forEach(id -> wired(id, LEAVING));
    endpoints.values().forEach(endpoint -> waiting.end(endpoint, LEAVING));
    if (!endpoints.isEmpty()) {
      List.copyOf(endpoints.values()).forEach(endpoint -> drop(endpoint, null));
      save();
    }
  }

  /** This host stays: its blocks are its own, unless it is not known whether they were released. */
  void open() {
    closed = false;
  }

  long nextDeadlineNanos() {
    long next = Math.min(detachments.nextDeadlineNanos(), waiting.nextDeadlineNanos());
    next = Math.min(next, reserved.nextDeadlineNanos());
    for (Wiring one : wiring.values()) {
      next = Math.min(next, one.deadlineNanos());
    }
    return next;
  }
}
