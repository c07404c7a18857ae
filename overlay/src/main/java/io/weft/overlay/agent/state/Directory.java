package io.weft.overlay.agent.state;

import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.core.GossipCore;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.HostRecord;
import io.weft.overlay.records.Parsed;
import io.weft.overlay.records.RecordCodec;
import io.weft.security.identity.NodeId;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * What the other members say of themselves by gossip, parsed: their hosts, endpoints and public
 * keys. A failed member's are remembered while the member is, because its tunnel must not be taken
 * apart (see {@link io.weft.overlay.planner.PeerKeys}), nor the way to its endpoints.
 */
public final class Directory {
  /** The key under which a member gossips its public key: SubjectPublicKeyInfo, DER. */
  public static final String PUBLIC_KEY = "pk";

  private final GossipCore gossip;
  private final NodeId self;
  private final TreeMap<NodeId, HostRecord> hosts = new TreeMap<>();
  private final TreeSet<NodeId> expelled = new TreeSet<>();

  /** What was read when the endpoints were last asked for; most of them have not changed since. */
  private TreeMap<NodeId, Owned> read = new TreeMap<>();

  private long malformed;

  /** One owner's endpoint records at a revision, by key, and those that could be read. */
  private record Owned(long revision, Map<String, Read> records, List<EndpointRecord> endpoints) {}

  /** One endpoint record, and what it says: null when it cannot be read. */
  private static final class Read {
    final byte[] bytes;
    final @Nullable EndpointRecord endpoint;

    Read(byte[] bytes, @Nullable EndpointRecord endpoint) {
      this.bytes = bytes;
      this.endpoint = endpoint;
    }
  }

  public Directory(NodeId self, GossipCore gossip) {
    this.self = self;
    this.gossip = gossip;
  }

  /** Reads the host records anew; a member that is forgotten, or has left, loses its own. */
  public void refresh() {
    TreeMap<NodeId, HostRecord> known = new TreeMap<>();
    for (Member member : others()) {
      byte[] bytes = gossip.record(member.id(), HostRecord.KEY).orElse(null);
      HostRecord parsed = bytes == null ? null : parse(RecordCodec.host(bytes));
      HostRecord host = parsed != null ? parsed : hosts.get(member.id());
      if (host != null && member.state() != MemberState.LEFT) {
        known.put(member.id(), host);
      }
    }
    hosts.clear();
    hosts.putAll(known);
  }

  /** From now on as if there were no such member: nothing that it says of itself counts. */
  public void expel(NodeId id) {
    expelled.add(id);
    hosts.remove(id);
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

  /** All members but this host and those that are expelled, by id. */
  public List<Member> others() {
    return gossip.members().stream()
        .filter(m -> !m.id().equals(self) && !expelled.contains(m.id()))
        .toList();
  }

  /** All members but this host, by id; those that are expelled too. */
  public List<Member> everybody() {
    return gossip.members().stream().filter(m -> !m.id().equals(self)).toList();
  }

  /** This host's labels, as they are now. */
  public SortedMap<String, String> ownLabels() {
    return gossip.self().labels();
  }

  /** Whether all that a member has told of itself is here. */
  public boolean isWhole(NodeId id) {
    return gossip.isWhole(id);
  }

  /** Where this host, and all others that have not left, are reached and have their tunnels end. */
  public List<InetAddress> addresses(InetAddress own) {
    List<InetAddress> addresses = new ArrayList<>(List.of(own));
    for (Member member : others()) {
      if (member.state() != MemberState.LEFT) {
        addresses.add(member.address().ip());
        HostRecord host = hosts.get(member.id());
        if (host != null) {
          addresses.add(host.vtep());
        }
      }
    }
    return addresses;
  }

  /** Whether a member is at this address; its host record may still be that of its last life. */
  public boolean isAt(NodeId id, InetAddress address) {
    return gossip.member(id).filter(member -> member.address().ip().equals(address)).isPresent();
  }

  /** What is known of the other members' hosts, by id. */
  public SortedMap<NodeId, HostRecord> hosts() {
    return Collections.unmodifiableSortedMap(hosts);
  }

  /** What is known of a member's host, or null. */
  public @Nullable HostRecord host(NodeId id) {
    return hosts.get(id);
  }

  /** The endpoints of the members that are present, by owner. */
  public SortedMap<NodeId, List<EndpointRecord>> endpoints() {
    SortedMap<NodeId, List<EndpointRecord>> endpoints = lastEndpoints();
    endpoints.keySet().removeIf(id -> !gossip.member(id).map(Member::present).orElse(false));
    return endpoints;
  }

  /** These, and those that failed members had. */
  public SortedMap<NodeId, List<EndpointRecord>> lastEndpoints() {
    TreeMap<NodeId, Owned> now = new TreeMap<>();
    TreeMap<NodeId, List<EndpointRecord>> found = new TreeMap<>();
    gossip.revisions(
        (owner, revision) -> {
          Owned owned = owned(owner, revision);
          now.put(owner, owned);
          if (!owned.records().isEmpty() && !expelled.contains(owner)) {
            found.put(owner, owned.endpoints());
          }
        });
    read = now;
    return found;
  }

  private Owned owned(NodeId owner, long revision) {
    Owned before = read.get(owner);
    if (before != null && before.revision() == revision) {
      return before;
    }
    Map<String, Read> records = new TreeMap<>();
    List<EndpointRecord> endpoints = new ArrayList<>();
    gossip
        .lastRecords(owner, EndpointRecord.KEY_PREFIX)
        .forEach(
            (key, bytes) -> {
              Read one = readOnce(before == null ? null : before.records().get(key), key, bytes);
              records.put(key, one);
              if (one.endpoint != null) {
                endpoints.add(one.endpoint);
              }
            });
    return new Owned(revision, records, List.copyOf(endpoints));
  }

  private Read readOnce(@Nullable Read before, String key, byte[] bytes) {
    return before != null && Arrays.equals(before.bytes, bytes)
        ? before
        : new Read(bytes, parse(RecordCodec.endpoint(key, bytes)));
  }

  /** A member's public key as it gossips it, unchecked; null when it does not. */
  public byte @Nullable [] publicKey(NodeId id) {
    return gossip.record(id, PUBLIC_KEY).orElse(null);
  }

  /** A member's name, or the short form of its id. */
  public String nameOf(NodeId id) {
    return gossip.member(id).map(Member::name).orElse(id.shortForm());
  }

  /** How many records of others could not be read. */
  public long malformed() {
    return malformed;
  }
}
