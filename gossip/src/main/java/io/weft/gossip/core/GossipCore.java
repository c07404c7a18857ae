package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.Decoded;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.ObjLongConsumer;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One node's membership and record replication, as a deterministic state machine.
 * <p>Liveness follows SWIM: {@link Prober} probes, {@link Members} holds the table and suspicions,
 * {@link News} piggybacks updates, and {@link Contacts} retries lost members. Records replicate
 * separately: {@link OwnerRecords} holds a prefix of each owner's history, and {@link Sync} repairs
 * differences. {@link Outbox} keeps datagrams within budget.
 * <p>Not thread-safe. The caller supplies I/O, randomness and a time that never decreases. Write
 * the initial records before joining, so that peers see them together.
 */
public final class GossipCore {
  private final GossipConfig config;
  private final RandomGenerator random;
  private final Agenda agenda = new Agenda();
  private final Buckets buckets = new Buckets();
  private final RecordStore store;
  private final Broadcasts broadcasts = new Broadcasts(agenda);
  private final News news;
  private final Members members;
  private final Outbox outbox;
  private final Locator locator;
  private final Prober prober;
  private final Contacts contacts;
  private final Pulls pulls;
  private final Sync sync;
  private final Reunions reunions;
  private final UserTraffic users;
  private final CatchUp catchUp;
  private final Receiver receiver;

  /**
   * Cached result of {@link #members()}.
   */
  private @Nullable List<Member> listed;

  private boolean stepping;

  private boolean started;
  private boolean silent;
  private boolean leaving;
  private long nextGossipNanos;
  private long nextSyncNanos;
  private long leaveNanos = Long.MAX_VALUE;

  /**
   * Creates a node that knows only itself.
   * @param self its ID
   * @param name at most {@link MemberItem#MAX_NAME_BYTES} bytes
   * @param address its advertised address
   * @param generation higher than at any earlier start of this node
   * @param signer signs with this node's identity key
   * @param random the only source of randomness
   */
  public GossipCore(
      GossipConfig config,
      NodeId self,
      String name,
      PeerAddress address,
      SortedMap<String, String> labels,
      long generation,
      RecordSigner signer,
      RandomGenerator random) {
    this(config, self, name, address, labels, generation, signer, random, new GossipCodec());
  }

  /**
   * Creates a node with a shared codec, so that simulated nodes on one thread share its caches.
   */
  public GossipCore(
      GossipConfig config,
      NodeId self,
      String name,
      PeerAddress address,
      SortedMap<String, String> labels,
      long generation,
      RecordSigner signer,
      RandomGenerator random,
      GossipCodec codec) {
    if (name.getBytes(StandardCharsets.UTF_8).length > MemberItem.MAX_NAME_BYTES) {
      throw new IllegalArgumentException(
          "the node's name '" + name + "' is longer than " + MemberItem.MAX_NAME_BYTES + " bytes");
    }
    this.config = config;
    this.random = random;
    Notary notary = new Notary(signer);
    long patienceNanos = config.supersededMillis() * Turn.NANOS_PER_MILLI;
    this.store = new RecordStore(signer, patienceNanos, buckets, agenda);
    this.news = new News(config, self, store, broadcasts, agenda);
    LocalHealth health =
        new LocalHealth(config.detector().localHealth() ? config.localHealthMax() : 0);
    MemberItem item = new MemberItem(self, name, address, MemberState.ALIVE, 0, generation, null);
    Tips tips = new Tips(agenda);
    Restraint restraint =
        new Restraint(config.detector().restraint() ? config.refutationHoldMillis() : 0);
    this.members = new Members(config, item, store, buckets, news, health, restraint, tips, agenda);
    this.outbox = new Outbox(config, codec, members, news, agenda);
    this.locator = new Locator(members, random);
    this.prober =
        new Prober(config, members, tips, outbox, health, restraint, locator, agenda, random);
    this.contacts = new Contacts(config, members, prober, random);
    this.pulls = new Pulls(config, members, store, outbox, notary, random);
    this.sync = new Sync(config, members, store, buckets, news, outbox, notary, pulls, random);
    this.reunions = new Reunions(config, sync, agenda, random);
    this.users = new UserTraffic(config, members, outbox, broadcasts, agenda);
    this.catchUp = new CatchUp(config, members, outbox, broadcasts, random);
    this.receiver =
        new Receiver(
            codec,
            members,
            prober,
            contacts,
            sync,
            reunions,
            users,
            catchUp,
            broadcasts,
            notary,
            restraint,
            agenda);
    SortedMap<String, String> checked = new GossipInput.SetLabels(labels).labels();
    own().write(0, Labels.KEY, Labels.encode(checked));
    news.records(self, 0);
  }

