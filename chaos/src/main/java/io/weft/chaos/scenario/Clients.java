package io.weft.chaos.scenario;

import io.weft.chaos.cluster.Namespace;
import io.weft.chaos.nemesis.Pause;
import io.weft.chaos.traffic.Conversation;
import io.weft.chaos.traffic.Pace;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.VotersRequest;
import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.scenario.FeatureWork;
import io.weft.simulator.scenario.Work;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/** Runs a scenario's workload through the agents' API, retrying what a fault makes fail. */
final class Clients implements AutoCloseable {
  /** The most hosts that exchange traffic, since each pair takes a thread and four sockets. */
  private static final int MAX_TALKERS = 8;

  private static final int RETRY_MILLIS = 1_000;
  private static final int MAX_TRIES = 120;

  /** The attempt limit for requests that the cluster may legitimately keep refusing. */
  private static final int FEW_TRIES = 30;

  private record Place(String host, String network) {}

  private final ScenarioLab lab;
  private final RunClock clock;
  private final Random random;
  private final ExecutorService threads =
      Executors.newThreadPerTaskExecutor(Thread.ofPlatform().daemon().factory());

  /**
   * The first endpoint of each host and network. It has its own namespace, carries the traffic, and
   * is exempt from churn.
   */
  private final Map<Place, Conversation.Party> talkers = new ConcurrentHashMap<>();

  private final Map<String, Namespace> sharedNamespaces = new ConcurrentHashMap<>();
  private final List<Conversation> conversations = new CopyOnWriteArrayList<>();
  private final Map<String, String> refusals = new ConcurrentHashMap<>();

  private final Set<String> succeeded = ConcurrentHashMap.newKeySet();

  Clients(ScenarioLab lab, RunClock clock) {
    this.lab = lab;
    this.clock = clock;
    random = new Random(lab.scenario().seed());
    for (Work work : lab.scenario().workload()) {
      spawn(() -> {
        clock.sleepUntil(work.atMillis());
        begin(work);
      });
    }
  }

  private void spawn(Runnable client) {
    threads.execute(() -> {
      try {
        client.run();
      } catch (ApiException e) {
        if (!threads.isShutdown()) {
          refusals.put("a workload step", e.line());
        }
      }
    });
  }

  private void begin(Work work) {
    switch (work) {
      case Work.CreateNetwork w -> require("createNetwork " + w.name(), () -> create(w));
      case Work.RemoveNetwork w -> attempt(1, () -> any().removeNetwork(w.name()));
      case Work.Attach w ->
          lab.names(w.hosts().isEmpty() ? lab.numbers() : w.hosts())
              .forEach(host -> spawn(() -> attachAll(new Place(host, w.network()), w.perHost())));
      case Work.Churn w -> churn(w);
      case Work.Traffic w -> conversations.add(talk(w.network()));
      case Work.RotateGossipKey _ -> attempt(MAX_TRIES, () -> any().rotateGossipKey());
      case Work.RotateTunnelKeys w when w.viaRegistry() ->
          attempt(MAX_TRIES, () -> any().beginTunnelEpoch());
      case Work.RotateTunnelKeys _ ->
          lab.running()
              .forEach(host -> spawn(() -> attempt(1, () -> client(host).rotateTunnelKeys())));
      case Work.RemoveHost w -> attempt(FEW_TRIES, () -> any().removeNode(lab.name(w.host())));
      case Work.SetVoters w ->
          attempt(
              FEW_TRIES,
              () ->
                  any()
                      .setVoters(
                          new VotersRequest(
                              lab.names(w.hosts()),
                              w.count() == 0 ? null : w.count(),
                              w.replaceAfterMillis())));
      case Work.Contend _, Work.Move _, Work.Write _, FeatureWork _ ->
          throw new IllegalArgumentException("not in a lab plan: " + work);
    }
  }

  private void create(Work.CreateNetwork work) {
    ApiClient client = any();
    if (client.networks().networks().stream()
        .noneMatch(network -> network.name().equals(work.name()))) {
      client.createNetwork(
          NetworkCreation.overlay(work.name(), work.subnet(), null)
              .withBlocks(null, work.reserve()));
    }
  }

