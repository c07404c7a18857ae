package io.weft.node.lifecycle;

import io.weft.node.datadir.HostFiles;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyLabels;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.util.List;
import java.util.Map;
import java.util.function.Predicate;

/** The endpoints that a stopped agent has left on this host, and their policies. */
record LeftEndpoints(HostFiles files, List<LocalEndpoint> all) {
  /** A damaged file counts as empty, because it must not keep a host from going down. */
  static LeftEndpoints load(HostFiles files) {
    try {
      return new LeftEndpoints(files, files.loadLocal().endpoints());
    } catch (IOException _) {
      return new LeftEndpoints(files, List.of());
    }
  }

  boolean has(String id) {
    return all.stream().anyMatch(e -> e.record().id().equals(id));
  }

  boolean isEngines(String id) {
    return all.stream().anyMatch(e -> e.record().id().equals(id) && e.owner().isEngine());
  }

  /** Sets down every interface of the isolated containers, which would be open without rules. */
  void sealIsolated() {
    Predicate<LocalEndpoint> isolated = isolated();
    try (Kernel host = LinuxKernel.open()) {
      all.stream().filter(e -> e.isContainer() && isolated.test(e)).forEach(e -> seal(host, e));
    }
  }

  private static void seal(Kernel host, LocalEndpoint endpoint) {
    if (endpoint.netns().isEmpty() || host.namespaceId(endpoint.netns()).isEmpty()) {
      return; // it has stopped
    }
    try (Kernel inside = host.enter(endpoint.netns())) {
      List<LinkState> links = inside.links();
      // The path may lead to another namespace by now.
      if (links.stream().anyMatch(link -> endpoint.record().mac().equals(link.mac()))) {
        links.stream()
            .filter(link -> !link.name().equals("lo"))
            .forEach(link -> inside.change(new KernelChange.SetUp(link.name(), false)));
      }
    }
  }

  /** Without a readable replica, every endpoint counts as isolated. */
  private Predicate<LocalEndpoint> isolated() {
    try {
      var saved = files.replica().load();
      if (saved == null) {
        return _ -> true;
      }
      List<Policy> policies = RegistryState.restore(saved.state().toByteArray()).policies();
      return e -> {
        Map<String, String> own = e.record().labels();
        return policies.stream()
            .filter(policy -> policy.network().equals(e.networkName()))
            .anyMatch(policy ->
                policy.selects(own)
                    || PolicyLabels.withImage(own).filter(policy::selects).isPresent());
      };
    } catch (IOException | MalformedRegistryException _) {
      return _ -> true;
    }
  }
}
