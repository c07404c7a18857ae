package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.LeaseView;
import io.weft.simulator.checker.AddressChecker;
import io.weft.simulator.checker.Checker;
import io.weft.simulator.checker.FenceChecker;
import io.weft.simulator.checker.SetFullChecker;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.HistoryRecorder;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Queue;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.random.RandomGenerator;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/**
 * Clients attach and detach endpoints on all hosts, in a network whose blocks are so small that
 * hosts keep leasing new ones. No address or block may be assigned twice. After the heal, all hosts
 * must assign addresses again and list every acknowledged endpoint.
 */
final class AddressesWorkload implements Workload {
  private static final int HOST_BLOCK = 30;
  private static final int BLOCK_ADDRESSES = 1 << (32 - HOST_BLOCK);

  /** The most endpoints that clients attach to one host. */
  private static final int MOST = 10;

  /** One in this many requests is a no-op registry write. */
  private static final int IDLE_WRITES = 4;

  /**
   * Apart from idle writes, one in this many operations is a read. The same share of the reads
   * lists the leases.
   */
  private static final int READS = 4;

  private static final JsonNodeFactory JSON = JsonNodeFactory.instance;

  @Override
  public String name() {
    return "addresses";
  }

  @Override
  public boolean hasEndpoints() {
    return true;
  }

  @Override
  public String description() {
    return "attach and detach endpoints on all hosts; checks for duplicate addresses and lost"
        + " endpoints";
  }

  @Override
  public List<Checker> checkers() {
    return List.of(new AddressChecker(), new SettledSetChecker(), new FenceChecker());
  }

  @Override
  public SortedMap<String, Long> figures(List<Operation> history) {
    SortedMap<String, Long> all = new TreeMap<>();
    for (SetFullChecker.Fate fate : SetFullChecker.fates(history)) {
      all.merge("endpointsRead", 1L, Long::sum);
      all.merge("endpointsStale", fate.stale() ? 1L : 0L, Long::sum);
      all.merge("endpointsLost", fate.lostAt().isEmpty() ? 0L : 1L, Long::sum);
      all.merge("latencyToStableMillis", fate.unstableNanos() / 1_000_000, Math::max);
    }
    return all;
  }

  @Override
  public Workload.Round begin(LiveCluster cluster, HistoryRecorder recorder, int number) {
    Round round = new Round(cluster, recorder, number);
    round.network.make(round.reader, HOST_BLOCK);
    return round;
  }

  private static final class Round implements Workload.Round {
    private final LiveCluster cluster;
    private final NetworkCalls calls;
    private final Client reader;
    private final RoundNetwork network;

    /** The IDs of acknowledged endpoints without a detach request, by host. */
    private final Map<String, Queue<String>> live = new TreeMap<>();

    /** The IDs of endpoints whose detach was acknowledged. */
    private final Set<String> gone = ConcurrentHashMap.newKeySet();

    Round(LiveCluster cluster, HistoryRecorder recorder, int number) {
      this.cluster = cluster;
      this.calls = new NetworkCalls(cluster);
      this.reader = new Client(recorder, new Acknowledged(), "reader-" + number);
      this.network = new RoundNetwork(cluster);
      cluster.hosts().forEach(host -> live.put(host, new ConcurrentLinkedQueue<>()));
    }

    @Override
    public OperationType ask(Client client, String host, RandomGenerator random) {
      if (random.nextInt(IDLE_WRITES) == 0) {
        return calls.writeNothing(client, host);
      }
      if (random.nextInt(READS) == 0) {
        return random.nextInt(READS) == 0 ? calls.readLeases(client, host) : read(client, host);
      }
      Queue<String> endpoints = live.get(host);
      if (endpoints == null) {
        throw new IllegalArgumentException("there is no host " + host);
      }
      String oldest = random.nextInt(MOST) < endpoints.size() ? endpoints.poll() : null;
      if (oldest == null) {
        return attach(client, host, endpoints);
      }
      OperationType told = detach(client, host, oldest);
      if (told == OperationType.FAIL) {
        endpoints.add(oldest); // else a host whose agent is dead would soon have none to keep
      }
      return told;
    }

