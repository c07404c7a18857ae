package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.ParityProbe.NO_RESPONSE;
import static java.util.stream.Collectors.joining;

import java.util.List;
import java.util.Set;

/**
 * An accepted difference between a new Weft network and a Docker bridge, and the list of all of
 * them. The list generates "Differences from a bridge" in the Docker guide.
 */
record ParityDifference(String onWeft, String why, List<Evidence> evidence) {
  /**
   * What a probe shows on Weft.
   *
   * @param probe its name, followed by {@code @SETUP} if only that set-up shows it
   * @param lostSince the releases in which the probe still agreed with a bridge
   */
  record Evidence(String probe, String value, Set<String> lostSince) {}

  static final List<ParityDifference> ALL =
      List.of(
          difference(
              "A container has a second interface, `eth1`, which is down and has no address. `docker inspect` shows no gateway",
              "Docker then treats the container as a member of `docker_gwbridge`, so that the host's rules for Docker apply",
              shows("interfaces", "eth0; eth1"),
              shows("inspect-gateway", "different")),
          difference(
              "The default route leads to the subnet's lowest address, even if Docker reports the next one as the network's gateway. Both lead to the host",
              "No container on any host can have the lowest address",
              shows("default-route", "different")),
          difference(
              "A container that is also on a network with a gateway takes its default route from that one",
              "Docker prefers any network that names a gateway",
              shows("default-route-with-macvlan", "different")),
          difference(
              "A server on the host sees an address of `docker_gwbridge`, not the container's Weft address",
              "The host's allow lists for Docker's address pool must keep matching",
              shows("host-sees", "h1 saw <Docker pool>")),
          difference(
              "With `\"userland-proxy\": false`, a neighbour that calls a published port appears as the gateway, as it does with the proxy",
              "The reply must return through the host",
              shows("hairpin@no-userland-proxy", "web saw <a bridge>"),
              shows("hairpin-by-host-gateway@no-userland-proxy", "web saw <a bridge>")),
          difference(
              "The host reaches a container's Weft address only after [`weft expose`](outside.md#reach-containers-from-the-host)",
              "Access is opt-in, because it covers the network's containers on every host",
              shows("from-host", NO_RESPONSE)),
          difference(
              "The MTU of `eth0` is lower, also towards the outside",
              "VXLAN and encryption add headers",
              shows("mtu", "lower"),
              shows("ping-full-size", NO_RESPONSE)),
          difference(
              "Containers on different hosts can have the same name, which resolves to all of them",
              "Each engine checks only its own names",
              shows("name-on-two-hosts", "A; A")),
          difference(
              "[DNS](dns.md#records) has a TTL of 5 seconds and a second name for each container under `weft`. A shared name [omits replicas that are not ready](deploy.md#which-replicas-get-traffic)",
              "Replicas come and go with their hosts, and a host's resolver needs a zone to forward",
              shows("name-ttl", "5"),
              shows("name-in-weft-zone", "1"),
              shows(
                  "reverse-names", "STACK-web-1.STACK_default.; STACK-web-1.STACK_default.weft.")),
          difference(
              "The upstream DNS server does not receive a query's EDNS cookie and TCP keepalive options",
              "They describe the connection to the next server, which is Weft's resolver",
              shows("upstream-hop-by-hop-options", "none")));

  static String markdown() {
    return ALL.stream()
        .map(row -> "| " + row.onWeft + " | " + row.why + " |\n")
        .collect(joining("", "| On Weft | Why |\n|---|---|\n", ""));
  }

  static ParityDifference difference(String onWeft, String why, Evidence... evidence) {
    return new ParityDifference(onWeft, why, List.of(evidence));
  }

  static Evidence shows(String probe, String value, String... lostSince) {
    return new Evidence(probe, value, Set.of(lostSince));
  }
}
