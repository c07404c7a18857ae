package io.weft.overlay.agent.membership;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.replication.Cluster;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.TreeSet;
import java.util.function.BinaryOperator;

/**
 * Keeps on disk where the other members are, for the next start.
 *
 * <p>One that has begun in a partition knows few of them at first. So whomever it began with stays,
 * as long as there is room, until it is known what has become of him: with others alone, however
 * many, a host that starts twice apart from somebody who cannot find it either, because its own
 * address has changed, would never meet him again (INV-MEM-5). That somebody is held failed tells
 * nothing: whoever says so may know an address from before he moved.
 */
public final class PeerStore implements Controller {
  /** The most addresses that are kept: at a start no more are tried. */
  public static final int MAX_KEPT = 64;

  /** Who has an address, of a host that was installed anew and its former self. */
  private static final BinaryOperator<Member> LATER =
      BinaryOperator.maxBy(
          Comparator.comparing(Member::present).thenComparingLong(Member::generation));

  private final HostContext context;
  private final Directory directory;
  private final RegistryReplica replica;
  private final Routing routing;
  private final Links links;
  private boolean changed;

  /** Those that this host began with, and of whom it has heard nothing since. */
  private final List<KnownPeer> unheard;

  /**
   * What is on disk. It is written only when something else is to be there: a host whose file
   * exists has met others, and founds no cluster any more.
   */
  private List<KnownPeer> saved;

  public PeerStore(Cluster cluster) {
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

  /** A member came, went, or has another address, or the registry says something new. */
  void changed() {
    changed = true;
  }

  /** Saves it if something changed. */
  @Override
  public void runDue() {
    if (!changed) {
      return;
    }
    changed = false;
    List<Member> others = new ArrayList<>(directory.others());
    if (others.size() > MAX_KEPT) {
      // Otherwise every restarting host would dial the same few.
      others.sort(Comparator.comparing(member -> member.id().compareTo(context.self) < 0));
    }
    strikeOut(unheard, context.options.former().size(), others, replica.view());
    List<KnownPeer> kept = contacts(others);
    // Most of what happens to members does not move them.
    if (!kept.equals(saved) && context.out().savePeers(kept)) {
      saved = kept;
    }
  }

  @Override
  public boolean isDirty() {
    return changed;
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
   * Takes out who is there again, whose address another has, and who has left for good; and an
   * address whose owner is not known, once as many members are known as this host began with.
   *
   * @param began how many this host began with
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
    unheard.removeIf(
        peer -> {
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

  /** What to keep; when it is too much, first of all those that are there. */
  public static List<KnownPeer> kept(List<Member> others, List<KnownPeer> unheard) {
    List<Member> known = new ArrayList<>(others);
    known.removeIf(member -> member.state() == MemberState.LEFT);
    if (known.size() > MAX_KEPT) {
      known.sort(Comparator.comparing(member -> !member.present()));
    }
    LinkedHashMap<PeerAddress, KnownPeer> kept = new LinkedHashMap<>();
    LinkedHashMap<PeerAddress, Member> holders = new LinkedHashMap<>();
    known.forEach(m -> holders.merge(m.address(), m, LATER));
    holders.forEach((address, m) -> kept.put(address, new KnownPeer(address, m.id())));
    unheard.forEach(peer -> kept.putIfAbsent(peer.address(), peer));
    return kept.values().stream().limit(MAX_KEPT).toList();
  }
}
