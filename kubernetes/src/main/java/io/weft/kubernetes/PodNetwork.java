package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Gateways;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.health.AttachReadiness;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.vxlan.kernel.InterfaceAddress;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.Objects;
import java.util.Optional;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Creates the pod network and makes this node ready for pods. */
final class PodNetwork {
  private static final Logger LOG = LoggerFactory.getLogger("weft");

  /** The file that the startup probe looks for. */
  private static final Path STARTED = Path.of("/tmp/weft-started");

  /**
   * How long a failure must last before it is reported as blocking pods. The kubelet's own retries
   * outlast shorter failures, such as an election.
   */
  private static final Duration GRACE = Duration.ofSeconds(10);

  /**
   * The time between attempts to detect the pod CIDRs. Detection is costly, since every node lists
   * all Nodes.
   */
  private static final Duration DETECTION_INTERVAL = Duration.ofSeconds(30);

  private final KubernetesClient client;
  private final CoreClient calls;
  private final ApiClient api;
  private final CniFiles files;
  private final NodeOptions options;
  private @Nullable String obstacle =
      "Weft's agent is joining the cluster; see 'weft status' in its pod";
  private @Nullable Long failingSinceNanos;
  private @Nullable PodCidrs detected;
  private @Nullable ApiException undetected;
  private long detectedNanos = System.nanoTime() - DETECTION_INTERVAL.toNanos();

  PodNetwork(
      KubernetesClient client,
      CoreClient calls,
      ApiClient api,
      CniFiles files,
      NodeOptions options) {
    this.client = client;
    this.calls = calls;
    this.api = api;
    this.files = files;
    this.options = options;
  }

  /** Why pods cannot start, or null if they can. */
  @Nullable String obstacle() {
    return obstacle;
  }

  void reconcile() throws IOException {
    Network network;
    try {
      network = prepare();
      obstacle = null;
      failingSinceNanos = null;
    } catch (IOException | RuntimeException e) {
      if (failingSinceNanos == null) {
        failingSinceNanos = System.nanoTime();
      }
      if (obstacle != null || System.nanoTime() - failingSinceNanos > GRACE.toNanos()) {
        obstacle = Failures.describe(e);
      }
      throw e;
    }
    requireSubnet(network.subnet(), options.subnet);
    requireSubnet(network.subnet6(), options.subnet6);
    files.checkChainedPlugins();
    if (!files.hasPlugin("portmap")) {
      throw new ApiException(
          ErrorKind.REFUSED, "hostPort is ignored because the node lacks the CNI plugin 'portmap'");
    }
    if (network.bandwidth().isLimited() && files.pluginLimitsEgress(true)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "the network's bandwidth limits skip pods whose egress the CNI plugin 'bandwidth' limits; remove it from the node's CNI configuration");
    }
  }

  /** Prepares the pod network. The CNI files come last, because they make a new node Ready. */
  private Network prepare() throws IOException {
    if (calls.registry(registry -> registry.network(options.network)).isEmpty()) {
      create();
    }
    Network network = calls.network(options.network);
    // Even a node without pods forwards NodePort traffic, and the API server's to webhooks.
    Gateways gateways = new Gateways(calls);
    if (gateways.of(network).map(EndpointRecord::gateway).filter(GatewayRole::pinned).isEmpty()) {
      gateways.pin(options.network);
    }
    Optional<String> cause = calls.read(core -> AttachReadiness.obstacle(core, network));
    // A full subnet must not stall a rollout, but a build that cannot attach pods should.
    if (cause.isEmpty()
        || (files.isConfigured()
            && calls.endpoints(core -> AttachReadiness.fault(core, network)).isEmpty())) {
      files.install();
      if (!Files.exists(STARTED) && calls.replica(ReplicaQueries::registryInReach)) {
        Files.createFile(STARTED);
      }
    }
    if (cause.isPresent()) {
      throw new ApiException(ErrorKind.REFUSED, cause.get());
    }
    return network;
  }

  private void create() {
    if (options.worker) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "no admin node has created the pod network yet; see 'weft status' there");
    }
    String subnet = options.subnet;
    String subnet6 = options.subnet6;
    if (subnet == null) {
      PodCidrs cidrs = detect();
      subnet = cidrs.subnet().toString();
      if (subnet6 == null && cidrs.subnet6() != null) {
        subnet6 = cidrs.subnet6().toString();
      }
    }
    requireUnused(subnet);
    requireUnused(subnet6);
    api.createNetwork(
        NetworkCreation.overlay(options.network, subnet, subnet6)
            .withBlocks(options.hostBlock, null));
    LOG.info(
        "event=kubernetes-network-created subnet={} detected={}", subnet, options.subnet == null);
  }

  private PodCidrs detect() {
    if (System.nanoTime() - detectedNanos >= DETECTION_INTERVAL.toNanos()) {
      try {
        detected = PodCidrs.detect(client);
      } catch (ApiException e) {
        detected = null;
        undetected = e;
      }
      detectedNanos = System.nanoTime();
    }
    if (detected == null) {
      throw Objects.requireNonNull(undetected);
    }
    return detected;
  }

  /**
   * Throws if the subnet overlaps one of the node's interfaces. This is checked first, because the
   * subnet cannot be corrected once the network exists.
   */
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