    /** Reads without contacting the registry, so that an isolated host also responds. */
    private OperationType read(Client client, String host) {
      return client.ask(
          AddressCalls.SHOWN,
          JSON.objectNode(),
          () -> {
            ObjectNode value = JSON.objectNode().put("observer", host);
            ArrayNode ids = value.putArray("ids");
            cluster.client(host).local().endpoints().endpoints().forEach(one -> ids.add(one.id()));
            return value;
          });
    }

    private OperationType attach(Client client, String host, Queue<String> endpoints) {
      List<String> made = new ArrayList<>();
      OperationType told =
          client.ask(
              AddressCalls.ATTACH,
              JSON.objectNode().put("network", network.name()).put("host", host),
              () -> {
                EndpointView endpoint = network.attach(host);
                made.add(endpoint.id());
                return json(endpoint);
              });
      // Only now: nobody may detach it before the history has it.
      endpoints.addAll(made);
      return told;
    }

    private OperationType detach(Client client, String host, String id) {
      JsonNode value = JSON.objectNode().put("id", id);
      return client.ask(
          AddressCalls.DETACH,
          value,
          () -> {
            cluster.client(host).detach(id);
            gone.add(id);
            return value;
          });
    }

    private static ObjectNode json(EndpointView endpoint) {
      return JSON.objectNode()
          .put("id", endpoint.id())
          .put("network", endpoint.network())
          .put("ip", endpoint.ip())
          .put("host", endpoint.host());
    }

    /**
     * Stops tracking a rejoined host's endpoints. The checkers decide which ones it must still
     * have.
     */
    @Override
    public void cameBack(String host) {
      live.put(host, new ConcurrentLinkedQueue<>());
    }

    @Override
    public void settle() {
      cluster.hosts().forEach(host -> calls.catchUp(reader, host));
      try {
        agree(); // while idle: updates would make hosts fetch what they missed
        live.forEach(this::attachBeyondABlock);
        agree();
      } finally { // where they do not, the checkers say in what
        cluster.hosts().forEach(this::readAll);
      }
      network.remove();
    }

    /**
     * Attaches more endpoints than a block holds, to expose a host that has stopped assigning
     * addresses or assigns one twice.
     */
    private void attachBeyondABlock(String host, Queue<String> endpoints) {
      for (int i = 0; i <= BLOCK_ADDRESSES; i++) {
        Retry.until(
            host + " attaches an endpoint after the heal",
            () -> attach(reader, host, endpoints) == OperationType.OK);
      }
    }

    private void readAll(String host) {
      JsonNode asked = JSON.objectNode().put("network", network.name());
      Retry.until(
          host + " shows its endpoints",
          () ->
              reader.ask(AddressCalls.READ, asked, () -> view(host, cluster.client(host)))
                      == OperationType.OK
                  && read(reader, host) == OperationType.OK);
      calls.insistOnLeases(reader, host);
    }

    /**
     * Waits until all hosts list the same endpoints, including any whose attach had an unknown
     * outcome.
     */
    private void agree() {
      Retry.until(
          "all hosts show the same endpoints (INV-SYN-1)",
          () -> {
            Set<Set<String>> views = new HashSet<>();
            cluster.hosts().forEach(host -> views.add(shown(host)));
            Set<String> view = views.iterator().next();
            return views.size() == 1
                && live.values().stream().allMatch(view::containsAll)
                && gone.stream().noneMatch(view::contains);
          });
    }

    private Set<String> shown(String host) {
      Set<String> ids = new HashSet<>();
      try {
        network.shownBy(host).forEach(endpoint -> ids.add(endpoint.id()));
      } catch (ApiException e) {
        ids.add(e.line()); // unavailable, so equal to no other view
      }
      return ids;
    }

    private JsonNode view(String host, ApiClient agent) {
      ObjectNode view = JSON.objectNode().put("network", network.name()).put("observer", host);
      ArrayNode endpoints = view.putArray("endpoints");
      network.shownBy(host).forEach(endpoint -> endpoints.add(json(endpoint)));
      ArrayNode leases = view.putArray("leases");
      for (LeaseView lease : agent.leases().leases()) {
        if (lease.network().equals(network.name())) {
          leases
              .addObject()
              .put("block", lease.block())
              .put("holder", lease.holder())
              .put("state", lease.state());
        }
      }
      return view;
    }
  }
}
