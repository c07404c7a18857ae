package io.weft.overlay.config;

import io.weft.overlay.config.ValueType.Choice;
import io.weft.overlay.config.ValueType.Duration;
import io.weft.overlay.config.ValueType.Flag;
import io.weft.overlay.config.ValueType.Pairs;
import io.weft.overlay.config.ValueType.Size;
import io.weft.overlay.config.ValueType.Text;
import io.weft.overlay.config.ValueType.Texts;
import io.weft.overlay.config.ValueType.Whole;
import io.weft.overlay.records.RecordLimits;
import io.weft.overlay.registry.state.FeatureLevel;
import java.util.List;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.regex.Pattern;

/** The single definition of all keys, for parsing, validation and documentation. */
final class Schema {
  private static final long SECOND = 1_000;
  private static final long MINUTE = 60 * SECOND;
  private static final long HOUR = 60 * MINUTE;
  private static final long DAY = 24 * HOUR;

  /**
   * The shortest quarantine. It leaves a host ample time to learn of its blocks' release, or of its
   * own isolation.
   */
  private static final long MIN_QUARANTINE = 10 * SECOND;

  private static final int MAX_SEEDS = 64;

  /** Room for a VXLAN and ESP header over an inner packet of 1280 bytes. */
  private static final int MIN_UNDERLAY_MTU = 1400;

  private static final int MAX_UNDERLAY_MTU = 65_000;

  private static final Text ABSOLUTE_PATH =
      new Text(Pattern.compile("/[^\\x00-\\x1f]*"), "an absolute path");
  private static final Text OPTIONAL_PATH =
      new Text(Pattern.compile("|" + ABSOLUTE_PATH.pattern()), "an absolute path, or empty");
  private static final Text SEED =
      new Text(
          Pattern.compile("(\\[[0-9a-fA-F:.]+]|[A-Za-z0-9][A-Za-z0-9.-]*)(:[0-9]{1,5})?"),
          "an address or host name, with or without a port, such as 10.0.0.1:7940 or [fd00::1]:7940");

