package io.weft.simulator.network;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.security.identity.NodeId;
import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Models the agent's TCP transport over a {@link Fabric}. Links are ordered and reliable, stall
 * while there is no path, and close after 15 s of silence.
 */
public final class FabricLinks {
  /** The transport's keepalive timeout. */
  public static final long DEAD_LINK_NANOS = 15_000_000_000L;

  /** The transport's dial timeout. */
  static final long DIAL_NANOS = 5_000_000_000L;

  /** TCP's initial retransmission timeout, which doubles (RFC 6298, with Linux's minimum). */
  private static final long RESEND_NANOS = 200_000_000L;

  /** Linux resends an unanswered SYN at this interval (tcp_syn_linear_timeouts). */
  private static final long SYN_RESEND_NANOS = 1_000_000_000L;

  private final World world;
  private final Fabric fabric;
  private final FabricHost[] hosts;
  private final Addressing addressing;
  private final PathFaults faults;
  private final Keepalives keepalives;
  private final long[] lives;
  private final List<FabricLink> links = new ArrayList<>();
  private final List<Map<Long, FabricLink>> linksByHost = new ArrayList<>();
  private final boolean[] frozen;
  private long nextAcceptedId = 1;

  FabricLinks(World world, Fabric fabric, FabricHost[] hosts) {
    this.world = world;
    this.fabric = fabric;
    this.hosts = hosts;
    addressing = fabric.addressing();
    faults = fabric.faults();
    keepalives = new Keepalives(world, hosts);
    lives = new long[hosts.length];
    frozen = new boolean[hosts.length];
    for (int i = 0; i < hosts.length; i++) {
      linksByHost.add(new TreeMap<>());
    }
  }

  /** A host's NAT gets a new public address, which silently breaks the links through it. */
  public void rebind(int host) {
    addressing.rebind(host);
    for (FabricLink link : List.copyOf(links)) {
      if (addressing.translates(host, link.hosts[0])
          != addressing.translates(host, link.hosts[1])) {
        link.unmapped = true;
        cut(link);
      }
    }
  }

  /** Applies changed blocks to the open links. */
  public void pathsChanged() {
    for (FabricLink link : List.copyOf(links)) {
      pathChanged(link);
    }
  }

  /** Whether the two have a link that is open at both ends and not stalled. */
  public boolean linked(int one, int other) {
    return linksByHost.get(one).values().stream()
        .anyMatch(link ->
            (link.hosts[0] == other || link.hosts[1] == other)
                && link.open[0]
                && link.open[1]
                && !link.cut);
  }

  /** Records a process start, which invalidates the host's old links. */
  public void started(int number) {
    lives[number]++;
  }

  /**
   * Records a process exit.
   *
   * @param silently the machine went down too, so peers see no close
   */
  public void stopped(int number, boolean silently) {
    lives[number]++;
    frozen[number] = false;
    for (FabricLink link : List.copyOf(linksByHost.get(number).values())) {
      int end = link.hosts[FabricLink.DIALLER] == number ? FabricLink.DIALLER : FabricLink.ACCEPTOR;
      link.open[end] = false;
      if (silently) {
        cut(link);
      } else {
        transmit(link, end, FabricLink.Sent.END);
      }
    }
    linksByHost.get(number).clear();
  }

  /** Pauses or resumes a process. */
  public void freeze(int number, boolean on) {
    frozen[number] = on;
    for (FabricLink link : List.copyOf(linksByHost.get(number).values())) {
      pathChanged(link);
    }
  }

  /** Opens a link; reports {@code dialed} or {@code dialFailed}. */
  public void dial(int from, long linkId, PeerAddress address, @Nullable NodeId expected) {
    connect(from, linkId, address, expected, false);
  }

  /** Opens a link without a certificate. */
  public void dialAsJoiner(int from, long linkId, PeerAddress address) {
    connect(from, linkId, address, null, true);
  }

