package io.weft.overlay.config;

import io.weft.gossip.GossipConfig;
import io.weft.overlay.registry.FeatureLevel;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The configuration of one host, checked.
 *
 * @param name empty: the host's own name
 * @param advertise the literal of an IP address; empty: found from the route to the seeds
 * @param bind the literal of this host's own address, where a NAT makes {@code advertise} of it;
 *     else empty
 * @param driver auto, kernel, user or clear
 * @param underlayMtu bytes; 0: the link's own
 * @param seeds an address or host name each, with or without a port
 */
public record WeftConfig(
    String name,
    String cluster,
    Path dataDir,
    Path socket,
    String advertise,
    String bind,
    String driver,
    int underlayMtu,
    List<String> seeds,
    SortedMap<String, String> labels,
    TopologyConfig topology,
    Gossip gossip,
    Admin admin,
    Esp esp,
    Relay relay,
    Vxlan vxlan,
    Raft raft,
    Registry registry,
    Docker docker,
    Log log) {

  /** Copies the collections. */
  public WeftConfig {
    seeds = List.copyOf(seeds);
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
  }

  /** The MTU to use on a link that has this one. */
  public int underlayMtu(int linkMtu) {
    return underlayMtu > 0 ? Math.min(underlayMtu, linkMtu) : linkMtu;
  }

  /** Gossip and links; {@code port} is UDP and TCP. */
  public record Gossip(int port, GossipConfig tuning) {}

  /** Metrics, health and the dashboard; {@code bind} is empty for loopback only. */
  public record Admin(int port, String bind, boolean dashboard) {}

  /** ESP in UDP, and how the {@code user} driver makes it. */
  public record Esp(
      int port, boolean alwaysUdp, String crypto, String offloads, int queues, boolean detached) {}

  /**
   * This host's part in relaying.
   *
   * @param enabled whether it forwards other hosts' traffic
   * @param portsForwarded whether {@code bind} is set, so that a NAT does not hide this host
   */
  public record Relay(boolean enabled, boolean portsForwarded) {
    public static final Relay DEFAULT = new Relay(true, false);
  }

  /** VXLAN inside ESP. */
  public record Vxlan(int port, int floodLimit) {}

  /** Consensus. */
  public record Raft(long electionTimeoutMillis) {}

  /** The registry. */
  public record Registry(long quarantineMillis, int maxFeatureLevel) {
    /** With the highest feature level of this build. */
    public Registry(long quarantineMillis) {
      this(quarantineMillis, FeatureLevel.SUPPORTED);
    }
  }

  /** The Docker driver; {@code enabled} is auto, true or false. */
  public record Docker(String enabled, Path socket, Path pluginSocket) {}

  /** Logging; {@code level} is error, warn, info, debug or trace. */
  public record Log(String level) {}
}