  static final List<ConfigKey> KEYS =
      List.of(
          key(
              "name",
              name("the system hostname", "[A-Za-z0-9][A-Za-z0-9._-]{0,62}"),
              "",
              "Display name of this host. Empty: the system hostname."),
          key(
              "cluster",
              clusterName(),
              "weft",
              "Cluster name, set once by `weft init`; keeps clusters separate. If set on another host,"
                  + " `weft join` and the agent require it to match."),
          key(
              "dataDir",
              ABSOLUTE_PATH,
              "/var/lib/weft",
              "Directory for the host key, registry and endpoint state; mode 0700."),
          key("socket", ABSOLUTE_PATH, "/run/weft/weft.sock", "Unix socket of the agent API."),
          key(
              "advertise",
              address(),
              "",
              "Address that peers use to reach this host, and its tunnel endpoint. Empty: detected"
                  + " from the route to the seeds, and updated when the host's address changes."),
          key(
              "bind",
              new ValueType.Address("the same as advertise"),
              "",
              "Behind NAT: the local address that the advertised address is forwarded to."),
          key(
              "driver",
              new Choice(List.of("auto", "kernel", "user", "clear")),
              "auto",
              "Data plane driver: ESP in the kernel, ESP in userspace, or no encryption (clear)."),
          key(
              "underlayMtu",
              new Size(MIN_UNDERLAY_MTU, MAX_UNDERLAY_MTU, "the interface's MTU"),
              "0B",
              "Upper limit on the MTU of the network between the hosts, which is otherwise detected."),
          number(
              "floodLimit",
              "1000",
              0,
              10_000_000,
              "Broadcast and multicast frames per second that each endpoint may send. 0: no limit."),
          new ConfigKey(
              "seeds",
              new Texts(SEED, MAX_SEEDS),
              List.of(),
              "Members to contact at startup, in addition to previously known members."),
          new ConfigKey(
              "labels",
              new Pairs(RecordLimits.MAX_HOST_LABELS, RecordLimits.MAX_HOST_LABEL_BYTES),
              List.of(),
              "Labels of this host, such as its region."),
          number(
              "maxFeatureLevel",
              Integer.toString(FeatureLevel.SUPPORTED),
              FeatureLevel.OLDEST,
              FeatureLevel.SUPPORTED,
              "Highest feature level that this host advertises. Set it to the cluster's current level to keep a rollback possible during an upgrade."),
          number(
              "mesh.fullMeshLimit",
              "32",
              1,
              16_384,
              "Largest cluster in which every host keeps a link and a tunnel to every other. Above it, both are made on demand."),
          duration(
              "mesh.tunnelIdle",
              "5m",
              5_000,
              DAY,
              "How long an on-demand tunnel stays open without traffic."),
          key("gossip.port", port(), "7940", "UDP and TCP port for gossip and links."),
          duration(
              "gossip.probeInterval",
              "1s",
              50,
              MINUTE,
              "Interval between failure detector probes. Each interval probes one member, and up to"
                  + " twenty more after a member fails all probes."),
          duration(
              "gossip.probeTimeout",
              "500ms",
              10,
              MINUTE,
              "Time to wait for an ack before probing indirectly. Once the round-trip time is known,"
                  + " three round trips are used, at least 100 ms."),
          number(
              "gossip.indirectProbes", "3", 0, 16, "Number of members used for an indirect probe."),
          number(
              "gossip.suspicionMultiplier",
              "4",
              1,
              32,
              "Minimum suspicion timeout in probe intervals, scaled by log10 of the cluster size. A"
                  + " suspicion shared by three members times out after 2.5 intervals."),
          number(
              "gossip.suspicionMaxMultiplier",
              "3",
              1,
              32,
              "Multiplier for the timeout of an unconfirmed suspicion."),
          number(
              "gossip.localHealthMax",
              "4",
              0,
              16,
              "Limit on how far poor local health extends a node's probe timeout and interval"
                  + " (Lifeguard)."),
          duration(
              "gossip.gossipInterval",
              "200ms",
              10,
              MINUTE,
              "Interval between gossip rounds while updates are pending."),
          number(
              "gossip.gossipNodes",
              "3",
              1,
              16,
              "Number of members to gossip to per round; doubled while records are backlogged."),
          number(
              "gossip.retransmitMultiplier",
              "4",
              1,
              16,
              "Retransmissions of each update, scaled by log10 of the cluster size."),
          duration(
              "gossip.syncInterval",
              "10s",
              100,
              HOUR,
              "Interval between anti-entropy exchanges with a random member."),
          key(
              "gossip.datagramBudget",
              new Size(600, 1400, ""),
              "1200B",
              "Maximum size of a gossip datagram before encryption."),
          duration(
              "gossip.deadRetention",
              "1d",
              MINUTE,
              30 * DAY,
              "Retention time for members that left. Failed members are retained indefinitely."),
          duration(
              "gossip.tombstone",
              "1h",
              MINUTE,
              30 * DAY,
              "Retention time for tombstones of deleted records."),
          duration(
              "gossip.superseded",
              "30s",
              100,
              HOUR,
              "How long records from a member's previous generation are kept after the last republished"
                  + " one arrives. At least three sync intervals or 30s apply, whichever is shorter."),
          duration(
              "gossip.reconnectMin",
              "500ms",
              10,
              HOUR,
              "Initial reconnect backoff for a lost link. Doubles after each attempt, with full jitter."),
          duration(
              "gossip.reconnectMax",
              "10s",
              10,
              HOUR,
              "Maximum reconnect backoff. If several hosts share an address, it is multiplied by"
                  + " their number for all but the latest."),
          duration(
              "gossip.deadProbeMax",
              "3s",
              10,
              HOUR,
              "Maximum interval between probes of a failed member or a seed."),
          duration(
              "gossip.leaveLinger",
              "1s",
              10,
              MINUTE,
              "How long a leaving node keeps announcing its departure."),
          duration(
              "gossip.refutationHold",
              "30s",
              0,
              10 * MINUTE,
              "Flap damping: a member with poor connectivity that is repeatedly declared failed stays"
                  + " out until it has been stable for this long, and at most 120 times this long. 0s"
                  + " disables damping."),
          key(
              "admin.port",
              port(),
              "7941",
              "TCP port for the dashboard, metrics and health checks."),
          key(
              "admin.bind",
              new ValueType.Address("loopback only", true),
              "",
              "Also serve metrics and health checks on this address, without authentication; 0.0.0.0 for all. The dashboard stays on loopback."),
          key(
              "admin.dashboard",
              new Flag(),
              "true",
              "Serve the read-only dashboard, whose URL `weft dashboard` prints."),
          key("esp.port", port(), "7942", "UDP port for ESP in UDP (RFC 3948)."),
          key(
              "esp.crypto",
              new Choice(List.of("auto", "ipsec-mb", "openssl", "jdk")),
              "auto",
              "AES-GCM implementation for the `user` driver. auto: the library that measures fastest"
                  + " at startup, or the JDK if none is installed."),
          key(
              "esp.offloads",
              new Choice(List.of("all", "udp", "none")),
              "all",
              "Segmentation and receive offloads for the `user` driver: everywhere, without inner"
                  + " UDP, or off. Reduce this to work around a faulty kernel or NIC."),
          number(
              "esp.queues",
              "0",
              0,
              64,
              "`user` driver: number of encryption threads (0: half the CPUs, at most 8). `kernel`"
                  + " driver on Linux 6.13 or later: number of CPUs with their own outbound security"
                  + " associations (0: all, at most 8; 1: none)."),
          key(
              "esp.detached",
              new Flag(),
              "true",
              "Run the `user` driver's encryptor as a separate process, so traffic keeps flowing while"
                  + " the agent is down. Has no benefit in a container that exits with the agent."),
          key(
              "relay.enabled",
              new Flag(),
              "true",
              "Forward encrypted traffic between members that have no direct path. A host that declines can still use other relays."),
          number(
              "relay.workerMbits",
              "100",
              0,
              1_000_000,
              "Limit on the frames that this host relays for each worker, in Mbit/s over both directions. 0 means no limit."),
          key(
              "vxlan.port",
              port(),
              "7943",
              "UDP port for VXLAN, used only inside ESP. Must be the same on all hosts."),
          duration(
              "raft.electionTimeout",
              "1s",
              200,
              MINUTE,
              "Time without contact from the leader before a voter starts an election."),
          duration(
              "registry.quarantine",
              "10m",
              MIN_QUARANTINE,
              30 * DAY,
              "Quarantine period before a released or fenced address block is reused; set once by"
                  + " `weft init`."),
          key(
              "docker.enabled",
              new Choice(List.of("auto", "true", "false")),
              "auto",
              "Whether to serve the Docker network and IPAM plugin. auto: if the agent has the default"
                  + " socket or runs in the host's own network namespace."),
          key(
              "docker.socket",
              ABSOLUTE_PATH,
              "/run/docker.sock",
              "Unix socket of the Docker engine."),
          key(
              "docker.pluginSocket",
              ABSOLUTE_PATH,
              "/run/docker/plugins/weft.sock",
              "Unix socket on which the engine finds the plugin; it must be named weft.sock."),
          key(
              "otlp.endpoint",
              new Text(
                  Pattern.compile("|https?://[^\\s@?#]+"),
                  "an http or https URL without credentials or a query, or empty: no export"),
              "",
              "Base URL of an OpenTelemetry collector. Metrics are sent to /v1/metrics below it."),
          duration("otlp.interval", "1m", SECOND, DAY, "Time between exports."),
          duration("otlp.timeout", "10s", 1, DAY, "Time limit for one export."),
          key("otlp.headersFile", OPTIONAL_PATH, "", "File of `Name: value` request headers."),
          key("otlp.certificate", OPTIONAL_PATH, "", "PEM file of the CAs to trust for https."),
          key("otlp.compression", new Choice(List.of("none", "gzip")), "none", "Request encoding."),
          key(
              "otlp.temporality",
              new Choice(List.of("cumulative", "delta")),
              "cumulative",
              "Whether counters report totals, or the change in each interval."),
          new ConfigKey("otlp.attributes", new Pairs(64, 1024), List.of(), "Resource attributes."),
          key(
              "log.level",
              new Choice(List.of("error", "warn", "info", "debug", "trace")),
              "info",
              "Log level."));

