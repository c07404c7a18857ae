package io.weft.overlay.agent.membership;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipCore;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.Iterator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Persists peer addresses for the next start.
 *
 * <p>A host that starts in a partition sees few members, so the initial peers are kept, space
 * permitting, until their fate is known. Otherwise a host that changed its address and restarted
 * twice in a partition could lose them permanently (INV-MEM-5). A failed state is no evidence,
 * because it may refer to an outdated address.
 */
public final class PeerStore implements Controller {
  /** Also limits the addresses dialled at startup. */
  public static final int MAX_KEPT = 64;

  /** Picks the current owner of an address shared by a reinstalled host's identities. */
  private static final BinaryOperator<Member> LATER =
      BinaryOperator.maxBy(
          Comparator.comparing(Member::present).thenComparingLong(Member::generation));

  private final HostContext context;
  private final Directory directory;
  private final RegistryReplica replica;
  private final Routing routing;
  private final Links links;
  private final GossipCore gossip;
  private boolean changed;

  /** The initial peers that have not been seen since startup. */
  private final List<KnownPeer> unheard;

  /**
   * The file's content. It is written only on a change, because its existence prevents
   * bootstrapping a cluster.
   */
  private List<KnownPeer> saved;

  public PeerStore(ClusterContext cluster, GossipCore gossip) {
    this.gossip = gossip;
    this.context = cluster.context();
    this.directory = cluster.directory();
    this.replica = cluster.replica();
    this.routing = cluster.routing();
    this.links = cluster.links();
    saved = context.options.former();
    unheard = new ArrayList<>(saved);
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Signal.MembersChanged.class, _ -> changed());
    bus.on(Signal.RegistryChanged.class, _ -> changed());
  }

  void changed() {
    changed = true;
  }

  @Override
  public void runDue() {
    if (!changed) {
      return;
    }
    changed = false;
    List<Member> others = candidates();
    strikeOut(unheard, context.options.former().size(), others, replica.view());
    List<KnownPeer> kept = contacts(others);
    if (!kept.equals(saved) && context.out().savePeers(kept)) {
      saved = kept;
    }
  }

  @Override
  public boolean isDirty() {
    return changed;
  }

  /**
   * The peers that follow this host in ID order, until enough are live and dialable. With a common
   * starting point, every restarting host would dial the same few.
   */
  private List<Member> candidates() {
    LinkedHashMap<NodeId, Member> found = new LinkedHashMap<>();
    Iterator<Member> ring = gossip.membersAfter(context.self).iterator();
    for (int usable = 0; usable <= MAX_KEPT && ring.hasNext(); ) {
      Member member = ring.next();
      if (!directory.isExpelled(member.id())) {
        found.put(member.id(), member);
        usable += member.present() && routing.dialable(member.id()) ? 1 : 0;
      }
    }
    for (NodeId seed : links.seedResponders()) {
      directory.member(seed).ifPresent(member -> found.putIfAbsent(seed, member));
    }
    for (KnownPeer peer : unheard) { // so that strikeOut sees those outside the range
      if (peer.id() != null) {
        directory.member(peer.id()).ifPresent(member -> found.putIfAbsent(member.id(), member));
      }
    }
    List<Member> candidates = new ArrayList<>(found.values());
    if (candidates.size() <= MAX_KEPT) {
      candidates.sort(Comparator.comparing(Member::id));
    }
    return candidates;
  }

  /** Prefers the addresses that this host can dial, and leaves out those that it must not. */
  private List<KnownPeer> contacts(List<Member> others) {
    List<Member> allowed =
        others.stream()
            .filter(member -> routing.directAllowed(member.id()))
            .sorted(Comparator.comparing(member -> !routing.dialable(member.id())))
            .toList();
    List<KnownPeer> contacts = new ArrayList<>(kept(allowed, unheard));
    for (Member member : allowed) {
      PeerAddress address = links.dialAddress(member.id(), member.address());
      if (!address.equals(member.address()) && member.state() != MemberState.LEFT) {
        contacts.addFirst(new KnownPeer(address, member.id()));
      }
    }
    return contacts.stream().distinct().limit(MAX_KEPT).toList();
  }

  /**
   * Removes peers that are back, have left, or whose address was reused. Addresses without an ID
   * are removed once {@code began}, the initial number of peers, are known.
   */
  public static void strikeOut(
      List<KnownPeer> unheard, int began, List<Member> others, RegistryView registry) {
    TreeSet<NodeId> ids = new TreeSet<>();
    LinkedHashSet<PeerAddress> addresses = new LinkedHashSet<>();
    for (Member member : others) {
      if (member.present()) {
        addresses.add(member.address());
      }
      if (member.present() || member.state() == MemberState.LEFT) {
        ids.add(member.id());
      }
    }
    unheard.removeIf(peer -> {
      NodeId id = peer.id();
      return addresses.contains(peer.address())
          || (id == null ? others.size() >= began : ids.contains(id) || gone(id, registry));
    });
  }

  private static boolean gone(NodeId id, RegistryView registry) {
    return registry
        .host(id)
        .filter(h -> h.state() == HostState.LEFT || h.state() == HostState.REVOKED)
        .isPresent();
  }

  /** Selects the peers to save, preferring live ones. */
  public static List<KnownPeer> kept(List<Member> others, List<KnownPeer> unheard) {
    List<Member> known = new ArrayList<>(others);
    known.removeIf(member -> member.state() == MemberState.LEFT);
    boolean overflows = known.size() > MAX_KEPT;
    known.sort(Comparator.comparing(member -> overflows && !member.present()));
    LinkedHashMap<PeerAddress, KnownPeer> kept = new LinkedHashMap<>();
    LinkedHashMap<PeerAddress, Member> holders = new LinkedHashMap<>();
    known.forEach(m -> holders.merge(m.address(), m, LATER));
    holders.forEach((address, m) -> kept.put(address, new KnownPeer(address, m.id())));
    unheard.forEach(peer -> kept.putIfAbsent(peer.address(), peer));
    return kept.values().stream().limit(MAX_KEPT).toList();
  }
}
