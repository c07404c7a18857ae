package io.weft.node.dataplane;

import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.attach.EndpointRoutes;
import io.weft.vxlan.attach.PortMonitor;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.driver.DriverManager;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.gateway.HostAccess;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.policy.PolicyEnforcer;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Assembles the managers of a host's kernel state. Closing it leaves that state in place. */
public final class HostManagers implements AutoCloseable {
  private final HostAccess access;
  private final PortWirer ports;
  private final Managers managers;

  public HostManagers(
      WeftConfig settings,
      Kernel kernel,
      DataPlane plane,
      PolicyEnforcer enforcer,
      Consumer<HostInput> inputs) {
    PolicyManager policy = new PolicyManager(enforcer, inputs);
    access =
        new HostAccess(kernel, settings.vxlan().port(), Path.of(settings.socket() + ".forwarding"));
    ports = new VethWirer(new PortWiring(kernel), policy, access);
    managers =
        new Managers(
            List.of(
                new PortMonitor(kernel, id -> inputs.accept(new HostInput.Vanished(id))),
                // A reused address loses its permissions before any entry leads to it.
                policy,
                new DriverManager(plane),
                access,
                new EndpointRoutes(Path.of(settings.socket() + ".routes"))));
  }

  public PortWirer ports() {
    return ports;
  }

  public Managers managers() {
    return managers;
  }

  @Override
  public void close() {
    access.close();
  }
}
