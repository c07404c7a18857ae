package io.weft.kubernetes;

import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.jspecify.annotations.Nullable;

/** Creates the pod network and makes this node ready for pods. */
record PodNetwork(CoreClient calls, ApiClient api, CniFiles files, NodeOptions options) {
  /** What the startup probe looks for. */
  private static final Path STARTED = Path.of("/tmp/weft-started");

  void reconcile() throws IOException {
    Network network = calls.look(core -> core.registry().network(options.network)).orElse(null);
    if (network == null) {
      requireUnused(options.subnet);
      requireUnused(options.subnet6);
      api.createNetwork(options.networkRequest());
    }
    // Even a node without pods forwards NodePort traffic, and the API server's to webhooks.
    Gateways gateways = new Gateways(calls);
    if (network == null
        || gateways
            .of(network)
            .map(EndpointRecord::gateway)
            .filter(GatewayRole::pinned)
            .isEmpty()) {
      gateways.pin(options.network);
    }
    files.install();
    if (!Files.exists(STARTED) && calls.look(HostCore::registryInReach)) {
      Files.createFile(STARTED);
    }
    if (network != null) {
      requireSubnet(network.subnet(), options.subnet);
      requireSubnet(network.subnet6(), options.subnet6);
    }
    if (!files.hasPlugin("portmap")) {
      throw new ApiException(
          ErrorKind.REFUSED, "hostPort is ignored because the node lacks the CNI plugin 'portmap'");
    }
  }

  /** Checked first, because the subnet cannot be corrected once the network exists. */
  private static void requireUnused(@Nullable String subnet) {
    if (subnet == null) {
      return;
    }
    try (Kernel kernel = LinuxKernel.open()) {
      for (InterfaceAddress own : kernel.addresses()) {
        if (IpPrefix.parseSubnet(subnet).overlaps(own.prefix())) {
          throw new ApiException(
              ErrorKind.REFUSED,
              "the subnet %s overlaps %s on the node's %s"
                  .formatted(subnet, own.prefix(), own.device()));
        }
      }
    }
  }

  private void requireSubnet(@Nullable IpPrefix actual, @Nullable String configured) {
    if (configured != null && !IpPrefix.parseSubnet(configured).equals(actual)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "network '%s' was not created with %s, and subnets cannot change"
              .formatted(options.network, configured));
    }
  }
}
