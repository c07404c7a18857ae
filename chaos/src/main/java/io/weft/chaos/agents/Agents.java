package io.weft.chaos.agents;

import io.weft.chaos.cluster.Cluster;
import io.weft.chaos.cluster.ClusterException;
import io.weft.chaos.cluster.CommandResult;
import io.weft.simulator.history.MembersRead;
import java.util.ArrayList;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BooleanSupplier;
import java.util.function.UnaryOperator;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Forms a cluster with one agent per host, and controls it through the CLI. */
public final class Agents {
  private static final int GOSSIP_PORT = 7940;
  private static final String CONFIG = "/etc/weft/weft.yaml";
  private static final String LOG = "/var/log/weft.log";
  private static final int LOG_LINES = 40;
  private static final long START_LIMIT_MILLIS = 90_000;
  private static final long POLL_MILLIS = 500;
  private static final JsonMapper JSON = JsonMapper.builder().build();

  private final Cluster cluster;
  private final String name;

  /** The PID of each host's latest agent, in that host's PID namespace. */
  private final SortedMap<String, String> pids = new TreeMap<>();

  /**
   * Prepares the agents without starting them.
   *
   * @param name the name of the cluster that they will form
   */
  public Agents(Cluster cluster, String name) {
    this.cluster = cluster;
    this.name = name;
  }

  /**
   * Bootstraps the cluster on the first host, joins the others with a token, and starts every
   * agent.
   *
   * @throws ClusterException when a command fails, or not every agent sees all alive in time
   */
  public void form() {
    List<String> hosts = cluster.hosts();
    String first = hosts.getFirst();
    hosts.forEach(this::configure);
    cluster.exec(first, "weft", "init", "--config", CONFIG).outputOrThrow("weft init");
    start(first);
    if (hosts.size() > 1) {
      List<String> joiners = hosts.subList(1, hosts.size());
      String token = token(first, joiners.size());
      joiners.forEach(host -> join(host, cluster.address(first), token));
    }
    await("every agent sees every host alive", START_LIMIT_MILLIS, this::allSeeAllAlive);
  }

  private String token(String member, int uses) {
    String many = String.valueOf(uses);
    return ask(member, "weft", "token", "create", "--uses", many, "-o", "json")
        .path("token")
        .asString("");
  }

  private void join(String host, String address, String token) {
    String seed = address + ":" + GOSSIP_PORT;
    cluster
        .exec(host, "weft", "join", seed, "--token", token, "--config", CONFIG)
        .outputOrThrow("weft join on " + host);
    start(host);
  }

  /**
   * Joins a host as a new member, after its agent has exited and its disk was wiped.
   *
   * @param addresses where each host is now
   * @throws ClusterException when a command fails
   */
  public void joinAnew(String host, UnaryOperator<String> addresses) {
    String member =
        cluster.hosts().stream()
            .filter(other -> !other.equals(host) && "TtXZ".indexOf(state(other)) < 0)
            .findFirst()
            .orElseThrow(() -> new ClusterException("no agent is running other than " + host));
    join(host, addresses.apply(member), token(member, 1));
  }

  /**
   * Starts a host's agent, and waits until it responds.
   *
   * @throws ClusterException if it exits, or does not respond in time
   */
  public void start(String host) {
    String pid =
        cluster
            .exec(
                host,
                "sh",
                "-c",
                "setsid weft agent --config " + CONFIG + " >>" + LOG + " 2>&1 </dev/null & echo $!")
            .outputOrThrow("starting the agent")
            .strip();
    pids.put(host, pid);
    await(
        "the agent of " + host + " responds or exits",
        START_LIMIT_MILLIS,
        () ->
            cluster.exec(host, "weft", "status", "-o", "json").ok()
                || !cluster.exec(host, "kill", "-0", pid).ok());
    if (!cluster.exec(host, "kill", "-0", pid).ok()) {
      throw new ClusterException("the agent of " + host + " exited\n" + logs());
    }
  }

