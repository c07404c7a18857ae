package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.eventually;
import static io.weft.lab.acceptance.DockerChecks.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.StatusView;
import java.time.Duration;

/**
 * Returns shared {@link DockerHosts} to the state in which they started, and checks their health.
 *
 * <p>Images, files under /run and the agents' histories of events and flows remain. So does the
 * quarantine of removed networks, which means that automatic subnets vary.
 */
final class HostCleanup {
  private static final String FUNCTIONS =
      """
      shopt -s nullglob
      cd /run/pristine
      sysctls() { sysctl net.ipv4.conf.all.{forwarding,arp_ignore} net.ipv6.conf.all.forwarding; }
      # What tests must restore themselves. On the router, the ports of eth0 show a partition.
      state() {
        cat /etc/weft/weft.yaml /sys/class/net/eth0/mtu
        printf '%s\\n' /run/spawned-*.pid /sys/class/net/eth0/brif/*
        ip -o address show eth0 scope global | awk '{print $4}'
        ip -4 route show dev eth0; ip -6 route show dev eth0
        ss -Hltnp | awk '!/"(java|containerd)"/ {print $4}' | sort
      }
      """;

  private static final String RECORD =
      "cp /etc/resolv.conf .; ls /sys/class/net >links; sysctls >sysctls; state >state";

  /** A spawned command leads its process group. Its log moves, since a later one would append. */
  private static final String REMOVE_WORKLOADS =
      """
      for file in /run/spawned-*.pid; do
        name=${file#/run/spawned-}; name=${name%.pid}
        case $name in
          agent | dockerd) kill -0 $(<$file) ;;
          *)
            kill -KILL -- -$(<$file) || true
            rm $file
            mv --backup=numbered "$HOSTS_LOGS/$(hostname)-$name".log{,.old}
            ;;
        esac
      done
      if [ -e /run/spawned-dockerd.pid ]; then
        set -o pipefail
        docker ps -aq | xargs -r docker rm -f
        docker network ls -f type=custom --format '{{.Driver}} {{.Name}}' |
          awk '$1 != "weft" && $2 != "docker_gwbridge" {print $2}' | xargs -r docker network rm
      fi
      for file in /run/netns/*; do
        ip netns pids ${file##*/} | xargs -r kill -KILL || true
        ip netns delete ${file##*/}
      done
      """;

  private static final String RESTORE_SETTINGS =
      """
      for link in $(ls /sys/class/net | grep -vxFf links | grep -vx 'wf.*\\|docker_gwbridge'); do
        ip link delete $link
      done
      cat resolv.conf >/etc/resolv.conf
      sysctls | cmp -s - sysctls || sysctl -qp sysctls
      state | diff state -
      """;

  private static final String FLUSH_ROUTER =
      """
      nft flush ruleset
      ip address flush dev lo scope global
      for family in -4 -6; do
        for table in main local; do ip $family route flush table $table proto boot; done
      done
      """;

  private HostCleanup() {}

  /** Records the state to which {@link #reset} returns. */
  static void recordState(DockerHosts hosts) {
    String script = "mkdir /run/pristine\n" + FUNCTIONS + RECORD;
    hosts.all().forEach(host -> host.sh(script));
    hosts.router().sh(script);
  }

  /** Removes every workload and network. Throws if a test has left a fault behind. */
  static void reset(DockerHosts hosts) throws Exception {
    hosts.router().sh(FUNCTIONS + REMOVE_WORKLOADS + FLUSH_ROUTER);
    restoreSettings(hosts.router());
    hosts.all().forEach(host -> host.sh(FUNCTIONS + REMOVE_WORKLOADS));
    until("every network is removed", () -> removeNetworks(hosts));
    for (Host host : hosts.all()) {
      restoreSettings(host);
      eventually(() -> assertHealthy(host.client().status(), hosts.all().size()));
    }
  }

  /** A killed server keeps its port for a moment. */
  private static void restoreSettings(Host host) {
    eventually(Duration.ofSeconds(5), () -> host.sh(FUNCTIONS + RESTORE_SETTINGS));
  }

  /** A network's services, policies, routes, records and identities go with it. */
  private static boolean removeNetworks(DockerHosts hosts) {
    hosts.all().forEach(host -> detachAll(host.client()));
    ApiClient admin = hosts.host(1).client();
    admin.networks().networks().forEach(network -> admin.removeNetwork(network.id()));
    // An agent creates a network again if its engine has one that was never bound.
    String inEngine = "test ! -e /run/spawned-dockerd.pid || docker network ls -qf driver=weft";
    return hosts.all().stream()
        .allMatch(
            host -> host.sh(inEngine).isEmpty() && host.client().networks().networks().isEmpty());
  }

  /** Removes the endpoints of one host that no container owns. */
  static void detachAll(ApiClient client) {
    for (EndpointView endpoint : client.endpoints().endpoints()) {
      switch (endpoint.runtime()) {
        case "host" -> client.unexpose(endpoint.network());
        case "attach", "cni", "netavark" -> client.detach(endpoint.id());
        case null, default -> {} // another host's, or released with its container or network
      }
    }
  }

  private static void assertHealthy(StatusView status, int members) {
    assertThat(status.alive()).as("live members: %s", status).isEqualTo(members);
    assertThat(status.quorum().available()).as("quorum: %s", status).isTrue();
    assertThat(status.quorum().leader()).as("leader: %s", status).isNotNull();
    // A new cluster would be just as short of CPU time.
    assertThat(status.warnings()).allMatch(warning -> warning.code().equals("cpu-starved"));
  }
}
