package io.weft.simulator.network;

import io.weft.simulator.world.World;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * The network between hosts 0 to N-1. Datagrams are lost randomly, or if the path is blocked at
 * sending or arrival. Links behave like TCP: a partition delays their messages and eventually
 * closes them.
 */
public final class SimNetwork {
  private final World world;
  private final NetworkProfile profile;
  private final Distance distance;
  private final List<Host> hosts = new ArrayList<>();
  private final List<SimLink> links = new ArrayList<>();

  /** Per-pair latency. */
  public interface Distance {
    /** The datagram latency added to the profile's. */
    long nanos(int from, int to);
  }

  private static final class Host {
    final Endpoint endpoint;
    final RandomGenerator latency;
    final RandomGenerator loss;

    /** The number of crashes so far. */
    long generations;

    /** By the host's own id of the link. */
    final Map<Long, SimLink> links = new TreeMap<>();

    Host(Endpoint endpoint, RandomGenerator latency, RandomGenerator loss) {
      this.endpoint = endpoint;
      this.latency = latency;
      this.loss = loss;
    }
  }

  /** {@code [from][to]}; null when nothing is blocked. */
  private boolean @Nullable [][] blocked;

  private long nextAcceptedId = 1;
  private long datagramsSent;
  private long datagramBytes;

  public SimNetwork(World world, NetworkProfile profile) {
    this(world, profile, (from, to) -> 0);
  }

  public SimNetwork(World world, NetworkProfile profile, Distance distance) {
    this.world = world;
    this.profile = profile;
    this.distance = distance;
  }

  /** Adds a host and returns its number. */
  public int attach(Endpoint endpoint) {
    int host = hosts.size();
    hosts.add(
        new Host(
            endpoint, world.random().stream("latency", host), world.random().stream("loss", host)));
    return host;
  }

  public long datagramsSent() {
    return datagramsSent;
  }

  public long datagramBytes() {
    return datagramBytes;
  }

  /** Replaces the blocked paths, indexed as {@code [from][to]}. */
  public void block(boolean[][] paths) {
    boolean[][] copy = new boolean[paths.length][];
    for (int from = 0; from < paths.length; from++) {
      copy[from] = paths[from].clone();
    }
    blocked = copy;
    for (SimLink link : List.copyOf(links)) {
      pathChanged(link);
    }
  }

  /** Drops a crashed host's links without notifying its peers. */
  public void crashed(int host) {
    hosts.get(host).generations++;
    for (SimLink link : hosts.get(host).links.values()) {
      int end = link.hosts[SimLink.DIALLER] == host ? SimLink.DIALLER : SimLink.ACCEPTOR;
      link.open[end] = false;
      cut(link);
    }
    hosts.get(host).links.clear();
  }

  /** Sends a datagram; it may be lost. */
  public void sendDatagram(int from, int to, byte[] payload) {
    datagramsSent++;
    datagramBytes += payload.length;
    Host sender = hosts.get(from);
    boolean lost = sender.loss.nextDouble() < profile.loss();
    long delay = latency(sender) + distance.nanos(from, to);
    if (lost || isBlocked(from, to)) {
      return;
    }
    world.after(
        delay,
        () -> {
          Endpoint receiver = hosts.get(to).endpoint;
          if (!isBlocked(from, to) && receiver.running()) {
            trace(1, from, to, payload);
            receiver.datagram(from, payload);
          }
        });
  }

  /** Opens a link, resulting in {@code dialed} or {@code dialFailed}. */
  public void dial(int from, long linkId, int to) {
    long generation = hosts.get(from).generations;
    long there = latency(from);
    if (!path(from, to)) {
      world.after(
          profile.dialTimeoutNanos(), () -> refuse(from, generation, linkId, "no response"));
      return;
    }
    world.after(there, () -> arrive(from, generation, linkId, to));
  }

  private void arrive(int from, long generation, long linkId, int to) {
    if (!path(from, to) || !hosts.get(to).endpoint.running()) {
      world.after(
          profile.dialTimeoutNanos(), () -> refuse(from, generation, linkId, "no response"));
      return;
    }
    long acceptedId = nextAcceptedId;
    nextAcceptedId += 2;
    SimLink link =
        new SimLink(
            from, to, linkId, acceptedId, new long[] {generation, hosts.get(to).generations});
    link.open[SimLink.ACCEPTOR] = true;
    links.add(link);
    hosts.get(to).links.put(acceptedId, link);
    trace(2, from, to, null);
    hosts.get(to).endpoint.accepted(acceptedId, from);
    world.after(latency(to), () -> answer(link));
  }

  private void answer(SimLink link) {
    int from = link.hosts[SimLink.DIALLER];
    long linkId = link.linkIds[SimLink.DIALLER];
    if (hosts.get(from).generations != link.generations[SimLink.DIALLER]) {
      cut(link);
    } else if (!link.open[SimLink.ACCEPTOR]) {
      refuse(from, link.generations[SimLink.DIALLER], linkId, "closed by the peer");
    } else {
      link.open[SimLink.DIALLER] = true;
      hosts.get(from).links.put(linkId, link);
      trace(3, from, link.hosts[SimLink.ACCEPTOR], null);
      hosts.get(from).endpoint.dialed(linkId, link.hosts[SimLink.ACCEPTOR]);
      pathChanged(link);
    }
  }