  /** Sends a signal to a host's agent, such as "KILL". */
  public void signal(String host, String signal) {
    cluster.exec(host, "kill", "-" + signal, pid(host)).outputOrThrow("kill -" + signal);
  }

  /** The PID of a host's latest agent, in that host's PID namespace. */
  public String pid(String host) {
    String pid = pids.get(host);
    if (pid == null) {
      throw new ClusterException("no agent was started on " + host);
    }
    return pid;
  }

  /** The letter that proc(5) has for the state of a host's agent; "X" when there is none. */
  public char state(String host) {
    CommandResult stat = cluster.exec(host, "cat", "/proc/" + pid(host) + "/stat");
    int name = stat.output().lastIndexOf(") ");
    return stat.ok() && name >= 0 ? stat.output().charAt(name + 2) : 'X';
  }

  /** Reads the state of every member as one host sees it. */
  public MembersRead members(String host) {
    SortedMap<String, String> states = new TreeMap<>();
    for (JsonNode member : ask(host, "weft", "members", "-o", "json").path("members")) {
      states.put(member.path("name").asString(""), member.path("state").asString(""));
    }
    return new MembersRead(host, states);
  }

  /** The types of the events that a host has emitted about a subject, in order. */
  public List<String> eventsOf(String host, String subject) {
    List<String> types = new ArrayList<>();
    String lines = cluster.exec(host, "weft", "events", "-o", "json").outputOrThrow("weft events");
    for (String line : lines.lines().filter(line -> !line.isBlank()).toList()) {
      JsonNode event = parse(line, "weft events");
      if (event.path("subject").asString("").equals(subject)) {
        types.add(event.path("type").asString(""));
      }
    }
    return types;
  }

  /** Runs a command that prints one JSON object. */
  public JsonNode ask(String host, String... command) {
    String what = String.join(" ", command) + " on " + host;
    return parse(cluster.exec(host, command).outputOrThrow(what), what);
  }

  /** Whether every agent sees every host alive. */
  public boolean allSeeAllAlive() {
    for (String host : cluster.hosts()) {
      SortedMap<String, String> states = members(host).states();
      if (!states.keySet().containsAll(cluster.hosts())
          || !states.values().stream().allMatch("alive"::equals)) {
        return false;
      }
    }
    return true;
  }

  /**
   * Waits for a condition. A failing command counts as false.
   *
   * @throws ClusterException on timeout, with the last lines of the agents' logs
   */
  public void await(String what, long limitMillis, BooleanSupplier holds) {
    long deadlineNanos = System.nanoTime() + limitMillis * 1_000_000;
    String last = "";
    while (System.nanoTime() < deadlineNanos) {
      try {
        if (holds.getAsBoolean()) {
          return;
        }
        last = "";
      } catch (ClusterException e) {
        last = "; last error: " + e.getMessage();
      }
      pause();
    }
    throw new ClusterException(
        "timed out after " + limitMillis + " ms waiting until " + what + last + "\n" + logs());
  }

  /** The last lines of all agents' logs. */
  public String logs() {
    StringBuilder all = new StringBuilder();
    for (String host : cluster.hosts()) {
      CommandResult tail = cluster.exec(host, "tail", "-n", String.valueOf(LOG_LINES), LOG);
      all.append("--- ").append(host).append(":\n").append(tail.output()).append(tail.errors());
    }
    return all.toString();
  }

  private void configure(String host) {
    String config = "cluster: %s\nname: %s\n".formatted(name, host);
    cluster
        .exec(
            host,
            "sh",
            "-c",
            "mkdir -p /etc/weft /var/log && printf '%s' \"$0\" > " + CONFIG,
            config)
        .outputOrThrow("writing the configuration");
  }

  private static JsonNode parse(String text, String what) {
    try {
      return JSON.readTree(text);
    } catch (JacksonException e) {
      throw new ClusterException(what + " printed no JSON: " + text.strip(), e);
    }
  }

  private static void pause() {
    try {
      Thread.sleep(POLL_MILLIS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ClusterException("interrupted while waiting", e);
    }
  }
}