  /**
   * Reports whether a TCP connection succeeds. The kernel accepts one even for a paused process.
   */
  public void checkPort(int from, PeerAddress address, Runnable open, Runnable silent) {
    int to = addressing.hostAt(from, address.ip());
    boolean accepts =
        to != 0
            && to != from
            && faults.tcpPasses(from, to)
            && address.equals(addressing.address(to))
            && (hosts[to].door() == FabricHost.Door.OPEN
                || hosts[to].door() == FabricHost.Door.FROZEN);
    long openNanos = accepts ? 2 * fabric.latencies[from][to].median() : Long.MAX_VALUE;
    long silentNanos = Transport.PORT_SILENCE_MILLIS * 1_000_000L;
    if (accepts) {
      world.after(openNanos, open::run);
    }
    if (openNanos > silentNanos) {
      world.after(silentNanos, silent::run);
    }
  }

  private void connect(
      int from, long linkId, PeerAddress address, @Nullable NodeId expected, boolean anonymous) {
    long life = lives[from];
    int to = addressing.hostAt(from, address.ip());
    if (to == 0 || to == from) {
      world.after(DIAL_NANOS, () -> refuse(from, life, linkId, "no response"));
      return;
    }
    long there = fabric.latency(from, to, Fabric.HEADER_BYTES);
    PeerAddress sender = addressing.tcpSource(from, to);
    long deadlineNanos = world.nowNanos() + there + DIAL_NANOS;
    Runnable timeOut =
        () -> world.at(deadlineNanos, () -> refuse(from, life, linkId, "no response"));
    Runnable arrived =
        () -> {
          switch (address.equals(addressing.address(to))
              ? hosts[to].door()
              : FabricHost.Door.DEAD) {
            case DEAD, FROZEN -> timeOut.run();
            case CLOSED ->
                world.after(
                    fabric.latency(to, from, Fabric.HEADER_BYTES),
                    () -> refuse(from, life, linkId, "connection refused"));
            case OPEN -> handshake(from, life, sender, linkId, to, expected, anonymous);
          }
        };
    world.after(there, () -> sendSyn(from, to, deadlineNanos, arrived, timeOut));
  }

  /** Resends a blocked SYN, so that a dial from before a heal can still succeed. */
  private void sendSyn(int from, int to, long deadlineNanos, Runnable arrived, Runnable timeOut) {
    if (faults.tcpPasses(from, to)) {
      arrived.run();
    } else if (world.nowNanos() + SYN_RESEND_NANOS < deadlineNanos) {
      world.after(SYN_RESEND_NANOS, () -> sendSyn(from, to, deadlineNanos, arrived, timeOut));
    } else {
      timeOut.run();
    }
  }

  private void handshake(
      int from,
      long life,
      PeerAddress sender,
      long linkId,
      int to,
      @Nullable NodeId expected,
      boolean anonymous) {
    // TLS takes two more round trips.
    long shake = 4 * fabric.latencies[from][to].median();
    NodeId found = hosts[to].identity();
    long toLife = lives[to];
    Runnable finish =
        () -> {
          boolean there =
              faults.tcpPasses(from, to)
                  && lives[to] == toLife
                  && hosts[to].door() == FabricHost.Door.OPEN;
          if (lives[from] != life) {
            return;
          }
          if (!there) {
            world.after(DIAL_NANOS, () -> refuse(from, life, linkId, "no response"));
          } else if (expected != null && !expected.equals(found)) {
            refuse(from, life, linkId, "another host answered");
          } else {
            open(from, sender, linkId, to, anonymous);
          }
        };
    world.after(
        shake,
        () -> compute(from, to, finish, () -> refuse(from, life, linkId, "handshake timed out")));
  }

