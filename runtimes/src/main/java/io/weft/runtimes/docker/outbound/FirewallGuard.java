package io.weft.runtimes.docker.outbound;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.Network;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.firewall.BridgeRules;
import io.weft.runtimes.docker.firewall.Bypass;
import io.weft.runtimes.docker.firewall.Bypass.Effect;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.NatFamilies;
import java.util.List;
import java.util.Optional;

/**
 * Decides what the host's rules mean for the containers of one network.
 *
 * @param ipv6 whether the containers have outbound IPv6
 * @param nat the IP versions for which the engine has iptables on
 */
record FirewallGuard(BridgeRules rules, Network network, boolean ipv6, NatFamilies nat) {
  private static final String BYPASSED = "docker-firewall-bypassed";

  /**
   * Whether a rule needs Weft's gateway, so that a {@code hidden} network must act as {@code auto}.
   */
  boolean needsGateway() {
    return onBridge().isPresent();
  }

  /**
   * Why a container must not use Weft's gateway. On a {@code one} network it then cannot start, so
   * only a drop counts there, or a table that may have one. If the bridge would bypass a rule too,
   * the container stays on the gateway unless it has a graver reason to leave.
   */
  Optional<Problem> objection(boolean publishes) {
    Effect effect = onGateway().map(Bypass::effect).orElse(null);
    if (effect == Effect.DROPS || (effect == Effect.DROPS_AT_PORTS && publishes)) {
      return bypassedOnGateway();
    }
    if (network.dockerInterfaces() == DockerInterfaces.ONE) {
      return unreadable();
    }
    if (onBridge()
        .filter(b -> b.effect() == Effect.DROPS || effect != Effect.FILTERS)
        .isPresent()) {
      return Optional.empty();
    }
    return bypassedOnGateway().or(this::unreadable);
  }

  /** A rule that the containers on Weft's gateway bypass. */
  Optional<Problem> bypassedOnGateway() {
    return onGateway()
        .map(
            bypass ->
                Problem.warn(
                    BYPASSED,
                    "the rule '%s' covers docker_gwbridge, but not Weft's gateway on '%s'"
                        .formatted(bypass.rule(), network.name()),
                    bypass.inFirewalld()
                        ? "add the same rule to firewalld's zone 'weft', or add that zone to the policy"
                        : "add the same rule with %s in place of that bridge, or %s in place of its subnet"
                            .formatted(DeviceNames.bridge(network.vni()), network.subnet())));
  }

  /** A rule that the containers on {@code docker_gwbridge} bypass. */
  Optional<Problem> bypassedOnBridge() {
    return onBridge()
        .map(
            bypass ->
                Problem.warn(
                    BYPASSED,
                    "the rule '%s' covers '%s', but not its containers that leave through docker_gwbridge"
                        .formatted(bypass.rule(), network.name()),
                    "%s; or run 'weft network update %s --docker-interfaces one' and restart them"
                        .formatted(twinForBridge(bypass), network.name())));
  }

  /** Why containers on a {@code hidden} network use Weft's gateway. */
  Optional<Problem> gatewayKept() {
    return onBridge()
        .map(
            bypass ->
                Problem.warn(
                    "docker-gateway-kept",
                    "containers on '%s' use Weft's gateway, because docker_gwbridge would bypass the rule '%s'"
                        .formatted(network.name(), bypass.rule()),
                    "%s, and restart them; or keep the gateway with 'weft network update %s --docker-interfaces auto'"
                        .formatted(twinForBridge(bypass), network.name())));
  }

  Optional<Problem> unreadable() {
    return rules
        .unreadable()
        .map(
            cause ->
                Problem.warn(
                    "docker-firewall-unreadable",
                    "containers may bypass this host's firewall: cannot read " + cause,
                    "install or repair nftables and iptables"));
  }

  private static String twinForBridge(Bypass bypass) {
    return bypass.inFirewalld()
        ? "add the same rule to firewalld's zone 'docker', or add that zone to the policy"
        : "add the same rule for docker_gwbridge or its subnet, ahead of Docker's own rules (to filter forwarding, in DOCKER-USER)";
  }

  private Optional<Bypass> onGateway() {
    return rules.bypassedOnGateway(network.vni(), subnets(), nat);
  }

  private Optional<Bypass> onBridge() {
    return rules.bypassedOnBridge(network.vni(), subnets(), nat);
  }

  private List<IpPrefix> subnets() {
    return EngineNetwork.subnetsOf(network).stream().filter(s -> ipv6 || !s.isIpv6()).toList();
  }
}