  /**
   * Processes one input, then runs due timers. Input from peers never causes an exception.
   */
  public void step(long nowNanos, GossipInput input, GossipEffects out) {
    if (silent) {
      return;
    }
    Turn turn = new Turn(nowNanos, out);
    agenda.nowNanos = nowNanos;
    stepping = true;
    if (!started) {
      started = true;
      nextGossipNanos = nowNanos;
      nextSyncNanos =
          nowNanos + random.nextLong(config.syncIntervalMillis() * Turn.NANOS_PER_MILLI) + 1;
      prober.start(turn);
    }
    switch (input) {
      case GossipInput.Timer t -> {}
      case GossipInput.DatagramReceived d ->
          receiver.receive(turn, new Route.Datagram(d.from()), d.payload(), d.sender(), leaving);
      case GossipInput.LinkMessage m ->
          receiver.receive(turn, new Route.Link(m.peer()), m.payload(), m.peer(), leaving);
      case GossipInput.LinkUp l -> linkUp(turn, l.peer());
      case GossipInput.LinkDown l -> outbox.linkDown(l.peer());
      case GossipInput.Join j -> contacts.join(turn, j.seeds());
      case GossipInput.Leave l -> leave(turn);
      case GossipInput.ForceLeave f -> members.forceLeave(turn, f.peer());
      case GossipInput.BeginAnew b -> members.own().beginAnew(turn);
      case GossipInput.PutRecord p -> write(turn, p.key(), p.value());
      case GossipInput.RemoveRecord r -> remove(turn, r.key());
      case GossipInput.SetLabels s -> {
        write(turn, Labels.KEY, Labels.encode(s.labels()));
        out.emit(new GossipEvent.MemberUpdated(members.selfView(), "this node's labels were set"));
      }
      case GossipInput.AddressChanged a -> members.own().moved(turn, a.address());
      case GossipInput.FireEvent e -> users.fire(turn, e);
      case GossipInput.Ask a -> users.ask(turn, a);
      case GossipInput.Answer a -> users.answer(turn, a);
    }
    runDue(turn);
    stepping = false;
    listed = null;
  }

  /**
   * Preloads members and their records without gossip or events, so that a simulated fleet starts
   * converged. Call before the first step.
   */
  public void assume(List<Known> others) {
    others.forEach(members::assume);
    listed = null;
    broadcasts.joinedLongAgo();
  }

  /**
   * Returns a snapshot of this node for {@link #assume}.
   */
  public Known known() {
    return new Known(members.self(), new OwnerRecords(own(), null));
  }

  /**
   * Returns when the next {@link GossipInput.Timer} is due on the caller's clock: a past time for
   * immediately (as before the first step), {@link Long#MAX_VALUE} for never.
   */
  public long nextDeadlineNanos() {
    if (silent) {
      return Long.MAX_VALUE;
    }
    if (!started) {
      return Long.MIN_VALUE / 2; // overdue, but safe from overflow
    }
    long next = Math.min(agenda.nextNanos(), Math.min(leaveNanos, nextSyncNanos));
    if (!leaving) {
      next = Math.min(next, agenda.nextProberNanos());
    }
    return hasNews() ? Math.min(next, nextGossipNanos) : next;
  }

  /**
   * Returns the local member.
   */
  public Member self() {
    return members.selfView();
  }

  /**
   * Returns all members sorted by ID, including this node and those that failed or left.
   */
  public List<Member> members() {
    if (listed == null || stepping) {
      List<Member> all = new ArrayList<>();
      members.others().forEach(entry -> all.add(members.view(entry)));
      all.add(members.selfView());
      all.sort(Comparator.comparing(Member::id));
      listed = List.copyOf(all);
    }
    return listed;
  }

  public Optional<Member> member(NodeId id) {
    if (id.equals(members.self().id())) {
      return Optional.of(members.selfView());
    }
    return Optional.ofNullable(members.get(id)).map(members::view);
  }

  /**
   * Returns copies of the records under a prefix, by owner and key, for alive and suspected owners.
   */
  public SortedMap<NodeId, SortedMap<String, byte[]>> records(String keyPrefix) {
    TreeMap<NodeId, SortedMap<String, byte[]>> result = new TreeMap<>();
    for (OwnerRecords records : store.all()) {
      if (counts(records.owner)) {
        result.put(records.owner, lastRecords(records.owner, keyPrefix));
      }
    }
    result.values().removeIf(Map::isEmpty);
    return result;
  }

  /**
   * Like {@link #records} for one owner, even a failed one. Empty if the owner left.
   */
  public SortedMap<String, byte[]> lastRecords(NodeId owner, String keyPrefix) {
    OwnerRecords records = store.get(owner);
    SortedMap<String, byte[]> values =
        records == null ? new TreeMap<>() : records.visible(keyPrefix);
    values.keySet().removeIf(key -> key.charAt(0) == '@');
    return values;
  }

  /**
   * Reports a revision for each owner that has not left. It changes whenever the owner's {@link
   * #lastRecords} do, so callers can cache them.
   */
  public void revisions(ObjLongConsumer<NodeId> each) {
    store.all().forEach(records -> each.accept(records.owner, records.revision));
  }

  /**
   * Returns a copy of one value from {@link #records}.
   */
  public Optional<byte[]> record(NodeId owner, String key) {
    OwnerRecords records = store.get(owner);
    return records != null && counts(owner) && key.charAt(0) != '@'
        ? Optional.ofNullable(records.value(key)).map(byte[]::clone)
        : Optional.empty();
  }

