package io.weft.chaos.cluster;

import io.weft.lab.LabNetwork;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.WeftMain;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;

/** A lab, controlled through {@link LabCli}. */
public final class LabCluster implements LiveCluster {

  /** A duration longer than any round. */
  private static final String LONGEST_SECONDS = "86400";

  private record Host(
      String name, String address, String netns, Path socket, Path log, Path data) {}

  private final Map<String, Double> lossPercents = new TreeMap<>();
  private final String lab;
  private final Guard guard;
  private final LogCollector logs = new LogCollector();

  /** The lab options that select each host's build. */
  private final Map<String, List<String>> builds = new ConcurrentHashMap<>();

  private volatile List<Host> hosts = List.of();

  /** Holds this build at the other build's feature level, so that a later round can downgrade. */
  private volatile List<String> thisBuild = List.of();

  private LabCluster(String lab, Guard guard) {
    this.lab = lab;
    this.guard = guard;
  }

  /**
   * Rejects a host count that a lab does not support.
   *
   * @throws ApiException of kind USAGE
   */
  public static void check(int hosts) {
    if (hosts > LabNetwork.MAX_HOSTS) {
      throw new ApiException(
          ErrorKind.USAGE, "a lab has at most " + LabNetwork.MAX_HOSTS + " hosts, not " + hosts);
    }
  }

  /**
   * Starts a lab and waits until its agents see each other alive. The lab is removed on close, or
   * when this process exits.
   *
   * @param name distinguishes concurrent labs
   */
  public static LabCluster up(String name, int hosts, ClusterSpec outfit) {
    return up(name, hosts, outfit, List.of());
  }

  /** Starts a lab cluster with more options for {@code weft lab up}. */
  public static LabCluster up(String name, int hosts, ClusterSpec outfit, List<String> options) {
    LabCluster cluster =
        new LabCluster(name, Guard.runs(WeftMain.class, "lab", "down", "--name", name));
    try {
      List<String> shape = new ArrayList<>(List.of("--hosts", Integer.toString(hosts)));
      shape.addAll(outfit.labOptions(hosts));
      shape.addAll(options);
      shape.addAll(buildOption(outfit.otherBuild()));
      cluster.lab("up", shape.toArray(String[]::new));
      cluster.hosts = hosts(cluster.lab("status"));
      if (outfit.otherBuild() != null) {
        int level = new ApiClient(cluster.hosts.getFirst().socket()).status().featureLevel();
        cluster.thisBuild = List.of("--max-feature-level=" + level);
      }
      cluster.hosts().forEach(host -> cluster.install(host, outfit.otherBuild()));
      return cluster;
    } catch (RuntimeException e) {
      cluster.close();
      throw e;
    }
  }

  private static List<Host> hosts(JsonNode lab) {
    List<Host> hosts = new ArrayList<>();
    for (JsonNode host : lab.path("hosts")) {
      hosts.add(
          new Host(
              "host" + host.path("host").asInt(),
              host.path("address").asString(),
              host.path("netns").asString(),
              Path.of(host.path("socket").asString()),
              Path.of(host.path("log").asString()),
              Path.of(host.path("dataDir").asString())));
    }
    return List.copyOf(hosts);
  }

  private synchronized JsonNode lab(String command, String... arguments) {
    return LabCli.run(lab, command, arguments);
  }

  private Host host(String name) {
    return hosts.stream()
        .filter(host -> host.name().equals(name))
        .findFirst()
        .orElseThrow(() -> new IllegalArgumentException("there is no host " + name));
  }

  private String number(String name) {
    return Integer.toString(hosts.indexOf(host(name)) + 1);
  }

  private String[] numbers(List<String> names) {
    return names.stream().map(this::number).toArray(String[]::new);
  }

  @Override
  public List<String> hosts() {
    return hosts.stream().map(Host::name).toList();
  }

  @Override
  public Path socket(String host) {
    return host(host).socket();
  }

  @Override
  public List<State> states() {
    List<State> states = new ArrayList<>();
    for (JsonNode host : lab("status").path("hosts")) {
      states.add(
          switch (host.path("state").asString()) {
            case "running" -> State.RUNNING;
            case "stopped" -> State.FROZEN;
            default -> State.DEAD;
          });
    }
    return states;
  }

  @Override
  public Namespace newNamespace(String host) {
    Path made = Path.of(lab("netns").path("netns").asString());
    return new Namespace(made, made);
  }

  @Override
  public void kill(List<String> names) {
    lab("kill", numbers(names));
  }

  @Override
  public void kill(String host, Path process) {
    ProcessHandle.of(Long.parseLong(process.getFileName().toString()))
        .ifPresent(ProcessHandle::destroyForcibly);
  }

  @Override
  public void terminate(List<String> names) {
    onHosts("kill", names, List.of("--term"));
  }

  @Override
  public void renumber(List<String> names) {
    hosts = hosts(lab("renumber", numbers(names)));
  }

  @Override
  public Optional<String> natAddress(String host) {
    return LabCli.run(lab, "status")
        .path("nats")
        .valueStream()
        .filter(nat ->
            nat.at("/options/hosts").valueStream().anyMatch(n -> n.asString().equals(number(host))))
        .map(nat -> nat.path("address").asString())
        .findFirst();
  }

