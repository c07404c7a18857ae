package io.weft.node.dns;

import io.weft.node.control.ControlLoop;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Network;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.TimeUnit;

/** Pushes changes from the control thread to the DNS service. It copies only references. */
public final class DnsFeed {
  private static final Path RESOLV_CONF = Path.of("/etc/resolv.conf");
  private static final int SYNC_SECONDS = 5;

  private final DnsService service;
  private long revision = -1;

  private DnsFeed(DnsService service) {
    this.service = service;
  }

  /** Creates a service that follows the loop, which must not have started yet. */
  public static DnsService connect(ControlLoop loop) {
    DnsService service =
        new DnsService(
            RESOLV_CONF,
            () ->
                loop.look(_ -> true)
                    .completeOnTimeout(false, SYNC_SECONDS, TimeUnit.SECONDS)
                    .join());
    loop.afterEachStep(new DnsFeed(service)::push);
    return service;
  }

  private void push(HostCore core) {
    if (revision != core.topologyRevision()) {
      revision = core.topologyRevision();
      service.update(capture(core));
    }
  }

  private static DnsState capture(HostCore core) {
    List<LocalEndpoint> local = core.localEndpoints();
    if (local.stream().noneMatch(endpoint -> endpoint.options().dns())) {
      return DnsState.UNUSED;
    }
    List<DnsState.Client> clients =
        local.stream()
            .filter(endpoint -> !endpoint.netns().isEmpty())
            .map(DnsFeed::client)
            .toList();
    List<Network> networks =
        clients.stream()
            .map(DnsState.Client::networkId)
            .distinct()
            .flatMap(id -> core.registry().networkById(id).stream())
            .toList();
    return new DnsState(clients, networks, List.copyOf(core.endpoints().values()));
  }

  private static DnsState.Client client(LocalEndpoint endpoint) {
    return new DnsState.Client(
        endpoint.netns(),
        endpoint.record().networkId(),
        endpoint.record().mac(),
        endpoint.options().dns(),
        endpoint.owner().runtime() == Owner.Kind.DOCKER);
  }
}