  /**
   * Whether this node holds everything that the owner is known to have written.
   */
  public boolean isWhole(NodeId owner) {
    OwnerRecords records = store.get(owner);
    return records != null && !records.behind();
  }

  private boolean counts(NodeId owner) {
    MemberEntry entry = members.get(owner);
    return owner.equals(members.self().id()) || (entry != null && entry.present());
  }

  /**
   * Returns the round-trip time between two members: measured if one is this node, otherwise
   * estimated from coordinates. Empty if they are the same, or one is unknown or has not
   * acknowledged a probe yet. Probing all members takes one interval per member.
   */
  public Optional<RoundTrip> roundTrip(NodeId a, NodeId b) {
    return locator.roundTrip(a, b);
  }

  /**
   * Returns the number of invalid coordinates received in acks.
   */
  public long refusedCoordinates() {
    return locator.refused();
  }

  /**
   * Returns counters of rare conditions.
   */
  public GossipCounts counts() {
    return new GossipCounts(sync.cutShort(), members.own().withheld());
  }

  /**
   * Returns the number of malformed messages or items dropped, by cause.
   */
  public Map<Decoded.Cause, Long> malformed() {
    return receiver.malformed();
  }

  /** The address of another live process with this node's identity, if this one has yielded. */
  public Optional<PeerAddress> yieldedTo() {
    return Optional.ofNullable(members.own().yieldedTo());
  }

  private OwnerRecords own() {
    OwnerRecords own = store.get(members.self().id());
    if (own == null) {
      throw new IllegalStateException("this node's own records are missing");
    }
    return own;
  }

  private void write(Turn turn, String key, byte @Nullable [] value) {
    OwnerRecords own = own();
    long before = own.head();
    own.write(turn.nowNanos(), key, value);
    news.records(own.owner, before);
  }

  private void remove(Turn turn, String key) {
    if (own().value(key) != null) {
      write(turn, key, null);
    }
  }

  private void linkUp(Turn turn, NodeId peer) {
    outbox.linkUp(peer);
    MemberEntry entry = members.get(peer);
    if (leaving) {
      return;
    }
    if (entry == null) {
      contacts.greetStranger(turn, peer);
    } else if (!entry.present()) {
      contacts.greet(turn, entry);
    } else if (members.self().id().compareTo(peer) < 0) {
      reunions.met(turn, entry);
    }
  }

  private void leave(Turn turn) {
    if (leaving) {
      return;
    }
    leaving = true;
    members.own().leave();
    leaveNanos =
        members.roster().presentCount() == 0
            ? turn.nowNanos()
            : turn.in(config.leaveLingerMillis());
    for (MemberEntry peer : members.roster().present()) {
      Body body = new Body.News();
      outbox.sendDraft(turn, peer.id(), peer.item.address(), outbox.draft(peer.id(), body), body);
    }
  }

  private boolean hasNews() {
    return (agenda.tidings() && members.roster().presentCount() > 0)
        || (agenda.behind && pulls.any());
  }

  private void runDue(Turn turn) {
    if (agenda.suspicionNanos <= turn.nowNanos()) {
      members.runDue(turn);
    }
    if (!leaving && prober.tick(turn)) {
      eachInterval(turn);
    }
    if (agenda.questionNanos <= turn.nowNanos()) {
      users.runDue(turn);
    }
    if (agenda.leftoverNanos <= turn.nowNanos()) {
      sync.collect(turn);
    }
    if (agenda.reunionNanos <= turn.nowNanos()) {
      reunions.runDue(turn);
    }
    if (nextSyncNanos <= turn.nowNanos()) {
      nextSyncNanos = turn.in(config.syncIntervalMillis());
      if (!leaving) {
        MemberEntry peer = sync.periodic(turn);
        if (peer != null) {
          catchUp.periodic(turn, peer);
        }
      }
    }
    if (nextGossipNanos <= turn.nowNanos() && hasNews()) {
      nextGossipNanos = turn.in(config.gossipIntervalMillis());
      gossip(turn);
    }
    if (leaveNanos <= turn.nowNanos()) {
      silent = true;
      turn.out().emit(new GossipEvent.LeaveComplete(members.selfView(), "departure announced"));
    }
  }

  private void eachInterval(Turn turn) {
    contacts.tick(turn);
    if (agenda.gone) {
      members.forgetDeparted(turn);
    }
    if (agenda.aging) {
      sync.collect(turn);
    }
    if (agenda.kept) {
      broadcasts.expire();
    }
  }

  private void gossip(Turn turn) {
    tellSome(turn);
    // A datagram holds about four signed records. Without extra fanout, churn would replace them
    // before they spread, and missed peers would wait for the owner's next change.
    if (news.recordsQueueUp()) {
      tellSome(turn);
    }
    if (!leaving) {
      pulls.send(turn);
    }
  }

  private void tellSome(Turn turn) {
    for (MemberEntry peer : members.roster().sample(config.gossipNodes(), random, e -> true)) {
      if (agenda.tidings()) {
        outbox.datagram(turn, peer, new Body.News(), null);
      }
    }
  }
}
