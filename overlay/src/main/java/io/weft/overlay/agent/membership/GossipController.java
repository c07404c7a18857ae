package io.weft.overlay.agent.membership;

import io.weft.gossip.EventGap;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.budget.Work;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipCounts;
import io.weft.gossip.core.GossipEffects;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostEvent;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.relay.GossipAuthenticator;
import io.weft.overlay.agent.relay.GossipRouter;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.routing.Reachability;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.security.identity.NodeId;
import io.weft.security.keyring.Opened;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.OptionalLong;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * Drives the gossip core and authenticates its datagrams. Inputs and events are queued so that the
 * core is never re-entered.
 */
public final class GossipController implements Controller {
  /** The restart grace period in probe intervals; about as long as a silent host's suspicion. */
  private static final int RESTART_GRACE_INTERVALS = 5;

  /**
   * The limit on unverified members. A join commits before the host starts, so a current replica
   * lacks few real members.
   */
  private static final int MAX_UNVERIFIED = 64;

  /**
   * The limit on unverified members without a quorum. A stale host may have to find the voters
   * among all those that joined in its absence.
   */
  private static final int MAX_UNVERIFIED_WITHOUT_QUORUM = 1_024;

  /** The least that a link message costs, which limits their number. */
  private static final int MESSAGE_KIB = 10;

  private final HostContext context;
  private final PeerAccess access;
  private final GossipAuthenticator authenticator;
  private final GossipCore core;
  private final Links links;
  private final GossipRouter router;
  private final Routing routing;
  private final Topology topology;
  private final Directory directory;
  private final RegistryReplica replica;
  private final Voters voters;
  private final Deque<GossipInput> inputs = new ArrayDeque<>();
  private final Deque<GossipEvent> events = new ArrayDeque<>();
  private final TreeMap<String, Long> rejected = new TreeMap<>();
  private boolean stepping;

  /** The sender of the message that the core is handling, if gossip is authenticated. */
  private @Nullable NodeId sender;

  private final GossipEffects effects =
      new GossipEffects() {
        @Override
        public void sendDatagram(PeerAddress to, byte[] payload) {
          router.sendToSeed(to, payload);
        }

        @Override
        public void sendDatagram(NodeId receiver, PeerAddress to, byte[] payload) {
          router.send(receiver, to, payload);
        }

        @Override
        public void retryProbe(NodeId target, Supplier<byte[]> ping) {
          core.member(target).ifPresent(member -> router.retryProbe(member, ping));
        }

        @Override
        public boolean checksPorts() {
          return true;
        }

        @Override
        public void checkPort(NodeId suspect) {
          core.member(suspect).ifPresent(links::checkPort);
        }

        @Override
        public OptionalLong wallMillis() {
          long millis = context.out().wallMillis();
          return millis == 0 ? OptionalLong.empty() : OptionalLong.of(millis);
        }

        @Override
        public void labelsReceived(NodeId member) {
          topology.labelsReceived(member);
          routing.refresh(member);
        }

        @Override
        public int signatureAllowance(@Nullable NodeId linkPeer, NodeId owner) {
          return access.signatureAllowance(linkPeer != null ? linkPeer : sender, owner);
        }

        @Override
        public void signaturesChecked(
            @Nullable NodeId linkPeer, NodeId owner, int count, boolean forged) {
          access.signaturesChecked(linkPeer != null ? linkPeer : sender, owner, count, forged);
        }

        @Override
        public boolean disputesLeave(NodeId member) {
          // A worker can forge the report, but a real leave or removal commits first.
          return access.hasWorkers() && replica.view().active(member);
        }

        @Override
        public boolean distrustsPeers() {
          return access.hasWorkers();
        }

        @Override
        public boolean authenticatesSenders() {
          return access.hasWorkers();
        }

        @Override
        public boolean isRestricted(NodeId peer) {
          return access.hasWorkers() && !access.isAdmin(peer);
        }

        @Override
        public boolean mayIntroduce(NodeId member) {
          return !access.isUnverified(member) || !voters.quorumInReach();
        }

        @Override
        public boolean admits(NodeId peer, Work work) {
          Budget budget =
              switch (work) {
                case SIGNATURE -> Budget.MEMBER_UPDATES;
                case SYNC -> Budget.SYNCS;
                default -> Budget.PROBES;
              };
          return !access.hasWorkers() || access.allows(peer, budget);
        }

        @Override
        public boolean isUnverified(NodeId member) {
          return access.hasWorkers() && access.isUnverified(member);
        }

        @Override
        public int maxUnverified() {
          return voters.quorumInReach() ? MAX_UNVERIFIED : MAX_UNVERIFIED_WITHOUT_QUORUM;
        }

        @Override
        public long verificationAgeMillis() {
          return replica.ageMillis(context.now());
        }

        @Override
        public boolean isPermanent(String key) {
          // Links and voter selection need these, and a forged restart would expire them.
          return access.hasWorkers()
              && (key.equals(Reachability.KEY) || key.equals(Directory.PUBLIC_KEY));
        }

        @Override
        public boolean hasDiscarded(NodeId owner, String key) {
          return directory.endpoints().isDisplaced(owner, key);
        }

        @Override
        public void sendLink(NodeId to, byte[] payload) {
          if (to.equals(sender)) { // a small request can ask for the whole table
            access.charge(to, Budget.GOSSIP_KIB, payload.length / 1024);
          }
          links.send(to, Channel.GOSSIP, payload);
        }

        @Override
        public void eventsMissed(EventGap gap) {
          String cause = "missed up to " + gap.count() + " of its events, which have expired";
          context.out().emit(new HostEvent("user-events-missed", gap.fromName(), cause));
        }

        @Override
        public void emit(GossipEvent event) {
          if (event instanceof GossipEvent.MemberFailed
              && event.cause().equals(Member.EXITED_CAUSE)) {
            long millis = RESTART_GRACE_INTERVALS * context.options.gossip().probeIntervalMillis();
            directory.grace().start(event.member().id(), context.inMillis(millis));
          }
          events.addLast(event);
        }
      };

