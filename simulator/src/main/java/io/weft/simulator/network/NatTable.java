package io.weft.simulator.network;

import io.weft.gossip.PeerAddress;
import io.weft.simulator.world.World;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * One NAT's UDP mappings, modelled on Linux masquerading: only the exact remote address and port
 * may reply, and packets in either direction refresh a mapping.
 */
final class NatTable {
  private static final int FIRST_PORT = 1024;
  private static final int PORTS = 65_536;

  private static final class Mapping {
    final PeerAddress inside;
    final PeerAddress remote;
    final PeerAddress outside;
    long usedNanos;

    Mapping(PeerAddress inside, PeerAddress remote, PeerAddress outside) {
      this.inside = inside;
      this.remote = remote;
      this.outside = outside;
    }
  }

  private final World world;
  private final NatProfile profile;
  private final InetAddress address;
  private final RandomGenerator random;
  private final List<Mapping> mappings = new ArrayList<>();

  NatTable(World world, NatProfile profile, InetAddress address) {
    this.world = world;
    this.profile = profile;
    this.address = address;
    random = world.random().stream("nat-" + address.getHostAddress(), profile.hosts().getFirst());
  }

  InetAddress address() {
    return address;
  }

  /**
   * Translates the source of an outbound packet. Only a packet that is {@code sent} leaves state.
   */
  PeerAddress outbound(PeerAddress inside, PeerAddress remote, boolean sent) {
    Mapping mapping = find(m -> m.inside.equals(inside) && m.remote.equals(remote));
    if (mapping == null) {
      mapping = new Mapping(inside, remote, allocate(inside, remote));
      if (sent) {
        mappings.addFirst(mapping);
      }
    }
    if (sent) {
      mapping.usedNanos = world.nowNanos();
    }
    return mapping.outside;
  }

  /** Translates the destination of an inbound packet; null if no mapping admits it. */
  @Nullable PeerAddress inbound(PeerAddress outside, PeerAddress remote, boolean sent) {
    Mapping mapping = find(m -> m.outside.equals(outside) && m.remote.equals(remote));
    if (mapping == null) {
      return null;
    }
    if (sent) {
      mapping.usedNanos = world.nowNanos();
    }
    return mapping.inside;
  }

  private PeerAddress allocate(PeerAddress inside, PeerAddress remote) {
    Mapping sibling = find(m -> m.inside.equals(inside));
    PeerAddress outside =
        profile.randomPorts()
            ? randomPort()
            : sibling == null ? new PeerAddress(address, inside.port()) : sibling.outside;
    while (inbound(outside, remote, false) != null) {
      outside = randomPort();
    }
    return outside;
  }

  private PeerAddress randomPort() {
    return new PeerAddress(address, random.nextInt(FIRST_PORT, PORTS));
  }

  private @Nullable Mapping find(Predicate<Mapping> wanted) {
    long oldest = world.nowNanos() - profile.timeoutMillis() * 1_000_000;
    mappings.removeIf(mapping -> mapping.usedNanos < oldest);
    return mappings.stream().filter(wanted).findFirst().orElse(null);
  }
}
