package io.weft.node.resource.explain;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.Param;
import io.weft.node.api.Route;
import io.weft.node.control.CoreClient;
import io.weft.node.dataplane.PathMonitor;
import io.weft.vxlan.desired.PortRange;
import org.jspecify.annotations.Nullable;

/** Serves connectivity diagnosis. */
public final class ExplainResource {
  private final CoreClient calls;
  private final CheckDispatcher checks;

  public ExplainResource(CoreClient calls, PathMonitor paths) {
    this.calls = calls;
    checks = CheckDispatcher.start(calls, new LocalChecks(calls, paths));
  }

  @Route(
      value = "GET /v1/explain",
      summary = "Find why one party cannot reach another",
      description = "Runs checks on both hosts, sends a probe, and stops at the first failure.")
  public ExplainView explain(
      @Param(name = "from", description = "A host, endpoint or container.") String from,
      @Param(name = "to", description = "A host, endpoint, container or IP address.") String to,
      @Param(name = "port", description = "Such as tcp/443; icmp by default.")
          @Nullable String port) {
    PathWalk walk =
        new PathWalk(calls.look(Topology::of), checks, parse(port == null ? "icmp" : port));
    boolean ok = walk.run(from, to);
    return new ExplainView(from, to, ok, walk.steps());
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