  /**
   * Runs a handshake's computation at both ends. Their CPU time is spent even if the handshake
   * times out.
   */
  private void compute(int from, int to, Runnable finish, Runnable timeout) {
    boolean[] ended = {false};
    Consumer<Runnable> end =
        outcome -> {
          if (!ended[0]) {
            ended[0] = true;
            outcome.run();
          }
        };
    hosts[to].handshake(() -> {
      if (!ended[0]) {
        hosts[from].handshake(() -> end.accept(finish));
      }
    });
    if (!ended[0]) {
      world.after(DEAD_LINK_NANOS, () -> end.accept(timeout));
    }
  }

  private void open(int from, PeerAddress sender, long linkId, int to, boolean anonymous) {
    long acceptedId = nextAcceptedId;
    nextAcceptedId += 2;
    FabricLink link =
        new FabricLink(from, to, linkId, acceptedId, lives[from], lives[to], anonymous);
    link.open[FabricLink.DIALLER] = true;
    link.open[FabricLink.ACCEPTOR] = true;
    links.add(link);
    keepalives.start(link);
    linksByHost.get(from).put(linkId, link);
    linksByHost.get(to).put(acceptedId, link);
    fabric.trace(2, from, to, 0);
    if (anonymous) {
      hosts[to].joinerAccepted(acceptedId, sender);
    } else {
      hosts[to].accepted(acceptedId, hosts[from].identity(), sender);
    }
    hosts[from].dialed(linkId, hosts[to].identity());
  }

  private void refuse(int from, long life, long linkId, String cause) {
    if (lives[from] == life) {
      fabric.trace(4, from, from, 0);
      hosts[from].dialFailed(linkId, cause);
    }
  }

  /**
   * Sends on a link, unless it is closed.
   *
   * @param weight the simulated size; differs from the length only where that is nondeterministic
   */
  public void send(int from, long linkId, Channel channel, byte[] bytes, int weight) {
    FabricLink link = linksByHost.get(from).get(linkId);
    if (link == null) {
      return;
    }
    int end = end(link, from, linkId);
    fabric.tap.sent(from, link.hosts[1 - end], channel, weight);
    if (link.bytesOnTheWay[end] + weight > FabricLink.MAX_BYTES_ON_THE_WAY) {
      closeEnd(link, end, "the peer is reading too slowly");
    } else {
      transmit(link, end, new FabricLink.Sent(channel, bytes, weight, world.nowNanos()));
    }
  }

  /** Closes a link; the peer notices once there is a path. */
  public void close(int from, long linkId) {
    FabricLink link = linksByHost.get(from).remove(linkId);
    if (link != null) {
      int end = end(link, from, linkId);
      link.open[end] = false;
      transmit(link, end, FabricLink.Sent.END);
    }
  }

  private void transmit(FabricLink link, int end, FabricLink.Sent sent) {
    link.sentNanos[end] = world.nowNanos();
    link.onTheWay(end).addLast(sent);
    link.bytesOnTheWay[end] += sent.weight();
    world.at(arrival(link, end, sent.weight()), () -> arrive(link, end));
  }

  private long arrival(FabricLink link, int end, int bytes) {
    int from = link.hosts[end];
    int to = link.hosts[1 - end];
    long delay = fabric.latency(from, to, bytes);
    double base = fabric.profiles[from][to].loss();
    double loss = faults.loss(base, from, to);
    long resend = RESEND_NANOS;
    while (loss > 0 && resend < DEAD_LINK_NANOS && fabric.randoms[from].nextDouble() < loss) {
      delay += resend;
      resend *= 2;
      loss = faults.lossAt(world.nowNanos() + delay, base, from, to);
    }
    link.lastArrivalNanos[end] = Math.max(world.nowNanos() + delay, link.lastArrivalNanos[end] + 1);
    if (link.lastArrivalNanos[end] - world.nowNanos() > DEAD_LINK_NANOS) {
      armKeepalive(link, 1 - end, world.nowNanos());
    }
    return link.lastArrivalNanos[end];
  }