  private Schema() {}

  static Optional<ConfigKey> find(String path) {
    return KEYS.stream().filter(k -> k.path().equals(path)).findFirst();
  }

  static List<String> paths() {
    return KEYS.stream().map(ConfigKey::path).toList();
  }

  static SortedSet<String> pathsAndSections() {
    SortedSet<String> all = sections();
    all.addAll(paths());
    return all;
  }

  /** The prefixes of nested keys, such as {@code gossip}. */
  static SortedSet<String> sections() {
    SortedSet<String> sections = new TreeSet<>();
    for (String path : paths()) {
      if (path.indexOf('.') > 0) {
        sections.add(path.substring(0, path.indexOf('.')));
      }
    }
    return sections;
  }

  private static ConfigKey key(String path, ValueType type, String byDefault, String description) {
    return new ConfigKey(path, type, List.of(byDefault), description);
  }

  private static ConfigKey duration(
      String path, String byDefault, long minMillis, long maxMillis, String description) {
    return key(path, new Duration(minMillis, maxMillis), byDefault, description);
  }

  private static ConfigKey number(
      String path, String byDefault, int min, int max, String description) {
    return key(path, new Whole(min, max), byDefault, description);
  }

  private static ValueType port() {
    return new Whole(1, 65_535);
  }

  private static Text name(String whenEmpty, String pattern) {
    return new Text(
        Pattern.compile("|" + pattern),
        "1 to 63 letters, digits, '.', '_' or '-', beginning with a letter or digit, or empty: "
            + whenEmpty);
  }

  private static Text clusterName() {
    return new Text(
        Pattern.compile("[a-z0-9][a-z0-9_.-]{0,62}"),
        "1 to 63 lowercase letters, digits, '.', '_' or '-', beginning with a letter or digit");
  }

  private static ValueType address() {
    return new ValueType.Address("detected automatically");
  }
}
