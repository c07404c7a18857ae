package io.weft.simulator.fleet;

import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.routing.Routing;
import io.weft.overlay.agent.services.ServiceController;
import io.weft.overlay.registry.HealthCheck;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Probe;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceCommands;
import io.weft.overlay.registry.ServicePort;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.simulator.scenario.Work;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.ip.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Creates and checks a scenario's load-balanced services. */
final class Services {
  private static final LabelSelector BACKENDS =
      new LabelSelector(new TreeMap<>(Map.of("app", "sim")));
  private static final int PORT = 80;

  private Services() {}

  static SortedMap<String, String> endpointLabels(List<Work> workload) {
    return workload.stream().anyMatch(Work.CreateService.class::isInstance)
        ? BACKENDS.labels()
        : Collections.emptySortedMap();
  }

  static RegistryCommand create(Work.CreateService work) {
    ServiceSpec spec =
        new ServiceSpec(
            BACKENDS,
            List.of(new ServicePort(PortRange.Protocol.TCP, PORT, PORT, List.of())),
            Frontend.Algorithm.ROUND_ROBIN,
            HealthCheck.of(new Probe.Tcp(PORT)));
    return new ServiceCommands.CreateService(work.name(), work.network(), null, spec);
  }

  /** A service of the host's networks that does not lead to exactly its region's live endpoints. */
  static Optional<String> wrongBackends(HostCore core) {
    return core.registry().services().stream()
        .filter(
            s -> core.localEndpoints().stream().anyMatch(e -> e.networkName().equals(s.network())))
        .filter(s -> !planned(core, s).equals(expected(core, s)))
        .map(Service::name)
        .findFirst();
  }

  private static List<IpAddress> planned(HostCore core, Service service) {
    return core.controller(ServiceController.class).planned().stream()
        .flatMap(network -> network.frontends().stream())
        .filter(frontend -> frontend.service().equals(service.name()))
        .flatMap(frontend -> frontend.slots().stream())
        .map(slot -> IpAddress.of(slot.ip()))
        .sorted()
        .toList();
  }

  private static List<IpAddress> expected(HostCore core, Service service) {
    String region = core.self().labels().get(Routing.REGION_LABEL);
    String network = core.registry().network(service.network()).orElseThrow().id();
    return core.members().stream()
        .filter(m -> region == null || region.equals(m.labels().get(Routing.REGION_LABEL)))
        .flatMap(m -> core.liveEndpoints().of(m.id()).values().stream())
        .filter(endpoint -> endpoint.networkId().equals(network))
        .map(endpoint -> IpAddress.of(endpoint.ips().getFirst()))
        .sorted()
        .toList();
  }
}