  private void refuse(int from, long generation, long linkId, String cause) {
    if (hosts.get(from).generations == generation) {
      trace(4, from, from, null);
      hosts.get(from).endpoint.dialFailed(linkId, cause);
    }
  }

  /** Sends on a link; nothing happens when the link is gone. */
  public void send(int from, long linkId, byte[] payload) {
    SimLink link = hosts.get(from).links.get(linkId);
    if (link == null) {
      return;
    }
    int end = end(link, from, linkId);
    if (link.inFlight(end).size() >= SimLink.MAX_IN_FLIGHT) {
      closeEnd(link, end, "the peer is reading too slowly");
    } else {
      transmit(link, end, payload);
    }
  }

  /** Closes a link. The peer is notified once a path exists. */
  public void close(int from, long linkId) {
    SimLink link = hosts.get(from).links.remove(linkId);
    if (link != null) {
      int end = end(link, from, linkId);
      link.open[end] = false;
      transmit(link, end, SimLink.END);
    }
  }

  private void transmit(SimLink link, int end, byte[] payload) {
    link.inFlight(end).addLast(payload);
    world.at(arrival(link, end), () -> arrive(link, end));
  }

  private long arrival(SimLink link, int end) {
    long time = world.nowNanos() + latency(link.hosts[end]);
    link.lastArrivalNanos[end] = Math.max(time, link.lastArrivalNanos[end] + 1);
    return link.lastArrivalNanos[end];
  }

  /** Delivers the oldest message in flight, unless the link is partitioned. */
  @SuppressWarnings("ReferenceEquality")
  private void arrive(SimLink link, int end) {
    if (link.cut) {
      link.stalled[end]++;
      return;
    }
    byte[] payload = link.inFlight(end).removeFirst();
    int other = 1 - end;
    if (payload == SimLink.END) {
      closeEnd(link, other, "closed by the peer");
      links.remove(link);
    } else if (link.open[other] && hosts.get(link.hosts[other]).endpoint.running()) {
      trace(5, link.hosts[end], link.hosts[other], payload);
      hosts.get(link.hosts[other]).endpoint.message(link.linkIds[other], payload);
    }
  }

  private void closeEnd(SimLink link, int end, String cause) {
    int host = link.hosts[end];
    if (link.open[end] && hosts.get(host).generations == link.generations[end]) {
      link.open[end] = false;
      hosts.get(host).links.remove(link.linkIds[end]);
      if (!link.open[1 - end]) {
        links.remove(link);
      }
      trace(6, host, link.hosts[1 - end], null);
      hosts.get(host).endpoint.closed(link.linkIds[end], cause);
    }
  }

  private void pathChanged(SimLink link) {
    int a = link.hosts[SimLink.DIALLER];
    int b = link.hosts[SimLink.ACCEPTOR];
    boolean bothRun =
        hosts.get(a).generations == link.generations[0]
            && hosts.get(b).generations == link.generations[1];
    if (!path(a, b) || !bothRun) {
      cut(link);
    } else if (link.cut) {
      link.cut = false;
      for (int end = 0; end < 2; end++) {
        int sender = end;
        for (; link.stalled[end] > 0; link.stalled[end]--) {
          world.at(arrival(link, end), () -> arrive(link, sender));
        }
      }
    }
  }

  private void cut(SimLink link) {
    if (link.cut) {
      return;
    }
    link.cut = true;
    int cut = ++link.cuts;
    world.after(
        profile.deadLinkNanos(),
        () -> {
          if (link.cut && link.cuts == cut) {
            links.remove(link);
            closeEnd(link, SimLink.DIALLER, "peer keepalive timed out");
            closeEnd(link, SimLink.ACCEPTOR, "peer keepalive timed out");
          }
        });
  }

  /** A link needs both directions. */
  private boolean path(int from, int to) {
    return !isBlocked(from, to) && !isBlocked(to, from);
  }

  private boolean isBlocked(int from, int to) {
    boolean[][] now = blocked;
    return now != null && now[from][to];
  }

  private int end(SimLink link, int host, long linkId) {
    return link.hosts[SimLink.DIALLER] == host && link.linkIds[SimLink.DIALLER] == linkId
        ? SimLink.DIALLER
        : SimLink.ACCEPTOR;
  }

  private long latency(int from) {
    return latency(hosts.get(from));
  }

  private long latency(Host from) {
    long spread = profile.maxLatencyNanos() - profile.minLatencyNanos();
    return profile.minLatencyNanos() + from.latency.nextLong(spread + 1);
  }

  private void trace(int kind, int from, int to, byte @Nullable [] payload) {
    world.trace().add(kind);
    world.trace().add((long) from << 32 | to);
    if (payload != null) {
      world.trace().add(payload);
    }
  }
}
