package io.weft.node.dns;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.DnsState.Client;
import io.weft.node.dns.state.ResolvConf;
import io.weft.node.dns.state.Scopes;
import io.weft.node.dns.upstream.DockerUpstreams;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.Executors;
import java.util.concurrent.ScheduledExecutorService;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Finds endpoints whose egress policy the resolver cannot fully enforce or serve. Nothing announces
 * a change of podman's name servers, so it polls while an endpoint has such a policy. Thread-safe.
 */
final class EgressGaps implements AutoCloseable {
  private static final String UNFILTERED = "egress-unfiltered";
  private static final String UNSERVED = "domains-unserved";
  private static final long MIN_PERIOD_MILLIS = 2_000;
  private static final long MILLIS_PER_ENDPOINT = 100;
  private static final Path PODMAN_STATE = Path.of("/run/containers/storage");

  private final NetworkNamespace host;
  private final Scopes scopes;
  private final ScheduledExecutorService thread =
      Executors.newSingleThreadScheduledExecutor(
          Thread.ofPlatform().name("weft-egress-gaps").daemon().factory());
  private volatile Collection<Client> clients = List.of();
  private volatile List<Problem> found = List.of();
  private boolean scheduled;
  private Set<Problem> suspected = Set.of();

  EgressGaps(NetworkNamespace host, Scopes scopes) {
    this.host = host;
    this.scopes = scopes;
  }

  synchronized void update(Collection<Client> next) {
    clients = next;
    if (scheduled || thread.isShutdown()) {
      return;
    }
    long isolated = next.stream().filter(client -> client.egress() != null).count();
    scheduled = isolated > 0;
    if (scheduled) {
      var _ =
          thread.schedule(
              this::scan,
              Math.max(MIN_PERIOD_MILLIS, isolated * MILLIS_PER_ENDPOINT),
              TimeUnit.MILLISECONDS);
    } else {
      found = List.of();
    }
  }

  /** Reports the first gap of each kind. */
  void problems(Consumer<Problem> report) {
    for (String code : List.of(UNFILTERED, UNSERVED)) {
      List<Problem> all = found.stream().filter(gap -> gap.code().equals(code)).toList();
      if (!all.isEmpty()) {
        String more = all.size() > 1 ? " (and " + (all.size() - 1) + " more)" : "";

        report.accept(Problem.warn(code, all.getFirst().message() + more, all.getFirst().remedy()));
      }
    }
  }

  private void scan() {
    List<Problem> gaps = new ArrayList<>();
    try (Kernel kernel = LinuxKernel.open(host)) {

      Map<Long, List<Client>> namespaces = new LinkedHashMap<>();
      for (Client client : clients) {
        kernel
            .namespaceId(client.netns())
            .ifPresent(id -> namespaces.computeIfAbsent(id, _ -> new ArrayList<>()).add(client));
      }
      namespaces.values().forEach(members -> check(members, gaps));
    } catch (RuntimeException e) {
      gaps.add(unchecked("this host", e));
    }
    synchronized (this) {
      // A scan can catch a container that is still being set up.
      found = gaps.stream().filter(suspected::contains).toList();
      suspected = Set.copyOf(gaps);
      scheduled = false;
      update(clients);
    }
  }

  private void check(List<Client> members, List<Problem> gaps) {
    LocalEndpoint endpoint =
        members.stream()
            .flatMap(client -> Stream.ofNullable(client.egress()))
            .map(DnsState.Egress::endpoint)
            .findFirst()
            .orElse(null);
    if (endpoint == null) {
      return;
    }
    String name = "endpoint " + endpoint.record().name();
    if (Scopes.rulesOf(members).limitsNames()) {
      checkDomains(endpoint, name, members, gaps);
    }
  }

  private void checkDomains(
      LocalEndpoint endpoint, String name, List<Client> members, List<Problem> gaps) {
    EgressRules rules = Scopes.rulesOf(members);
    boolean served =
        members.stream().anyMatch(Client::dns)
            && !hasOtherResolver(endpoint.owner(), scopes.resolvers(members));
    if (!served && rules.hasDomains()) {
      gaps.add(
          Problem.warn(
              UNSERVED,
              name + " does not use Weft's resolver, so its domain rules allow nothing",
              "use 'weft attach --dns'; with podman, remove --dns and resolver=false"));
    }
    DockerUpstreams docker = scopes.upstreamsOf(endpoint.netns(), members);
    docker
        .zone()
        .zoneServers(rules)
        .filter(server -> docker.zone().routes(server.ip()) && !docker.zone().contains(server.ip()))
        .filter(server -> !rules.reaches(server.ip(), server.port()))
        .map(server ->
            name + " may not query " + server.ip().getHostAddress() + " for a forwarded zone")
        .forEach(gap ->
            gaps.add(Problem.warn(UNSERVED, gap, "allow that server's DNS port with a cidr rule")));
    if (docker.sandbox().netAdmin()) {
      gaps.add(
          Problem.warn(
              UNFILTERED,
              name + " has NET_ADMIN, so it can send any name through Docker's resolver",
              "run it without that capability"));
    }
    if (docker.sandbox().servers().stream().anyMatch(docker::isForgeable)) {
      gaps.add(
          Problem.warn(
              UNSERVED,
              name + " could forge the answers of its --dns server, so that server is not used",
              "choose a server outside the container and its Weft networks"));
    }
  }

  /**
   * Whether a podman container uses another DNS server first. This reads its resolv.conf, since
   * podman tells no plugin which servers it chose.
   */
  private static boolean hasOtherResolver(Owner owner, List<InetAddress> replaced) {
    return owner.isPlugin()
        && Stream.of("overlay", "btrfs", "zfs", "vfs")
            .map(driver ->
                PODMAN_STATE.resolve(driver + "-containers", owner.id(), "userdata/resolv.conf"))
            .flatMap(file -> ResolvConf.nameservers(file).stream().limit(1))
            .anyMatch(server ->
                !server.equals(Resolver.ADDRESS.getAddress()) && !replaced.contains(server));
  }

  private static Problem unchecked(String what, RuntimeException cause) {
    return Problem.warn(
        UNFILTERED,
        "cannot check the name servers of " + what + ": " + cause.getMessage(),
        "give the agent access to the network namespace");
  }

  @Override
  public void close() {
    synchronized (this) {
      thread.shutdownNow();
    }
    thread.close();
  }
}
