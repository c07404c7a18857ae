package io.weft.overlay.agent.endpoints;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.endpoint.EndpointController;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Queue;
import java.util.Set;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;

/**
 * Establishes that a network is unused before it is removed or changes its kind. Gossip cannot: it
 * lags, omits the addresses of pools, and has nothing current about a stopped agent, whose
 * endpoints keep working (INV-NET-4). So every host with a lease in the network is asked.
 */
public final class NetworkUseController implements Controller {
  private static final int MAX_IN_FLIGHT = 32;
  private static final byte[] UNUSED = {0};
  private static final byte[] USED = {1};

  /** Why the network must be unused. */
  public enum Purpose {
    REMOVAL,
    /** A host that cannot be asked counts as not using the network. */
    FORCED_REMOVAL,
    /** A gateway that an operator or Kubernetes configured also counts as a use. */
    KIND_CHANGE
  }

  /**
   * Responds with the networks' names if each is unused or does not exist.
   *
   * @param networks names or IDs; they share one quorum read, and one step of the core
   */
  public record RequireUnused(List<String> networks, Purpose purpose, Reply<List<String>> reply)
      implements HostInput {
    /** Requests the check that precedes a removal. */
    public RequireUnused(List<String> networks, boolean force, Reply<List<String>> reply) {
      this(networks, force ? Purpose.FORCED_REMOVAL : Purpose.REMOVAL, reply);
    }
  }

  private final ClusterContext cluster;
  private final EndpointController local;

  public NetworkUseController(ClusterContext cluster, EndpointController local) {
    this.cluster = cluster;
    this.local = local;
  }

  @Override
  public void subscribe(Bus bus) {
    // The quorum read reveals every lease.
    bus.on(
        RequireUnused.class,
        request ->
            cluster
                .proposer()
                .probe(() -> new Poll(request).begin(), why -> noQuorum(request, why)));
  }

  /**
   * Refuses a request for lack of quorum. Keep the wording: clients treat any other as an unknown
   * outcome.
   */
  private static void noQuorum(RequireUnused request, Refusal cause) {
    String message = "nothing was changed: " + cause.message() + "; see 'weft status'";
    request.reply().refused(new Refusal(cause.kind(), message));
  }

  @Override
  public void start() {
    cluster.context().bus.deliver(new RpcController.Serve(RpcTopic.NETWORK_USE, this::serve));
  }

  private void serve(RpcController.Request request) {
    byte[] use = usedHere().contains(new String(request.payload(), UTF_8)) ? USED : UNUSED;
    cluster.context().bus.deliver(new RpcController.Respond(request, use));
  }

  /** The IDs of the networks that have an endpoint here, other than a gateway. */
  private Set<String> usedHere() {
    return local.known().stream()
        .map(endpoint -> endpoint.record())
        .filter(endpoint -> endpoint.gateway() == null)
        .map(EndpointRecord::networkId)
        .collect(Collectors.toSet());
  }

  private static boolean isConfiguredGateway(EndpointRecord endpoint) {
    GatewayRole role = endpoint.gateway();
    return role != null && (role.pinned() || !role.routes().isEmpty() || role.exportTable() != 0);
  }

  private record Question(Host host, Network network) {}

  /** One request. It ends at the first host that may use one of the networks. */
  private final class Poll {
    private final RequireUnused request;
    private final List<String> names = new ArrayList<>();
    private final Queue<Question> waiting = new ArrayDeque<>();
    private int inFlight;
    private boolean finished;

    Poll(RequireUnused request) {
      this.request = request;
    }

    void begin() {
      RegistryView view = cluster.replica().view();
      Map<String, List<EndpointRecord>> known =
          cluster
              .directory()
              .endpoints()
              .live()
              .with(cluster.context().self, local.records())
              .byHost()
              .values()
              .stream()
              .flatMap(records -> records.values().stream())
              .collect(Collectors.groupingBy(EndpointRecord::networkId));
      Set<String> usedHere = usedHere();
      for (String name : request.networks()) {
        Optional<Network> found = view.networkById(name).or(() -> view.network(name));
        names.add(found.map(Network::name).orElse(name));
        found.ifPresent(
            n -> check(n, known.getOrDefault(n.id(), List.of()), usedHere.contains(n.id())));
      }
      advance();
    }