  private void attachAll(Place place, int count) {
    for (int i = 0; i < count; i++) {
      boolean first = !talkers.containsKey(place);
      Namespace namespace = first ? lab.cluster().newNamespace(place.host()) : shared(place.host());
      require(
          "attach to " + place.network(),
          () -> {
            EndpointView endpoint = attach(place, namespace);
            if (first) {
              talkers.put(
                  place, new Conversation.Party(place.host(), endpoint.ip(), namespace.here()));
            }
          });
    }
  }

  private Namespace shared(String host) {
    return sharedNamespaces.computeIfAbsent(host, lab.cluster()::newNamespace);
  }

  private EndpointView attach(Place place, Namespace namespace) {
    return client(place.host())
        .attach(AttachRequest.withDefaults(place.network(), namespace.there().toString()));
  }

  private void churn(Work.Churn work) {
    for (long at = work.atMillis();
        Math.max(at, clock.millis()) <= work.untilMillis();
        at += work.everyMillis()) {
      clock.sleepUntil(at);
      lab.running()
          .forEach(host ->
              attempt(1, () -> replaceSome(new Place(host, work.network()), work.fraction())));
    }
  }

  private void replaceSome(Place place, double fraction) {
    for (EndpointView endpoint : owned(place)) {
      if (random.nextDouble() < fraction) {
        EndpointView added = attach(place, shared(place.host()));
        client(place.host()).detach(isTalker(place, endpoint) ? added.id() : endpoint.id());
      }
    }
  }

  private boolean isTalker(Place place, EndpointView endpoint) {
    Conversation.Party talker = talkers.get(place);
    return talker != null && talker.address().equals(endpoint.ip());
  }

  private List<EndpointView> owned(Place place) {
    ApiClient client = client(place.host()).local();
    String self = client.status().node();
    return client.endpoints().endpoints().stream()
        .filter(
            endpoint -> endpoint.host().equals(self) && endpoint.network().equals(place.network()))
        .toList();
  }

  /** The networks that have had endpoints. */
  List<String> networks() {
    return talkers.keySet().stream().map(Place::network).distinct().toList();
  }

  /** Starts UDP and TCP traffic between the running hosts that still have their first endpoint. */
  Conversation talk(String network) {
    List<Conversation.Party> parties =
        lab.running().stream()
            .map(host -> new Place(host, network))
            .filter(place -> owned(place).stream().anyMatch(endpoint -> isTalker(place, endpoint)))
            .limit(MAX_TALKERS)
            .map(place -> Objects.requireNonNull(talkers.get(place)))
            .toList();
    Conversation conversation = new Conversation();
    conversation.begin(parties, "weft-scenario", Pace.LIGHT, clock::nanos);
    return conversation;
  }

  /** The results of the {@code traffic} steps. */
  List<FlowResult> talks() {
    return conversations.stream()
        .flatMap(conversation -> conversation.talks(clock.nanos()).stream())
        .toList();
  }

  /** The essential steps that have never succeeded, with their last errors. */
  Map<String, String> refusals() {
    Map<String, String> open = new TreeMap<>(refusals);
    open.keySet().removeAll(succeeded);
    return open;
  }

  private void require(String what, Runnable request) {
    attempt(
        MAX_TRIES,
        () -> {
          try {
            request.run();
            succeeded.add(what);
          } catch (ApiException e) {
            refusals.put(what, e.line());
            throw e;
          }
        });
  }

  private static void attempt(int tries, Runnable request) {
    for (int left = tries - 1; left >= 0; left--) {
      try {
        request.run();
        return;
      } catch (ApiException _) {
        Pause.millis(left > 0 ? RETRY_MILLIS : 0);
      }
    }
  }

  private ApiClient any() {
    List<String> running = lab.running();
    return client(
        running.isEmpty()
            ? lab.cluster().hosts().getFirst()
            : running.get(random.nextInt(running.size())));
  }

  private ApiClient client(String host) {
    return lab.cluster().client(host);
  }

  @Override
  public void close() {
    threads.shutdownNow();
    conversations.forEach(Conversation::close);
  }
}
