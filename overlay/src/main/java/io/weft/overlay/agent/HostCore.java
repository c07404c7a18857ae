package io.weft.overlay.agent;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.RoundTrip;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipCounts;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.link.PeerLink;
import io.weft.gossip.signing.RecordSigner;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.path.WatchedPeer;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandOutcome;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.NetworkCommands;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.RegistryState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeyring;
import io.weft.security.tunnel.KeyExchange;
import io.weft.security.tunnel.TunnelKeyStatus;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One host's control plane: gossip, links, tunnel keys, the registry and the planner put together.
 *
 * <p>Everything comes in by {@link #step} and goes out by {@link HostEffects}; there is no clock,
 * no socket and no thread in here. A step lets the part that the input is for do its work, then all
 * parts whose time has come, then saves what changed and makes the plan anew if it is stale. The
 * registry's copy is saved a moment later, as it is no more than a copy, but always before the
 * endpoints that rest on it and before this host is gone for good.
 *
 * <p>Data goes one way: datagrams and links feed gossip and the registry's mirror, these feed the
 * planner, the planner feeds the data plane. The only thing that comes back from the data plane is
 * that a plan was applied, which the key exchange waits for.
 */
public final class HostCore {
  private final HostContext context;
  private final GossipCore gossip;
  private final GossipDesk gossipDesk;
  private final KeyringDesk keyringDesk;
  private final KeyRotation rotation;
  private final CaDesk caDesk;
  private final Directory directory;
  private final Nats nats;
  private final PeerBook peerBook;
  private final Links links;
  private final Voters voters;
  private final RegistryMirror mirror;
  private final Registrar registrar;
  private final RegistryFeed feed;
  private final VoterDesk voterDesk;
  private final EngineKeeper keeper;
  private final TunnelDesk tunnels;
  private final Outcasts outcasts;
  private final Takeover takeover;
  private final PlanDesk plans;
  private final EndpointController endpoints;
  private final JoinDesk joins;
  private final Holdings holdings;
  private final Departure departure;
  private final Comeback comeback;
  private final HostOrders orders;
  private final UserDesk users;
  private final Namesakes namesakes = new Namesakes();
  private final Reception reception;
  private final OwnHost ownHost;
  private final UpgradeController upgrades;
  private boolean registryChanged = true;
  private boolean membersChanged;
  private long topologyRevision;

  /**
   * A host that is about to start; its first input is {@link HostInput.Start}.
   *
   * @param exchange how tunnel secrets are agreed on
   * @param signer signs this host's records, with the key of its identity
   * @param random for jitter, choice and what must not repeat, so seeded anew at each start; not
   *     for secrets
   * @throws MalformedRegistryException when the registry that was kept on disk cannot be read
   */
  public HostCore(
      HostOptions options, KeyExchange exchange, RecordSigner signer, RandomGenerator random)
      throws MalformedRegistryException {
    context = new HostContext(options, random);
    HostOptions.SavedRegistry saved = options.registry();
    mirror =
        saved == null
            ? new RegistryMirror(new RegistryState(), 0)
            : new RegistryMirror(RegistryState.restore(saved.state().toByteArray()), saved.index());
    var identity = options.identity();
    // INV-SEC-2: two starts from copies of one disk may have the same generation, never one key.
    long sealGeneration = (options.generation() + random.nextLong()) & Long.MAX_VALUE;
    GossipKeyring keyring =
        new GossipKeyring(identity.cluster(), context.self, sealGeneration, options.gossipKeys());
    gossip =
        new GossipCore(
            options.gossip(),
            context.self,
            identity.name(),
            options.address(),
            options.labels(),
            options.generation(),
            signer,
            random);
    directory = new Directory(context.self, gossip);
    nats = new Nats(context, directory);
    ownHost = new OwnHost(options, this::gossipStep);
    peerBook = new PeerBook(context, directory, mirror);
    links =
        new Links(
            context,
            mirror,
            new Links.Listener() {
              @Override
              public void linkUp(NodeId peer) {
                HostCore.this.linkUp(peer);
              }

              @Override
              public void linkDown(NodeId peer, String cause) {
                HostCore.this.linkDown(peer, cause);
              }
            });
    voters = new Voters(context.self, directory, links, mirror);
    registrar = new Registrar(context, links, voters, mirror);
    upgrades = new UpgradeController(context, links, voters, mirror, registrar);
    keyringDesk = new KeyringDesk(context, keyring, directory, links, mirror, registrar);
    rotation = new KeyRotation(context, directory, voters, mirror, registrar, keyringDesk);
    gossipDesk =
        new GossipDesk(context, keyring, gossip, links, nats, this::gossipEvent, this::isCut);
    Authority authority = new Authority(context, directory, mirror);
    caDesk = new CaDesk(context, links, voters, mirror, registrar, authority);
    feed =
        new RegistryFeed(
            context,
            links,
            voters,
            mirror,
            authority,
            new RegistryFeed.Listener() {
              @Override
              public void applied(RegistryMirror.Applied applied) {
                if (applied.result() instanceof CommandResult.Done done) {
                  applied
                      .command()
                      .announce(
                          new CommandOutcome(
                              done.answer(), applied.changedHosts(), context::event));
                }
                registrar.applied(applied);
              }

              @Override
              public void registryChanged(RegistryNews news) {
                HostCore.this.comeback.registryChanged();
                if (news.isOfAddresses()) {
                  context.planIsStale();
                }
                registryChanged = true;
              }
            });
    context.registryFirst(feed::save);
    voterDesk = new VoterDesk(context, directory, voters, mirror, registrar);
    keeper = new EngineKeeper(context, directory, voters, mirror, registrar, voterDesk, authority);
    tunnels = new TunnelDesk(context, directory, links, exchange);
    outcasts = new Outcasts(context, mirror, directory, links, tunnels, this::gossipStep);
    takeover = new Takeover(context, directory, mirror, tunnels);
    plans = new PlanDesk(context, directory, mirror, tunnels, takeover);
    endpoints =
        new EndpointController(
            new EndpointContext(context, mirror, registrar, plans, this::gossipStep),
            options.local());
    holdings = new Holdings(context, mirror, registrar, endpoints);
    joins =
        new JoinDesk(context, directory, links, voters, mirror, registrar, authority, keyringDesk);
    departure = new Departure(context, voters, mirror, registrar, this::gossipStep, endpoints);
    comeback = new Comeback(context, mirror, registrar, endpoints, departure, this::gossipStep);
    orders = new HostOrders(context, directory, voters, mirror, registrar, authority);
    users = new UserDesk(context, this::gossipStep);
    reception =
        new Reception(
            context,
            links,
            voters,
            mirror,
            registrar,
            feed,
            keeper,
            keyringDesk,
            caDesk,
            tunnels,
            joins,
            this::gossipStep);
  }

  /** Takes one input, then does all that is due at this time. */
  public void step(long nowNanos, HostInput input, HostEffects out) {
    step(nowNanos, List.of(input), out);
  }

  /**
   * Takes what has come, in order, and then does all that is due, once: under load most of a host's
   * work would else be to look for what the next input changes again.
   */
  public void step(long nowNanos, List<HostInput> inputs, HostEffects out) {
    context.enter(nowNanos, out);
    inputs.forEach(this::take);
    runDue();
    settle();
  }

  private void take(HostInput input) {
    switch (input) {
      case HostInput.Start s -> start();
      case HostInput.Timer t -> {}
      case HostInput.Datagram d -> gossipDesk.datagram(d.from(), d.bytes());
      case HostInput.Dialed d -> reception.dialed(d);
      case HostInput.DialFailed f -> links.step(new LinkInput.DialFailed(f.linkId(), f.cause()));
      case HostInput.Accepted a -> reception.accepted(a);
      case HostInput.JoinerAccepted j -> joins.accepted(j.linkId(), j.from());
      case HostInput.Closed c -> {
        joins.closed(c.linkId());
        links.step(new LinkInput.Closed(c.linkId(), c.cause()));
      }
      case HostInput.Message m -> reception.message(m.linkId(), m.channel(), m.bytes());
      case HostInput.EngineSends e -> links.send(e.to(), Channel.RAFT, e.message());
      case HostInput.Committed c -> feed.committed(c.index(), c.timeMillis(), c.command());
      case HostInput.Restored r -> feed.restored(r.index(), r.state());
      case HostInput.EngineChanged e -> voters.engineChanged(e.status());
      case HostInput.EngineTaskEnded e -> keeper.taskEnded(e.task(), e.error());
      case HostInput.Submitted s -> registrar.submitted(s.requestId(), s.result());
      case HostInput.SubmitFailed f -> registrar.submitFailed(f.requestId(), f.cause());
      case HostInput.PlanApplied p -> {
        plans.applied(p.version());
        tunnels.applied(p.version(), p.keysPending());
        endpoints.planApplied(p.version(), p.failures());
      }
      case HostInput.Mended m ->
          context.event("dataplane-mended", context.options.identity().name(), m.found());
      case HostInput.Unenforced u ->
          context.event("policy-unenforced", context.options.identity().name(), u.why());
      case HostInput.KeysLost k -> tunnels.lost(k.peer(), k.spis());
      case HostInput.Wired w -> endpoints.wired(w.endpointId(), w.error());
      case HostInput.Unwired u -> endpoints.unwired(u.endpointId(), u.error());
      case HostInput.Carried c -> tunnels.carried(c.peer(), c.packets(), c.bytes());
      case HostInput.Submit s -> registrar.submit(completed(s.command()), s.reply());
      case HostInput.Confirm c ->
          registrar.probe(() -> c.reply().done(mirror.index()), c.reply()::refused);
      case HostInput.RotateGossipKey r -> keyringDesk.rotate(r.secret(), r.reply());
      case HostInput.RotateTunnelKeys r -> tunnels.rotate(registry(), r.reply());
      case HostInput.FireEvent e -> users.fire(e);
      case HostInput.ChangeLabels c -> users.changeLabels(c, gossip.self().labels());
      case HostInput.Ask a -> users.ask(a);
      case HostInput.EndpointStep s -> endpoints.handle(s.request());
      case HostInput.Vanished v -> endpoints.vanished(v.endpointId());
      case HostInput.Attach a -> endpoints.attach(a.order(), a.reply());
      case HostInput.Detach d -> endpoints.detach(d.idOrName(), d.reply());
      case HostInput.Leave l -> leave(l.reply());
      case HostInput.SetVoterPolicy s -> orders.setVoterPolicy(s.policy(), s.reply());
      case HostInput.RevokeHost r -> orders.revoke(r.host(), r.reply());
      case HostInput.RotateCa r -> orders.rotateCa(r.next(), r.reply());
      case HostInput.RemoveHost r -> orders.remove(r.host(), r.reply());
    }
  }

  private void leave(Reply<NodeId> reply) {
    if (comeback.isUnderWay()) {
      reply.refused(
          new Refusal(
              Refusal.Kind.NO_QUORUM,
              "this host was removed from the cluster and is rejoining; try again when a quorum is"
                  + " reachable"));
    } else if (endpoints.known().stream()
        .anyMatch(e -> e.owner().runtime() == Owner.Kind.DOCKER_IPAM)) {
      // Their interfaces are not Weft's to remove (INV-IPAM-1).
      reply.refused(
          new Refusal(
              Refusal.Kind.REFUSED,
              "macvlan or bridge containers use this host's addresses; stop them first"));
    } else {
      departure.begin(reply);
    }
  }

  /** What only a host knows of a request, and the registry does not. */
  private RegistryCommand completed(RegistryCommand command) {
    return command instanceof NetworkCommands.CreateNetwork network
        ? HostAddresses.avoid(network, directory.addresses(context.options.address().ip()))
        : command;
  }

  private void start() {
    gossipStep(
        new GossipInput.PutRecord(
            Directory.PUBLIC_KEY,
            context.options.identity().certificate().getPublicKey().getEncoded()));
    feed.start();
    keeper.start();
    rotation.start();
    endpoints.start();
    departure.start();
    comeback.registryChanged();
    orders.start();
    takeover.start();
    List<PeerAddress> seeds = context.options.whereOthersMayBe();
    if (!seeds.isEmpty()) {
      gossipStep(new GossipInput.Join(seeds));
      for (PeerAddress seed : seeds) {
        links.step(new LinkInput.Seed(seed));
      }
    }
  }

  private void linkUp(NodeId peer) {
    context.out().enginePeer(peer, true);
    keyringDesk.linkUp(peer);
    gossipStep(new GossipInput.LinkUp(peer));
    directory.refresh();
    tunnels.refresh(peer);
  }

  private void linkDown(NodeId peer, String cause) {
    context.out().enginePeer(peer, false);
    feed.linkDown(peer);
    registrar.linkDown(peer);
    gossipStep(new GossipInput.LinkDown(peer, cause));
    tunnels.refresh(peer);
  }

  private void gossipStep(GossipInput input) {
    gossipDesk.step(input);
  }

  private boolean isCut(NodeId peer) {
    return outcasts.isCut(peer);
  }

  private void gossipEvent(GossipEvent event) {
    if (event instanceof GossipEvent.OfUser ofUser) {
      users.told(ofUser);
      return;
    }
    MemberEvents.tell(context, event);
    if (!(event instanceof GossipEvent.RecordChanged)) {
      namesakes.changed();
    }
    membersChanged = true;
    context.planIsStale();
    if (event instanceof GossipEvent.LeaveComplete) {
      departure.goodbyeSaid();
    } else if (!event.member().id().equals(context.self)) {
      memberChanged(event);
    }
  }

  private void memberChanged(GossipEvent event) {
    Member member = event.member();
    if (!(event instanceof GossipEvent.RecordChanged)) {
      peerBook.changed();
      voterDesk.memberState(member);
    }
    if (event instanceof GossipEvent.MemberForgotten
        || member.state() == MemberState.LEFT
        || mirror.view().revoked(member.id())) {
      links.step(new LinkInput.Unwant(member.id()));
      tunnels.gone(member.id());
    } else {
      links.step(new LinkInput.Want(member.id(), member.address()));
      if (member.state() == MemberState.ALIVE) {
        links.step(new LinkInput.Evidence(member.id()));
      }
    }
    outcasts.memberState(member);
  }

  private void runDue() {
    long now = context.now();
    upgrades.runDue();
    gossipDesk.runDue();
    if (links.core().nextDeadlineNanos() <= now) {
      links.step(new LinkInput.Timer());
    }
    if (tunnels.nextDeadlineNanos() <= now) {
      tunnels.timer();
    }
    if (membersChanged) {
      membersChanged = false;
      namesakes.tell(context, gossip::members);
      directory.refresh();
      nats.refresh();
      directory.others().forEach(member -> tunnels.refresh(member.id()));
    }
    if (registryChanged) {
      registryChanged = false;
      peerBook.changed();
      outcasts.registryChanged();
      takeover.registryChanged();
      keyringDesk.follow();
      tunnels.follow(mirror.view().tunnelEpoch());
    }
    keyringDesk.runDue();
    rotation.runDue();
    caDesk.runDue();
    keeper.runDue();
    registrar.runDue();
    feed.runDue();
    joins.runDue();
    endpoints.runDue();
    holdings.runDue();
    departure.runDue();
    comeback.runDue();
    takeover.runDue();
    ownHost.tell(nats.wish(), voters.ownRole(), mirror.index(), keyringDesk.held());
  }

  /** The last part of every step: disk first, then the plan. */
  private void settle() {
    feed.saveIfDue();
    peerBook.saveIfChanged();
    // An endpoint that is taken back because the plan failed makes it stale once more.
    while (context.takePlanStale()) {
      topologyRevision++;
      long version = plans.replan(endpoints.records(), endpoints::netnsOf, nats.wish());
      tunnels.planned(version);
      endpoints.planned(version);
    }
  }

  /** When the next {@link HostInput.Timer} is due. */
  public long nextDeadlineNanos() {
    long next = Math.min(gossip.nextDeadlineNanos(), links.core().nextDeadlineNanos());
    next = Math.min(next, tunnels.nextDeadlineNanos());
    next = Math.min(next, Math.min(keeper.nextDeadlineNanos(), caDesk.nextDeadlineNanos()));
    next = Math.min(next, Math.min(keyringDesk.nextDeadlineNanos(), rotation.nextDeadlineNanos()));
    next = Math.min(next, registrar.nextDeadlineNanos());
    next = Math.min(next, feed.nextDeadlineNanos());
    next = Math.min(next, Math.min(joins.nextDeadlineNanos(), holdings.nextDeadlineNanos()));
    next = Math.min(next, Math.min(comeback.nextDeadlineNanos(), takeover.nextDeadlineNanos()));
    return Math.min(next, Math.min(endpoints.nextDeadlineNanos(), departure.nextDeadlineNanos()));
  }

  /** This host's certificate and the CAs that it believes, as they are now. */
  public NodeIdentity identity() {
    return context.identity;
  }

  /** This host as a member. */
  public Member self() {
    return gossip.self();
  }

  /** All members, this host included, by id. */
  public List<Member> members() {
    return gossip.members();
  }

  /**
   * The round trip between two members: measured if this host is one of them, else estimated; empty
   * while it is not known.
   */
  public Optional<RoundTrip> roundTrip(NodeId a, NodeId b) {
    return gossip.roundTrip(a, b);
  }

  /** How it stands with the link to each peer, by id. */
  public List<PeerLink> links() {
    return links.core().links();
  }

  /** What this host knows of the registry. Only to be read between steps. */
  public RegistryView registry() {
    return mirror.view();
  }

  /** The registry as this host has it, whole. */
  public HostOptions.SavedRegistry registryCopy() {
    return new HostOptions.SavedRegistry(mirror.index(), Blob.of(mirror.snapshot()));
  }

  /**
   * For how long this host has not heard from a majority of the registry's voters, in milliseconds;
   * empty while it does. What it says of the registry may be older than that by what the voters had
   * decided and not told yet.
   */
  public OptionalLong registryAgeMillis() {
    return feed.ageMillis();
  }

  /** The last index of the log that this host has taken in. */
  public long registryIndex() {
    return mirror.index();
  }

  /** The hosts that keep the cluster below a feature level. */
  public UpgradeBlockers upgradeBlockers(int level) {
    return upgrades.blockers(level);
  }

  /** Whether this replica's state hash differed from the leader's at the last comparison. */
  public boolean registryDiverged() {
    return feed.hashes().diverged();
  }

  /** What the consensus engine here says of itself. */
  public EngineStatus engine() {
    return voters.status();
  }

  /** This host's part in the registry: leader, follower, client or leaving. */
  public String registryRole() {
    return voters.ownRole();
  }

  /** Whether the registry can be written from here, as far as this host knows. */
  public boolean registryInReach() {
    return voters.engineFollows() || (!voters.engineServes() && voters.linkedVoter(1) != null);
  }

  /** The voters as this host knows them, by id, with their part. */
  public SortedMap<NodeId, String> voterRoles() {
    return voters.roles();
  }

  /** How it stands with the tunnel keys of each peer. */
  public List<TunnelKeyStatus> tunnelKeys() {
    return tunnels.statuses();
  }

  /** What a rotation of the tunnel keys would have to do, if it began now. */
  public TunnelRotation nextTunnelRotation() {
    return tunnels.nextRotation(registry());
  }

  /** The peers that this host has tunnels to, by address. */
  public List<WatchedPeer> watchedPeers() {
    return WatchedPeers.of(context.options, directory, plans.inForce());
  }

  /** The gossip keys that this host holds. */
  public HostRecord.HeldKeys gossipKeys() {
    return keyringDesk.held();
  }

  /** The hosts that the rotation of the gossip key waits for, as this host sees it, by id. */
  public List<NodeId> rotationWaitsFor() {
    return rotation.behind().stream().map(KeyRotation.Behind::id).toList();
  }

  /** What a peer says of its host, or null. */
  public @Nullable HostRecord host(NodeId peer) {
    return directory.host(peer);
  }

  /** This host's endpoints. */
  public List<LocalEndpoint> localEndpoints() {
    return endpoints.all();
  }

  /** This host's endpoints in every stage, published or not. */
  public List<LocalEndpoint> allocations() {
    return endpoints.known();
  }

  /** The endpoints of all hosts that are present, this one included, by host. */
  public SortedMap<NodeId, List<EndpointRecord>> endpoints() {
    TreeMap<NodeId, List<EndpointRecord>> all = new TreeMap<>(directory.endpoints());
    all.put(context.self, new ArrayList<>(endpoints.records()));
    return all;
  }

  /** Increases in every step that may have changed networks, members or endpoints. */
  public long topologyRevision() {
    return topologyRevision;
  }

  /** How often gossip met what is rare. */
  public GossipCounts gossipCounts() {
    return gossipDesk.counts();
  }

  /** Datagrams and messages that were refused, by cause. */
  public SortedMap<String, Long> rejected() {
    TreeMap<String, Long> counts = new TreeMap<>(reception.rejected());
    counts.putAll(gossipDesk.rejected());
    counts.put("MALFORMED_RECORD", directory.malformed());
    return counts;
  }
}
