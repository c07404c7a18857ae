package io.weft.overlay.agent.state;

import com.google.common.collect.Interner;
import com.google.common.collect.Interners;
import io.weft.collect.PersistentMap;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipCore;
import io.weft.gossip.core.GossipEvent;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.Parsed;
import io.weft.overlay.records.RecordCodec;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The peers' parsed gossip records: hosts, endpoints and public keys. A failed member's records are
 * kept until it is forgotten, to preserve its tunnel (see {@link io.weft.overlay.planner.PeerKeys})
 * and the routes to its endpoints.
 */
public final class Directory {
  /** The record key of a member's public key, a DER SubjectPublicKeyInfo. */
  public static final String PUBLIC_KEY = "pk";

  /** Interns host records, so that the hosts of a simulation share them. */
  private static final Interner<HostRecord> HOSTS = Interners.newWeakInterner();

  private final GossipCore gossip;
  private final NodeId self;
  private final HostIndex hosts = new HostIndex();
  private final List<ChangedPeers> trackers = new ArrayList<>();
  private final TreeSet<NodeId> expelled = new TreeSet<>();

  private final RestartGrace grace = new RestartGrace();
  private final RemoteEndpoints endpoints = new RemoteEndpoints(grace);

  private final TreeMap<NodeId, InetAddress> aliases = new TreeMap<>();
  private final Map<InetAddress, NodeId> byAlias = new LinkedHashMap<>();
  private long malformed;

  public Directory(NodeId self, GossipCore gossip) {
    this.self = self;
    this.gossip = gossip;
  }

  /** A member that is forgotten, or has left, loses its host record. */
  private void readHost(NodeId id) {
    if (member(id).filter(member -> member.state() != MemberState.LEFT).isEmpty()) {
      hosts.put(id, null);
      return;
    }
    gossip
        .record(id, HostRecord.KEY)
        .map(bytes -> parse(RecordCodec.host(bytes)))
        .ifPresent(host -> hosts.put(id, HOSTS.intern(host)));
  }

  /** Drops a member's records and ignores its future ones. */
  public void expel(NodeId id) {
    expelled.add(id);
    changed(id);
    endpoints.remove(id);
    hosts.put(id, null);
  }

  public boolean isExpelled(NodeId id) {
    return expelled.contains(id);
  }

  private <T> @Nullable T parse(Parsed<T> parsed) {
    return switch (parsed) {
      case Parsed.Valid<T> valid -> valid.value();
      case Parsed.Malformed<T> bad -> {
        malformed++;
        yield null;
      }
    };
  }

  /** The peers that are not expelled, sorted by ID. */
  public List<Member> others() {
    List<Member> others = new ArrayList<>(gossip.members());
    others.removeIf(m -> m.id().equals(self) || expelled.contains(m.id()));
    return others;
  }

  /** One of {@link #others}. */
  public Optional<Member> member(NodeId id) {
    return id.equals(self) || expelled.contains(id) ? Optional.empty() : gossip.member(id);
  }

  public Member self() {
    return gossip.self();
  }

  /** All peers, including expelled ones, sorted by ID. */
  public List<Member> everybody() {
    return gossip.members().stream().filter(m -> !m.id().equals(self)).toList();
  }

  public SortedMap<String, String> ownLabels() {
    return gossip.self().labels();
  }

  /** Whether all of a member's records have arrived. */
  public boolean isWhole(NodeId id) {
    return gossip.isWhole(id);
  }

  /** As {@link #isWhole}, but also false for a peer that has published nothing yet. */
  public boolean hasRecordsOf(NodeId peer) {
    return host(peer) != null && isWhole(peer);
  }

  /** The control and tunnel addresses of this host and of peers that have not left. */
  public List<InetAddress> addresses(InetAddress own) {
    List<InetAddress> addresses = new ArrayList<>(List.of(own));
    for (Member member : others()) {
      if (member.state() != MemberState.LEFT) {
        addresses.add(member.address().ip());
        HostRecord host = hosts().get(member.id());
        if (host != null) {
          addresses.add(host.vtep());
        }
      }
    }
    return addresses;
  }

  /**
   * Whether the member has this address in gossip. Its host record is not used, since that may be
   * from an earlier generation.
   */
  public boolean isAt(NodeId id, InetAddress address) {
    return gossip.member(id).filter(member -> member.address().ip().equals(address)).isPresent();
  }

  /** An immutable snapshot of the peers' host records. */
  public PersistentMap<NodeId, HostRecord> hosts() {
    return hosts.all();
  }

  public HostIndex hostIndex() {
    return hosts;
  }

  /** Starts to collect the peers whose membership, host record or alias changes. */
  public ChangedPeers trackChanges() {
    trackers.add(new ChangedPeers());
    return trackers.getLast();
  }

  private void changed(NodeId id) {
    trackers.forEach(tracker -> tracker.add(id));
  }

  /** The peers with this {@link #tunnelHandle}, sorted by ID. */
  public List<NodeId> withHandle(InetAddress handle) {
    return Stream.concat(hosts.at(handle).stream(), Stream.ofNullable(byAlias.get(handle)))
        .filter(id -> handle.equals(tunnelHandle(id)))
        .sorted()
        .toList();
  }

  public @Nullable HostRecord host(NodeId id) {
    return hosts().get(id);
  }

  /** The address that stands for a peer in the data plane: its alias, or else its own. */
  public @Nullable InetAddress tunnelHandle(NodeId id) {
    HostRecord host = hosts().get(id);
    return host == null ? null : aliases.getOrDefault(id, host.vtep());
  }

  public boolean isAliased(NodeId id) {
    return aliases.containsKey(id);
  }

  /** Sets a peer's alias, unless another peer has it. */
  public boolean alias(NodeId id, InetAddress alias) {
    aliases.keySet().retainAll(hosts().keySet());
    byAlias.values().retainAll(aliases.keySet());
    if (byAlias.putIfAbsent(alias, id) != null) {
      return false;
    }
    aliases.put(id, alias);
    changed(id);
    return true;
  }

  public RestartGrace grace() {
    return grace;
  }

  public RemoteEndpoints endpoints() {
    return endpoints;
  }

  /** Must see every gossip event about another member. */
  public void handle(GossipEvent event) {
    if (!expelled.contains(event.member().id())) {
      endpoints.handle(event);
      if (!(event instanceof GossipEvent.RecordChanged record)
          || record.key().equals(HostRecord.KEY)) {
        readHost(event.member().id());
        changed(event.member().id());
      }
    }
  }

  /** A peer's record, unparsed. */
  public Optional<byte[]> record(NodeId id, String key) {
    return member(id).flatMap(_ -> gossip.record(id, key));
  }

  /** A member's gossiped public key, unverified, or null. */
  public byte @Nullable [] publicKey(NodeId id) {
    return gossip.record(id, PUBLIC_KEY).orElse(null);
  }

  /** Whether the member has published a key, even if it counts as failed. */
  public boolean hasPublicKey(NodeId id) {
    return gossip.lastRecords(id, PUBLIC_KEY).containsKey(PUBLIC_KEY);
  }

  /** A member's name, or the short form of its id. */
  public String nameOf(NodeId id) {
    return gossip.member(id).map(Member::name).orElse(id.shortForm());
  }

  /** The number of malformed peer records. */
  public long malformed() {
    return malformed + endpoints.malformed();
  }
}