  /** Gives the NATs of these hosts new public addresses. */
  public void rebind(List<String> names) {
    lab("rebind", numbers(names));
  }

  @Override
  public void putClocksOff(List<String> names, long millis) {
    onHosts("clock", names, List.of("--by=" + millis / 1e3));
  }

  @Override
  public void join(List<String> names) {
    byBuild("rejoin", names);
  }

  @Override
  public Path process(String host) {
    int at = hosts.indexOf(host(host));
    return processOf(lab("status").path("hosts").path(at));
  }

  /** Finds the processes of all hosts with a single query. */
  @Override
  public List<Path> processes() {
    List<Path> agents = new ArrayList<>();
    try {
      lab("status").path("hosts").forEach(host -> agents.add(processOf(host)));
    } catch (RuntimeException e) {
      // The lab is gone, and its agents with it.
    }
    return agents;
  }

  private static Path processOf(JsonNode host) {
    return Path.of("/proc", host.path("pid").asString("none"));
  }

  @Override
  public void fillDisk(String host, boolean full) {
    new FileSizeLimit(process(host).getFileName().toString(), List.of()).set(full);
  }

  @Override
  public Path data(String host) {
    return host(host).data();
  }

  @Override
  public boolean run(String host, String command) {
    return network(host).run(command);
  }

  @Override
  public boolean runAmongProcesses(String host, String command) {
    return run(host, command);
  }

  @Override
  public void start(List<String> names) {
    byBuild("start", names);
  }

  private void byBuild(String command, List<String> names) {
    names.stream()
        .collect(Collectors.groupingBy(name -> builds.getOrDefault(name, List.of())))
        .forEach((build, same) -> onHosts(command, same, build));
  }

  private void onHosts(String command, List<String> names, List<String> options) {
    lab(command, Stream.concat(options.stream(), Stream.of(numbers(names))).toArray(String[]::new));
  }

  private static List<String> buildOption(@Nullable Path launcher) {
    return launcher == null ? List.of() : List.of("--build=" + launcher);
  }

  @Override
  public void install(String host, @Nullable Path launcher) {
    builds.put(host, launcher == null ? thisBuild : buildOption(launcher));
  }

  @Override
  public void cutPower(List<String> names) {
    lab("powercut", numbers(names));
  }

  @Override
  public void stallDisks(List<String> names, int millis) {
    onHosts("stall", names, List.of("--millis=" + millis));
  }

  @Override
  public HostNetwork network(String host) {
    return new HostNetwork(host(host).netns());
  }

  @Override
  public String address(String host) {
    return host(host).address();
  }

  @Override
  public void freeze(List<String> names) {
    lab("stop", numbers(names));
  }

  @Override
  public void thaw(List<String> names) {
    lab("cont", numbers(names));
  }

  @Override
  public void partition(List<List<String>> groups, boolean oneWay, @Nullable String only) {
    List<String> line = new ArrayList<>();
    line.add(
        String.join("/", groups.stream().map(group -> String.join(",", numbers(group))).toList()));
    if (oneWay) {
      line.add("--one-way");
    }
    if (only != null) {
      line.addAll(List.of("--only", only));
    }
    lab("partition", line.toArray(String[]::new));
  }

  @Override
  public void lose(String host, int percent) {
    setLoss(host, percent);
  }

  /** Like {@link #lose}, with fractions of a percent. */
  public void setLoss(String host, double percent) {
    lab("loss", number(host), percent + "%");
    lossPercents.put(host, percent);
  }

  @Override
  public void heal() {
    lossPercents.clear();
    healCuts();
  }

  @Override
  public void healCuts() {
    try {
      lab("heal"); // which ends losses too
      Map.copyOf(lossPercents).forEach(this::setLoss);
    } catch (ApiException e) {
      throw new ClusterException("cannot heal the lab's network: " + e.line(), e);
    }
  }

  @Override
  public boolean reaches(String from, String to, String protocol) {
    return network(from).reaches(address(to), protocol);
  }

  /** Captures packets with {@code weft lab wire}, which runs until its thread is interrupted. */
  @Override
  public Wire listen(String text) {
    AtomicReference<@Nullable JsonNode> heard = new AtomicReference<>();
    Thread thread =
        Thread.ofPlatform()
            .name("chaos-wire")
            .daemon()
            .start(() ->
                heard.set(LabCli.run(lab, "wire", "--seconds", LONGEST_SECONDS, "--find", text)));
    return () -> {
      thread.interrupt();
      try {
        thread.join();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
      }
      JsonNode end = heard.get();
      if (end == null) {
        throw new ApiException(ErrorKind.REFUSED, "cannot capture packets in the lab");
      }
      JsonNode packets = end.path("packets");
      SortedMap<String, Long> found = new TreeMap<>();
      end.path("foundIn").forEachEntry((kind, count) -> found.put(kind, count.asLong()));
      return new Heard(
          packets.path("esp").asLong() + packets.path("esp-in-udp").asLong(),
          packets.path("vxlan-in-clear").asLong(),
          found,
          end.path("missed").asLong());
    };
  }

  @Override
  public void keepLogs(Path directory) throws IOException {
    for (Host host : hosts) {
      logs.keep(host.log(), directory.resolve(host.name() + ".log"));
    }
  }

  @Override
  public void close() {
    lab("down");
    guard.close();
  }
}
