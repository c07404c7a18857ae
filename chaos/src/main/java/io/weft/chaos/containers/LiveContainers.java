package io.weft.chaos.containers;

import io.weft.chaos.agents.Agents;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.ClusterSpec;
import io.weft.chaos.cluster.ContainerCluster;
import io.weft.chaos.cluster.FileSizeLimit;
import io.weft.chaos.cluster.Guard;
import io.weft.chaos.cluster.HostNetwork;
import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.LogCollector;
import io.weft.chaos.cluster.Namespace;
import io.weft.chaos.cluster.Sweeper;
import io.weft.chaos.image.AgentImage;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import org.testcontainers.DockerClientFactory;

/**
 * Agents in containers. Their data, logs and sockets are in a local directory, and faults are
 * injected into their network namespaces from outside.
 */
public final class LiveContainers implements LiveCluster {
  /** The timeout for an agent's graceful shutdown. */
  private static final long LIMIT_MILLIS = 60_000;

  private static final String DEVICE = DropRules.DEVICE;

  private final SharedFiles files;
  private final LogCollector logs = new LogCollector();
  private final Guard guard;
  private final ContainerCluster cluster;
  private final Agents agents;
  private final Addresses addresses;
  private final DropRules losses;
  private boolean closed;

  private LiveContainers(SharedFiles files, Guard guard, ContainerCluster cluster, String name) {
    this.files = files;
    this.guard = guard;
    this.cluster = cluster;
    this.agents = new Agents(cluster, name);
    this.addresses = new Addresses(cluster);
    TreeMap<String, HostNetwork> networks = new TreeMap<>();
    TreeMap<String, String> macs = new TreeMap<>();
    for (String host : cluster.hosts()) {
      networks.put(host, network(host));
      macs.put(host, device(host, "address"));
    }
    this.losses = new DropRules(networks, macs);
  }

