package io.weft.node.resource.explain;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.StepView;
import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.TunnelHealthMonitor;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.resource.policies.PolicyContext;
import io.weft.overlay.registry.Service;
import io.weft.overlay.service.Backend;
import io.weft.vxlan.desired.PortRange;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves connectivity diagnosis. */
public final class ExplainResource {
  private final CoreClient calls;
  private final CheckDispatcher checks;
  private final Supplier<PolicyContext> policies;

  public ExplainResource(
      CoreClient calls, TunnelHealthMonitor tunnelHealth, Supplier<PolicyContext> policies) {
    this.policies = policies;
    this.calls = calls;
    checks = CheckDispatcher.start(calls, new LocalChecks(calls, tunnelHealth));
  }

  @Route(
      value = "GET /v1/explain",
      summary = "Find why one party cannot reach another",
      description = "Runs checks on both hosts, sends a probe, and stops at the first failure.")
  public ExplainView explain(
      @Param(name = "from", description = "A host, endpoint or container.") String from,
      @Param(
              name = "to",
              description = "A host, endpoint, container, service, IP address or domain name.")
          String to,
      @Param(name = "port", description = "Such as tcp/443; icmp by default.")
          @Nullable String port) {
    PortRange tested = parse(port == null ? "icmp" : port);
    Topology topology = calls.policies(Topology::of);
    PolicyContext context = policies.get();
    List<StepView> steps = new ArrayList<>();
    boolean ok =
        topology
            .service(to)
            .map(service ->
                new ServiceWalk(topology, context, checks, service, backends(service), steps)
                    .run(from, to, tested))
            .orElseGet(() -> new PathWalk(topology, context, checks, tested, steps).run(from, to));
    return new ExplainView(from, to, ok, steps);
  }

  private List<Backend> backends(Service service) {
    return calls.services(core -> core.backends(service.name()));
  }

  private static PortRange parse(String text) {
    PortRange port;
    try {
      port = PortRange.parse(text.matches("\\d+") ? "tcp/" + text : text);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
    if (port.first() != port.last()) {
      throw new ApiException(ErrorKind.USAGE, "specify a single port, not the range " + text);
    }
    return port;
  }
}