  public GossipController(
      ClusterContext cluster,
      GossipAuthenticator authenticator,
      GossipCore core,
      GossipRouter router) {
    this.router = router;
    this.routing = cluster.routing();
    this.topology = cluster.topology();
    this.context = cluster.context();
    this.access = cluster.access();
    this.authenticator = authenticator;
    this.core = core;
    this.links = cluster.links();
    this.directory = cluster.directory();
    this.replica = cluster.replica();
    this.voters = cluster.voters();
  }

  @Override
  public void subscribe(Bus bus) {
    router.subscribe(bus, this::datagram);
    bus.on(Signal.ToGossip.class, s -> step(s.input()));
    bus.on(Signal.LinkUp.class, l -> step(new GossipInput.LinkUp(l.peer())));
    bus.on(Signal.LinkDown.class, l -> step(new GossipInput.LinkDown(l.peer(), l.cause())));
    bus.on(HostInput.PortOpen.class, open -> core.portOpen(open.peer()));
    bus.on(HostInput.PortSilent.class, silent -> portSilent(silent.peer()));
    bus.onChannel(Channel.GOSSIP, this::linkMessage);
  }

  /** A peer behind a NAT or a relay may have a silent port even while it runs. */
  private void portSilent(NodeId peer) {
    if (!routing.behindNat(peer) && links.relayedLink(peer) < 0) {
      core.portSilent(peer);
    }
  }

  private void linkMessage(NodeId peer, byte[] bytes) {
    if (withinLimit(peer, Budget.GOSSIP_KIB, Math.max(MESSAGE_KIB, bytes.length / 1024))) {
      step(new GossipInput.LinkMessage(peer, bytes));
    }
  }

  private void admit(GossipInput.DatagramReceived datagram) {
    int count =
        Math.ceilDiv(datagram.payload().length + 1, context.options.gossip().datagramBudgetBytes());
    if (withinLimit(datagram.sender(), Budget.GOSSIP_DATAGRAMS, count)) {
      step(datagram);
    }
  }

  private boolean withinLimit(NodeId peer, Budget budget, int tokens) {
    return !access.hasWorkers() || access.spend(peer, budget, tokens);
  }

  private @Nullable NodeId provenSender(GossipInput input) {
    return switch (input) {
      case GossipInput.DatagramReceived d when access.hasWorkers() -> d.sender();
      case GossipInput.LinkMessage m when access.hasWorkers() -> m.peer();
      default -> null;
    };
  }

  void step(GossipInput input) {
    inputs.addLast(input);
    if (stepping) {
      return;
    }
    stepping = true;
    while (!inputs.isEmpty() || !events.isEmpty()) {
      if (!events.isEmpty()) {
        context.bus.publish(new Signal.FromGossip(events.removeFirst()));
      } else {
        sender = provenSender(inputs.getFirst());
        core.step(context.now(), inputs.removeFirst(), effects);
      }
    }
    stepping = false;
  }

  void datagram(
      PeerAddress from, @Nullable NodeId linkPeer, byte[] sealed, Consumer<byte[]> respond) {
    GossipAuthenticator.Received received = authenticator.open(sealed, linkPeer);
    switch (received.opened()) {
      case Opened.Rejected r -> rejected.merge(r.cause().name(), 1L, Long::sum);
      case Opened.Accepted a -> {
        if (directory.isExpelled(a.sender()) || replica.view().revoked(a.sender())) {
          rejected.merge("SENDER_REVOKED", 1L, Long::sum);
        } else if (links.fence().hasLeft(a.sender(), from.ip())) {
          rejected.merge("SENDER_SUPERSEDED", 1L, Long::sum);
        } else if (links.isOutdated(a.sender())) {
          rejected.merge("SENDER_OUTDATED", 1L, Long::sum);
        } else if (authenticator.exchangeKeys(a.sender(), a.payload())) {
          return;
        } else if (!received.proven()) {
          rejected.merge("SENDER_UNPROVEN", 1L, Long::sum);
          authenticator.requestProof(a.sender(), from, sealed, respond);
        } else {
          router.dispatch(
              new GossipInput.DatagramReceived(from, a.sender(), a.payload()),
              respond,
              this::admit);
        }
      }
    }
  }

  @Override
  public void runDue() {
    if (directory.grace().nextDeadlineNanos() <= context.now()) {
      for (NodeId host : directory.grace().expire(context.now())) {
        // Makes the controllers reread the member, without an operator event.
        core.member(host)
            .filter(member -> member.state() == MemberState.FAILED)
            .ifPresent(member ->
                events.addLast(new GossipEvent.MemberRenewed(member, "it has not restarted")));
      }
    }
    if (!events.isEmpty() || core.nextDeadlineNanos() <= context.now()) {
      step(new GossipInput.Timer());
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return Math.min(core.nextDeadlineNanos(), directory.grace().nextDeadlineNanos());
  }

  /** Whether gossip to the member takes its link instead of UDP. */
  public boolean usesLink(Member member) {
    return router.usesLink(member.id(), member.address());
  }

  public GossipCounts counts() {
    return core.counts();
  }

  public SortedMap<String, Long> rejected() {
    TreeMap<String, Long> counts = new TreeMap<>(rejected);
    core.malformed().forEach((cause, count) -> counts.put("MALFORMED_" + cause, count));
    if (core.refusedCoordinates() > 0) {
      counts.put("MALFORMED_COORDINATE", core.refusedCoordinates());
    }
    return counts;
  }
}