  /** Delivers the oldest message in flight, unless the link is cut or held. */
  private void arrive(FabricLink link, int end) {
    if (link.cut) {
      link.stalled[end]++;
      return;
    }
    if (fabric.held().holds(link.hosts[end], link.hosts[1 - end])) {
      fabric.held().add(link.hosts[end], link.hosts[1 - end], () -> arrive(link, end));
      return;
    }
    FabricLink.Sent sent = link.onTheWay(end).removeFirst();
    link.bytesOnTheWay[end] -= sent.weight();
    int other = 1 - end;
    int to = link.hosts[other];
    link.heardNanos[other] = world.nowNanos();
    Channel channel = sent.channel();
    if (channel == null) {
      closeEnd(link, other, "closed by the peer");
      links.remove(link);
    } else if (link.open[other] && lives[to] == link.lives[other]) {
      fabric.trace(5, link.hosts[end], to, sent.weight() * 8L + channel.code());
      fabric.tap.arrived(link.hosts[end], to, channel, world.nowNanos() - sent.sentNanos());
      hosts[to].message(link.linkIds[other], channel, sent.bytes());
    }
  }

  private void closeEnd(FabricLink link, int end, String cause) {
    int host = link.hosts[end];
    if (link.open[end] && lives[host] == link.lives[end]) {
      link.open[end] = false;
      linksByHost.get(host).remove(link.linkIds[end]);
      if (!link.open[1 - end]) {
        links.remove(link);
      }
      fabric.trace(6, host, link.hosts[1 - end], 0);
      hosts[host].closed(link.linkIds[end], cause);
    }
  }

  private void pathChanged(FabricLink link) {
    int a = link.hosts[FabricLink.DIALLER];
    int b = link.hosts[FabricLink.ACCEPTOR];
    boolean gone = link.unmapped || lives[a] != link.lives[0] || lives[b] != link.lives[1];
    if (!faults.tcpPasses(a, b) || frozen[a] || frozen[b]) {
      cut(link);
    } else if (link.cut && !gone) {
      link.cut = false;
      // With TCP's backoff, recovery takes up to as long as the outage.
      long away = world.nowNanos() - link.cutNanos;
      for (int end = 0; end < 2; end++) {
        int sender = end;
        long found = world.nowNanos() + fabric.randoms[link.hosts[end]].nextLong(away + 1);
        link.lastArrivalNanos[end] = Math.max(link.lastArrivalNanos[end], found);
        world.at(found, () -> foundAgain(link, 1 - sender));
        for (; link.stalled[end] > 0; link.stalled[end]--) {
          world.at(arrival(link, end, 0), () -> arrive(link, sender));
        }
      }
    }
  }

  private void cut(FabricLink link) {
    if (link.cut) {
      return;
    }
    link.cut = true;
    link.cutNanos = world.nowNanos();
    armKeepalive(link, FabricLink.DIALLER, world.nowNanos());
    armKeepalive(link, FabricLink.ACCEPTOR, world.nowNanos());
  }

  private void foundAgain(FabricLink link, int end) {
    if (!link.cut) {
      link.heardNanos[end] = world.nowNanos();
    }
  }

  /** Closes the link if this end receives nothing within the keepalive timeout. */
  private void armKeepalive(FabricLink link, int end, long sinceNanos) {
    world.at(
        sinceNanos + DEAD_LINK_NANOS,
        () -> {
          boolean waits = link.cut || !link.onTheWay(1 - end).isEmpty();
          if (link.heardNanos[end] <= sinceNanos) {
            links.remove(link);
            closeEnd(link, FabricLink.DIALLER, "peer keepalive timed out");
            closeEnd(link, FabricLink.ACCEPTOR, "peer keepalive timed out");
          } else if (waits && link.open[end]) {
            armKeepalive(link, end, link.heardNanos[end]);
          }
        });
  }

  private int end(FabricLink link, int host, long linkId) {
    return link.hosts[FabricLink.DIALLER] == host && link.linkIds[FabricLink.DIALLER] == linkId
        ? FabricLink.DIALLER
        : FabricLink.ACCEPTOR;
  }
}