    private void check(Network network, List<EndpointRecord> known, boolean usedHere) {
      long endpoints = known.stream().filter(endpoint -> endpoint.gateway() == null).count();
      if (endpoints > 0) {
        finish(
            "network %s has %d endpoints; detach them first ('weft endpoints')"
                .formatted(network.name(), endpoints));
      } else if (usedHere) {
        used("this host", network);
      } else if (request.purpose() == Purpose.KIND_CHANGE
          && known.stream().anyMatch(NetworkUseController::isConfiguredGateway)) {
        finish(
            "network %s has advertised or exported routes, or carries Kubernetes pods; withdraw the routes first ('weft route ls'), or use another network"
                .formatted(network.name()));
      }
      RegistryView view = cluster.replica().view();
      boolean canAsk = view.isAdmin(cluster.context().self);
      for (Host host : possibleUsers(view, network)) {
        if (cluster.directory().member(host.id()).filter(member -> member.present()).isEmpty()) {
          unknown(host, network, "its agent is down or unreachable");
        } else if (canAsk) {
          waiting.add(new Question(host, network));
        } else if (network.kind() == NetworkKind.POOL
            || !cluster.directory().hasRecordsOf(host.id())) {
          unknown(host, network, "only an admin can ask it");
        }
      }
    }

    /**
     * The hosts that may use the network. A recovery may have lost leases, so any host counts until
     * they are reclaimed.
     */
    private List<Host> possibleUsers(RegistryView view, Network network) {
      return view.hosts().stream()
          .filter(host -> view.active(host.id()) && !host.id().equals(cluster.context().self))
          .filter(host -> view.isRecovering() || !view.leasesOf(network.id(), host.id()).isEmpty())
          .toList();
    }

    private void advance() {
      while (!finished && inFlight < MAX_IN_FLIGHT && !waiting.isEmpty()) {
        Question next = waiting.remove();
        ask(next.host(), next.network());
      }
      if (inFlight == 0) {
        finish(null);
      }
    }

    private void ask(Host host, Network network) {
      inFlight++;
      Reply<byte[]> reply =
          Reply.of(
              use -> {
                if (!Arrays.equals(use, UNUSED)) {
                  used(host.name(), network);
                }
                completed();
              },
              refusal -> {
                unknown(host, network, refusal.message());
                completed();
              });
      cluster
          .context()
          .bus
          .deliver(
              new RpcController.Call(
                  host.id(), RpcTopic.NETWORK_USE, network.id().getBytes(UTF_8), reply));
    }

    private void completed() {
      inFlight--;
      advance();
    }

    private void used(String host, Network network) {
      finish(
          "containers on %s hold addresses of network %s; stop them first"
              .formatted(host, network.name()));
    }

    private void unknown(Host host, Network network, String cause) {
      if (request.purpose() == Purpose.KIND_CHANGE) {
        finish(
            "network %1$s may be in use on %2$s: %3$s; retry when that host can respond, or run 'weft node remove %2$s' if it is permanently gone"
                .formatted(network.name(), host.name(), cause));
      } else if (request.purpose() == Purpose.REMOVAL) {
        finish(
            "network %1$s may be in use on %2$s: %3$s; retry when that host can respond, run 'weft node remove %2$s' if it is permanently gone, or ignore it with 'weft network rm --force %1$s'"
                .formatted(network.name(), host.name(), cause));
      }
    }

    private void finish(@Nullable String error) {
      if (finished) {
        return;
      }
      finished = true;
      if (error == null) {
        request.reply().done(List.copyOf(names));
      } else {
        request.reply().refused(new Refusal(Refusal.Kind.REFUSED, error));
      }
    }
  }
}
