package io.weft.simulator.network;

import io.weft.gossip.PeerAddress;
import io.weft.linux.ip.IpAddress;
import io.weft.simulator.world.World;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Assigns addresses and applies NAT. All LANs use the same private addresses, and no NAT hairpins.
 */
public final class Addressing {
  private static final InetAddress CARRIER_CUSTOMER = InetAddress.ofLiteral("100.64.0.2");
  private static final IpAddress FIRST_PRIVATE = IpAddress.parse("192.168.1.10");
  private static final IpAddress PUBLIC_BASE = IpAddress.parse("10.98.0.0");

  /** A UDP packet as its receiver sees it. */
  public record Arrival(int host, PeerAddress source, PeerAddress destination) {}

  /** An address realm: the public network, or one LAN. */
  private static final class Realm {
    final Map<InetAddress, Integer> hosts = new LinkedHashMap<>();

    /** From the LAN outwards. */
    final List<NatTable> tables = new ArrayList<>();

    final @Nullable NatProfile nat;

    Realm(@Nullable NatProfile nat) {
      this.nat = nat;
    }
  }

  private final World world;
  private final Realm outside = new Realm(null);
  private final Map<InetAddress, Realm> lans = new LinkedHashMap<>();
  private final Realm[] realms;
  private final PeerAddress[] addresses;
  private int publicAddresses;

  /** Hosts behind a NAT get private addresses instead of those given. */
  public Addressing(World world, SortedMap<Integer, PeerAddress> initial, List<NatProfile> nats) {
    this.world = world;
    realms = new Realm[initial.lastKey() + 1];
    addresses = new PeerAddress[realms.length];
    Arrays.fill(realms, outside);
    for (NatProfile nat : nats) {
      Realm lan = new Realm(nat);
      nat.hosts().forEach(host -> realms[host] = lan);
      rebind(nat.hosts().getFirst());
    }
    initial.forEach((host, address) ->
        readdress(
            host,
            nat(host) == null
                ? address
                : new PeerAddress(
                    FIRST_PRIVATE.plus(realms[host].hosts.size()).toInetAddress(),
                    address.port())));
  }

  /** A host's own gossip address. */
  public PeerAddress address(int host) {
    return addresses[host];
  }

  /** Gives a host another address; packets on their way to the old one are lost. */
  public void readdress(int host, PeerAddress address) {
    realms[host].hosts.values().remove(host);
    realms[host].hosts.put(address.ip(), host);
    addresses[host] = address;
  }

  /** The NAT in front of a host, or null. */
  public @Nullable NatProfile nat(int host) {
    return realms[host].nat;
  }

  /** Whether packets between two hosts cross a NAT. */
  public boolean translates(int one, int other) {
    return realms[one] != realms[other];
  }

  /** Whether no NAT keeps the first host from opening a connection to the second. */
  public boolean canDial(int from, int to) {
    return !translates(from, to) || realms[to] == outside;
  }

  /** The host that {@code from} reaches at an address without a mapping; 0 for none. */
  public int hostAt(int from, InetAddress ip) {
    Integer near = realms[from].hosts.get(ip);
    return near != null ? near : outside.hosts.getOrDefault(ip, 0);
  }

  /** The source of a TCP connection, as its acceptor sees it. */
  PeerAddress tcpSource(int from, int to) {
    return translates(from, to)
        ? new PeerAddress(realms[from].tables.getLast().address(), addresses[from].port())
        : addresses[from];
  }

  /**
   * Routes a UDP packet; null if it is undeliverable.
   *
   * @param sent false for a dry run, which neither creates nor refreshes mappings
   */
  public @Nullable Arrival udp(int from, int sourcePort, PeerAddress to, boolean sent) {
    PeerAddress source = new PeerAddress(addresses[from].ip(), sourcePort);
    Realm realm = realms[from];
    if (realm.nat != null && !realm.hosts.containsKey(to.ip())) {
      if (!realm.nat.udp() || lans.get(to.ip()) == realm) {
        return null;
      }
      for (NatTable table : realm.tables) {
        source = table.outbound(source, to, sent);
      }
      realm = outside;
    }
    PeerAddress destination = to;
    Realm lan = lans.get(to.ip());
    if (lan != null) {
      for (NatTable table : lan.tables.reversed()) {
        destination = table.inbound(destination, source, sent);
        if (destination == null) {
          return null;
        }
      }
      realm = lan;
    }
    Integer host = realm.hosts.get(destination.ip());
    return host == null ? null : new Arrival(host, source, destination);
  }

  /** Gives a host's NAT a new public address and empty tables. */
  void rebind(int host) {
    Realm lan = realms[host];
    NatProfile nat = Objects.requireNonNull(lan.nat);
    InetAddress address = PUBLIC_BASE.plus(++publicAddresses).toInetAddress();
    lans.values().remove(lan);
    lans.put(address, lan);
    lan.tables.clear();
    if (nat.doubled()) {
      lan.tables.add(new NatTable(world, nat, CARRIER_CUSTOMER));
    }
    lan.tables.add(new NatTable(world, nat, address));
  }
}