  /**
   * Checks that a container cluster of this size can start.
   *
   * @throws ApiException which says why
   */
  public static void check(int hosts) {
    if (!"root".equals(System.getProperty("user.name"))) {
      throw new ApiException(
          ErrorKind.NOT_PERMITTED,
          "injecting faults into container network namespaces requires root: run this as root");
    }
    if (hosts > ContainerCluster.MAX_HOSTS) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--nodes must be at most %d in containers".formatted(ContainerCluster.MAX_HOSTS));
    }
    if (!DockerClientFactory.instance().isDockerAvailable()) {
      throw new ApiException(
          ErrorKind.REFUSED, "cannot connect to a container engine: start one, or set DOCKER_HOST");
    }
  }

  /**
   * Starts containers and waits until their agents see each other alive. They are removed on close,
   * or when this process exits.
   *
   * @param name distinguishes concurrent runs
   */
  public static LiveContainers up(String name, int hosts) {
    check(hosts);
    SharedFiles files = SharedFiles.create();
    Guard guard = Guard.runs(Sweeper.class, name, files.folder().toString());
    @Nullable ContainerCluster cluster = null;
    try {

      String image =
          new AgentImage(DockerClientFactory.instance().client(), files.folder()).ensure();
      cluster = ContainerCluster.start(image, hosts, name, files::of);
      LiveContainers live = new LiveContainers(files, guard, cluster, name);
      live.agents.form();
      live.isSeenFromHere();
      return live;
    } catch (RuntimeException e) {
      if (cluster != null) {
        cluster.close();
      }
      String words = files.lastWords();
      files.remove();
      guard.close();
      throw new ApiException(ErrorKind.REFUSED, firstLine(e) + words, e);
    }
  }

  /** Checks that the containers are visible from this machine; the engine may be remote. */
  private void isSeenFromHere() {
    for (String host : hosts()) {
      // By its MAC: /sys stays this machine's, whose own device may have the same name, or not.
      String isItsOwn =
          "ip -o link show dev %s | grep -q 'ether %s '".formatted(DEVICE, device(host, "address"));
      if (!Files.exists(socket(host)) || !run(host, isItsOwn)) {
        throw new ClusterException(
            "the containers are running but not visible: the engine must share this machine's"
                + " processes and files");
      }
    }
  }

  private static String firstLine(Exception e) {
    return String.valueOf(e.getMessage()).lines().findFirst().orElse(e.toString());
  }

  @Override
  public List<String> hosts() {
    return cluster.hosts();
  }

  @Override
  public Path socket(String host) {
    return files.socket(host);
  }

  @Override
  public Path data(String host) {
    return files.data(host);
  }

  @Override
  public List<State> states() {
    return hosts().stream().map(this::state).toList();
  }

  private State state(String host) {
    return switch (agents.state(host)) {
      case 'T', 't' -> State.FROZEN;
      case 'X', 'Z' -> State.DEAD;
      default -> State.RUNNING;
    };
  }

  /**
   * Creates a namespace that a sleeping process keeps alive. The host's agent finds it in the
   * container's /proc.
   */
  @Override
  public Namespace newNamespace(String host) {
    String pid =
        told(() ->
            cluster
                .exec(
                    host,
                    "sh",
                    "-c",
                    "setsid busybox unshare -n sleep 1000000 >/dev/null 2>&1 </dev/null & echo $!")
                .outputOrThrow("creating a network namespace")
                .strip());
    Path there = Path.of("/proc", pid, "ns", "net");
    return new Namespace(there, seenFromHere(host, there));
  }

  /**
   * Translates a path in a container to a local one, through /proc/PID/root of the container's
   * first process.
   */
  private Path seenFromHere(String host, Path there) {
    return Path.of(network(host).path()).resolve("../../root" + there).normalize();
  }

  @Override
  public Path process(String host) {
    return seenFromHere(host, Path.of("/proc", agents.pid(host)));
  }

  /** Exhausts or restores an agent's disk space. Its PID is valid only inside its container. */
  @Override
  public void fillDisk(String host, boolean full) {
    String there = cluster.networkNamespace(host).replace("/ns/net", "/ns/pid");
    new FileSizeLimit(String.valueOf(agents.pid(host)), List.of("nsenter", "--pid=" + there))
        .set(full);
  }

  @Override
  public HostNetwork network(String host) {
    return new HostNetwork(cluster.networkNamespace(host));
  }

  private interface Asked<T> {
    T get();
  }

  /** Runs a cluster operation, converting its failure to a user-facing error. */
  private static <T> T told(Asked<T> asked) {
    try {
      return asked.get();
    } catch (ClusterException e) {
      throw new ApiException(ErrorKind.REFUSED, firstLine(e), e);
    }
  }

  /**
   * Signals the agents, skipping any that another fault has killed or already put in that state.
   */
  private void signal(List<String> hosts, String signal, State after) {
    List<String> others =
        hosts.stream().filter(host -> state(host) != State.DEAD && state(host) != after).toList();
    told(() -> {
      others.forEach(host -> agents.signal(host, signal));
      if (after == State.DEAD) { // a frozen one hears of it only when it goes on
        others.stream()
            .filter(host -> state(host) == State.FROZEN)
            .forEach(host -> agents.signal(host, "CONT"));
      }
      agents.await(
          "the agents of " + others + " are " + after,
          LIMIT_MILLIS,
          () -> others.stream().allMatch(host -> state(host) == after));
      return after;
    });
  }

  @Override
  public void kill(List<String> hosts) {
    signal(hosts, "KILL", State.DEAD);
  }

  @Override
  public void kill(String host, Path process) {
    String pid = process.getFileName().toString();
    told(() -> cluster.exec(host, "kill", "-KILL", pid).outputOrThrow("kill -KILL"));
  }

  @Override
  public void terminate(List<String> hosts) {
    signal(hosts, "TERM", State.DEAD);
  }

  @Override
  public void freeze(List<String> hosts) {
    signal(hosts, "STOP", State.FROZEN);
  }

  @Override
  public void thaw(List<String> hosts) {
    signal(hosts, "CONT", State.RUNNING);
  }

  @Override
  public void start(List<String> hosts) {
    told(() -> {
      hosts.stream().filter(host -> state(host) == State.DEAD).forEach(agents::start);
      return hosts;
    });
  }

  @Override
  public void putClocksOff(List<String> hosts, long millis) {
    throw new ApiException(ErrorKind.USAGE, "agents in containers share the machine's clock");
  }

  @Override
  public void cutPower(List<String> hosts) {
    ClusterSpec.of(ClusterSpec.Part.DISKS).checkContainers();
  }

  @Override
  public void stallDisks(List<String> hosts, int millis) {
    ClusterSpec.of(ClusterSpec.Part.DISKS).checkContainers();
  }

  @Override
  public void install(String host, @Nullable Path launcher) {
    new ClusterSpec(Set.of(), launcher).checkContainers();
  }

  @Override
  public void join(List<String> hosts) {
    told(() -> {
      hosts.forEach(host -> agents.joinAnew(host, addresses::of));
      return hosts;
    });
  }

  @Override
  public void renumber(List<String> hosts) {
    hosts.forEach(host -> addresses.renumber(host, network(host)));
  }

  @Override
  public boolean run(String host, String command) {
    return network(host).run(command);
  }

  @Override
  public boolean runAmongProcesses(String host, String command) {
    return told(() -> cluster.exec(host, "sh", "-c", command)).exitCode() == 0;
  }

  @Override
  public void partition(List<List<String>> groups, boolean oneWay, @Nullable String only) {
    losses.partition(groups, oneWay, only);
  }

  @Override
  public void lose(String host, int percent) {
    losses.lose(host, percent);
  }

  @Override
  public void healCuts() {
    losses.healCuts();
  }

  @Override
  public void heal() {
    losses.heal();
  }

  @Override
  public String address(String host) {
    return addresses.of(host);
  }

  @Override
  public boolean reaches(String from, String to, String protocol) {
    return network(from).reaches(address(to), protocol);
  }

  @Override
  public Wire listen(String text) {
    return new ContainerCapture(
        text,
        hosts().stream()
            .collect(
                Collectors.toMap(
                    host -> network(host).path(),
                    host -> Integer.parseInt(device(host, "ifindex")))));
  }

  /** Reads an attribute of the container's device from /sys/class/net. */
  private String device(String host, String attribute) {
    return told(() ->
            cluster
                .exec(host, "cat", "/sys/class/net/" + DEVICE + "/" + attribute)
                .outputOrThrow("reading the " + attribute + " of " + DEVICE))
        .strip();
  }

  @Override
  public void keepLogs(Path directory) throws IOException {
    for (String host : hosts()) {
      logs.keep(files.log(host), directory.resolve(host + ".log"));
    }
  }

  @Override
  public synchronized void close() {
    if (!closed) {
      closed = true;
      cluster.close();
      files.remove();
      guard.close();
    }
  }
}
