package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.DockerChecks.until;
import static io.weft.lab.acceptance.SharedHosts.in;
import static io.weft.lab.acceptance.SharedHosts.seenBy;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.DockerHosts.Host;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Docker and a namespace on host 1, podman 4 on host 2 and podman 5 on host 3, in one network. */
@Tag("ci")
@SharedHosts.Use
final class PodmanTest {
  private static final Prerequisite DOCKER = new Prerequisite("docker");
  static final String RUN =
      " run -d --stop-signal KILL --cgroup-parent $(</run/cgroup-parent) -v /run/www:/www ";
  static final String SERVER = " localhost/busybox httpd -f -h /www";

  @Test
  void allRuntimesReachEachOtherByName(DockerHosts hosts) throws Exception {
    String root = podman5Root();
    String podman5 = root + "/usr/bin/podman";
    Host one = hosts.host(1);
    Host two = hosts.host(2);
    Host three = hosts.host(3);
    SharedHosts.createNetwork(one, "blue", "10.76.0.0/16", "fd76::/64");
    until("Docker has the network", () -> one.succeeds("docker network inspect blue"));
    one.sh(
        "ip netns add plain; weft attach blue --netns plain --name plain; docker run -d --name moby --network blue -v /run/www:/www busybox httpd -f -h /www");
    SharedHosts.serveClientAddress(one, in("plain"));

    two.sh(
        "rm -rf /etc/cni; install -Dt /etc/cni/net.d "
            + Path.of("../examples/podman/blue.conflist").toAbsolutePath());
    configure(two, "podman", "cni", "");
    two.sh("podman" + RUN + "--name four --network blue:alias=old -p 8076:80" + SERVER);
    configure(three, podman5, "netavark", root);
    assertThat(three.run(podman5 + " network create -d weft nowhere").err())
        .contains("no network 'nowhere'");
    three.sh(podman5 + " network create -d weft -o label.app=shop --label socket=x blue");
    three.sh(
        podman5
            + RUN
            + "--name five --network blue:alias=new --ip 10.76.200.5 -p 8076:80"
            + SERVER);

    String addresses = " ip -o address show eth0 scope global | awk '{print $4}'";
    String before = three.sh(podman5 + " exec five" + addresses);
    two.sh("podman network reload --all");
    three.sh(podman5 + " network reload --all");
    assertThat(three.sh(podman5 + " exec five" + addresses)).hasLineCount(2).isEqualTo(before);

    one.sh("weft dns add blue '*.apps.example' CNAME moby");
    awaitNames(one, "docker exec moby", "four five");
    awaitNames(two, "podman exec four", "five new a.apps.example moby plain 192.0.2.254");
    awaitNames(
        three,
        podman5 + " exec five",
        "four old a.apps.example moby plain 192.0.2.254 192.0.2.3:8076");
    one.sh("weft dns rm blue '*.apps.example'");
    for (String published : List.of("192.0.2.2:8076", "192.0.2.3:8076")) {
      assertThat(seenBy(published, hosts.router(), "")).isEqualTo("192.0.2.254");
    }
    assertThat(seenBy("127.0.0.1:8076", three, "")).startsWith("10.76.");
    assertThat(three.client().endpoints().endpoints())
        .anyMatch(e -> e.ip().equals("10.76.200.5") && e.labels().equals(Map.of("app", "shop")));

    assertOwnDnsIsUsed(three, podman5);
    assertDomainRulesHold(hosts, podman5);
    assertAddressesSurvive(two, "podman");
    assertAddressesSurvive(three, podman5);

    two.sh("podman rm -f four");
    three.killAgent();
    try {
      awaitNames(three, podman5 + " exec five", "moby plain");
      three.sh(podman5 + " network disconnect blue five");
      assertThat(three.sh(podman5 + " exec five ip link; nft list tables"))
          .doesNotContain("eth0", "weft-ports");
    } finally {
      three.startAgent();
    }
    until(
        "both are released",
        () ->
            one.client().endpoints().endpoints().stream()
                .noneMatch(e -> e.name().matches("four|five")));
    three.sh(podman5 + " rm -f five");
  }

  @Test
  @Tag("slow")
  void aContainerThatIsAlsoOnABridgeResolvesBothNetworksNames(DockerHosts hosts) throws Exception {
    String podman = podman5Root() + "/usr/bin/podman";
    DOCKER.require(Files.exists(Path.of("/usr/lib/podman/aardvark-dns")), "needs aardvark-dns");
    Host host = hosts.host(3);
    configure(host, podman, "netavark", podman5Root());
    host.sh("weft network create market --subnet 10.238.0.0/16");
    host.sh("%1$s network create -d weft market; %1$s network create back".formatted(podman));
    host.spawn(
        "outside",
        "dnsmasq -d -C /dev/null -R -h -z -a 127.0.0.53 -a 192.0.2.3 --log-queries --local=/#/ --host-record=site.test,192.0.2.254");
    try {
      for (String container :
          List.of(
              "cart --network market",
              "sooner --network market",
              "store --network back",
              "later --network back",
              "both --network market --network back",
              "custom --network market --network back --dns 192.0.2.3")) {
        host.sh(podman + RUN + "--name " + container + SERVER);
      }
      host.sh(
          "%1$s network connect market later; %1$s network connect back sooner".formatted(podman));
      Runnable resolve =
          () -> {
            for (String container : List.of("sooner", "later", "both", "custom")) {
              host.sh(
                  podman
                      + " exec "
                      + container
                      + " sh -ec 'for server in $(sed -n s/^nameserver//p /etc/resolv.conf); do"
                      + " for name in cart. store. store.dns.podman. site.test.; do"
                      + " nslookup -type=a $name $server | grep ^Name:; done; done'");
            }
          };
      DockerChecks.eventually(resolve);
      host.stopAgent();
      try {
        resolve.run();
      } finally {
        host.startAgent();
      }
      resolve.run();
      String lookup = podman + " exec both nslookup -type=a store.dns.podman.";
      host.sh(podman + " rm -f store");
      until("a removed container's name is gone", () -> !host.succeeds(lookup));
      assertThat(host.log("outside")).contains("site.test").doesNotContain("cart", "store");
    } finally {
      host.kill("outside");
      host.sh(podman + " rm -fi cart sooner store later both custom");
    }
  }

  @Test
  @Tag("slow")
  void podmanWaitsForAnAgentThatStartsLate(DockerHosts hosts) throws Exception {
    String podman = podman5Root() + "/usr/bin/podman";
    Host host = hosts.host(3);
    configure(host, podman, "netavark", podman5Root());
    host.sh("weft network create boot --subnet 10.239.0.0/16");
    host.sh(podman + " network create -d weft boot");
    host.stopAgent();
    try {
      host.spawn("early", podman + RUN + "--name early --network boot" + SERVER);
      until("the plugin waits", () -> host.succeeds("test -e /run/weft/weft.sock.awaited"));
    } finally {
      host.startAgent();
    }
    awaitNames(host, podman + " exec early", "early.boot.weft");
    host.stopAgent();
    try {
      host.sh("touch -d '2 minutes ago' /run/weft/weft.sock.awaited");
      assertThat(host.run(podman + " restart early").err())
          .as("after the shared deadline")
          .contains("no Weft agent responds");
    } finally {
      host.startAgent();
      host.sh(podman + " rm -f early");
    }
  }

  @Test
  @Tag("slow")
  void aBandwidthLabelReachesTheKernel(DockerHosts hosts) throws Exception {
    String podman = podman5Root() + "/usr/bin/podman";
    Host host = hosts.host(3);
    configure(host, podman, "netavark", podman5Root());
    host.sh("weft network create metered --subnet 10.176.0.0/16 --ingress-bandwidth 7M");
    host.sh(podman + " network create -d weft metered");
    host.sh(
        podman
            + RUN
            + "--name metered --network metered -l weft.egress-bandwidth=3M --label=weft.weight=3"
            + SERVER);
    try {
      assertThat(
              host.sh(
                  "ip netns add metered; weft -o json attach metered --netns metered --name capped --label weft.ingress-bandwidth=9M"))
          .contains("9mbit");
      assertThat(host.sh("weft endpoints -f name=metered")).contains("weft.weight=3");
      DockerChecks.eventually(
          () -> assertThat(host.sh("tc qdisc")).contains("rate 3Mbit", "rate 7Mbit", "rate 9Mbit"));
    } finally {
      host.sh(podman + " rm -f metered; weft detach capped; ip netns del metered");
    }
  }

  @Test
  @Tag("slow")
  void aPolicySelectsAContainerByItsOwnLabels(DockerHosts hosts) throws Exception {
    String podman5 = podman5Root() + "/usr/bin/podman";
    Host one = hosts.host(1);
    Host two = hosts.host(2);
    Host three = hosts.host(3);
    configure(two, "podman", "cni", "");
    configure(three, podman5, "netavark", podman5Root());
    one.sh("weft network create tagged --subnet 10.177.0.0/16");
    one.sh("ip netns add visitor; weft attach tagged --netns visitor --name visitor");
    two.sh(
        "mkdir -p /etc/cni/net.d; sed s/blue/tagged/ %s >/etc/cni/net.d/tagged.conflist"
            .formatted(Path.of("../examples/podman/blue.conflist").toAbsolutePath()));
    three.sh(podman5 + " network create -d weft tagged");
    // A network as 0.6.0 could store it.
    three.sh(podman5 + " network create -d weft -o network=tagged -o labels=true old");
    three.sh("sed -i '/\"labels\"/s/true/false/' /etc/containers/networks/old.json");
    String apply =
        "echo '{name: db, network: tagged, select: {app: %s}, allow: []}' | weft policy apply - 2>&1";
    try {
      two.sh("podman" + RUN + "--name db4 --network tagged -l app=db" + SERVER);
      three.sh("echo app=db >/run/labels");
      three.sh(
          podman5
              + RUN.replace("run -d", "create")
              + "--name db5 --network tagged --label-file /run/labels -l long=$(seq -s, 9000)"
              + SERVER);
      three.sh(podman5 + " --log-level error start db5");
      three.sh(podman5 + RUN + "--name db6 --network old --label app=db" + SERVER);
      three.sh(
          """
          echo x | %1$s secret create s -
          %1$s import -q -c 'CMD ["sleep", "1d"]' -c 'STOPSIGNAL KILL' /run/busybox.tar localhost/pause
          sed -i '/^runtime/a infra_image = "localhost/pause"' /etc/containers/containers.conf
          %1$s kube play --network tagged - <<'END'
          apiVersion: v1
          kind: Pod
          metadata: {name: db8, labels: {app: db}}
          spec:
            dnsConfig: {nameservers: [192.0.2.9]}
            containers: [{name: c, image: localhost/pause}]
          END
          """
              .formatted(podman5));
      three.sh(
          podman5
              + RUN
              + "--name db7 --network tagged --label-file /run/labels --secret s,type=env"
              + SERVER);
      three.sh(podman5 + RUN + "--name open --network tagged --secret s,type=env" + SERVER);
      until("all respond", () -> reachable(one) == 6);
      DockerChecks.eventually(() ->
          assertThat(three.sh(podman5 + " exec db8-c cat /etc/resolv.conf")).contains("192.0.2.9"));

      assertThat(one.sh(apply.formatted("bd"))).contains("'app=bd' matches no endpoint");
      three.killAgent();
      three.startAgent();
      one.sh(apply.formatted("db"));
      until("only the unlabelled one is open", () -> reachable(one) == 1);
      assertThat(two.sh("weft status; true") + three.sh("weft status; true"))
          .doesNotContain("of container");
    } finally {
      two.sh("podman rm -fi db4");
      three.sh("%1$s pod rm -fi db8; %1$s rm -fi db5 db6 db7 open".formatted(podman5));
      one.sh("weft policy rm db; weft detach visitor; ip netns del visitor");
    }
  }

  /** How many containers of the network "tagged" respond to its visitor. */
  private static long reachable(Host host) {
    String ping = "ip netns exec visitor busybox ping -c1 -W1 ";
    return host.client().endpoints().endpoints().stream()
        .filter(e ->
            e.network().equals("tagged")
                && !e.name().equals("visitor")
                && !e.name().contains("gateway"))
        .filter(e -> host.succeeds(ping + e.ip()))
        .count();
  }

  /** Skips the test unless both versions are installed. */
  static String podman5Root() {
    DOCKER.program("podman");
    String root = System.getenv().getOrDefault("PODMAN5_ROOT", "");
    DOCKER.require(!root.isEmpty(), "run testing/podman/fetch DIR and set PODMAN5_ROOT=DIR");
    return root;
  }

  private static void assertOwnDnsIsUsed(Host host, String podman) {
    String flags = " --rm --cgroup-parent $(</run/cgroup-parent) ";
    String show = " localhost/busybox sh -c 'grep nameserver /etc/resolv.conf'";
    String own = flags + "--network blue --dns 192.0.2.254" + show;
    assertThat(host.sh(podman + " run" + own)).isEqualTo("nameserver 192.0.2.254");
    assertThat(host.sh("%1$s start -a $(%1$s create %2$s)".formatted(podman, own)))
        .isEqualTo("nameserver 192.0.2.254");
    assertThat(host.sh(podman + " run" + flags + "--network blue" + show + " --dns 192.0.2.254"))
        .isEqualTo("nameserver 127.0.0.11");
    String create = podman + " network create bare -d weft -o network=blue -o resolver=";
    assertThat(host.run(create + "maybe").err()).contains("true or false");
    host.sh(create + "false");
    assertThat(host.sh(podman + " run" + flags + "--network bare" + show))
        .doesNotContain("127.0.0.11");
  }

  private static void assertDomainRulesHold(DockerHosts hosts, String podman) throws IOException {
    Host host = hosts.host(3);
    host.spawn(
        "dns",
        "dnsmasq -d -C /dev/null --no-resolv -z -a 127.0.0.53 --log-queries --local=/#/ --host-record=site.test,other.test,192.0.2.254");
    hosts
        .host(1)
        .sh(
            "echo '{name: sites, network: blue, select: {app: shop}, egress: [{domain: site.test}]}' | weft policy apply -");
    try {
      host.sh(podman + RUN + "--name own --network blue --dns 192.0.2.254" + SERVER);
      DockerChecks.eventually(() ->
          assertThat(
                  host.sh("curl -s --unix-socket /run/weft/weft.sock http://localhost/v1/status"))
              .contains("own does not use Weft's resolver, so its domain rules allow nothing\"")
              .doesNotContain("egress-unfiltered"));
      String fetch = podman + " exec five timeout %d wget -qO- http://%s/cgi-bin/index.cgi";
      assertThat(host.succeeds(fetch.formatted(1, "192.0.2.254"))).isFalse();
      assertThat(host.sh(fetch.formatted(30, "site.test"))).contains("192.0.2.3");
      assertThat(host.run(fetch.formatted(30, "other.test")).err()).contains("bad address");
      host.sh(
          podman + RUN + "--name added --network blue --add-host site.test:192.0.2.254" + SERVER);
      assertThat(host.sh(fetch.replace("exec five", "exec added").formatted(30, "site.test")))
          .contains("192.0.2.3");
      assertThat(host.log("dns")).contains("site.test").doesNotContain("other.test");
    } finally {
      host.kill("dns");
      host.sh(podman + " rm -f own added");
      hosts.host(1).sh("weft policy rm sites");
    }
  }

  private static void assertAddressesSurvive(Host host, String podman) {
    String run = podman + RUN + "--network blue --name %s" + SERVER;
    String addresses =
        podman + " exec kept ip -o address show eth0 scope global | awk '{print $4}'";
    host.sh(run.formatted("kept"));
    String before = host.sh(addresses);
    host.sh(podman + " restart kept");
    assertThat(host.sh(addresses)).hasLineCount(2).isEqualTo(before);
    host.sh(podman + " stop kept; " + run.formatted("other") + "; " + podman + " start kept");
    assertThat(host.sh(addresses)).isEqualTo(before);
    host.sh(podman + " rm -f kept other");
  }

  static void configure(Host host, String podman, String backend, String root) throws IOException {
    Files.writeString(
        host.path("/etc/containers/containers.conf"),
        """
        [containers]
        default_ulimits = ["nofile=1024:1024", "nproc=4096:4096"]
        [network]
        network_backend = "%s"
        cni_plugin_dirs = ["%2$s", "/usr/lib/cni"]
        netavark_plugin_dirs = ["%2$s"]
        [engine]
        cgroup_manager = "cgroupfs"
        events_logger = "file"
        lock_type = "file"
        runtime = "runc"
        helper_binaries_dir = ["%3$s/usr/lib/podman", "/usr/lib/podman"]
        """
            .formatted(backend, PluginExecutable.path().getParent(), root));
    host.sh(podman + " import -q /run/busybox.tar localhost/busybox");
  }

  private static void awaitNames(Host host, String exec, String names) throws Exception {
    until(
        exec + " reaches " + names,
        () ->
            host.succeeds(
                exec
                    + " sh -ec 'for name in "
                    + names
                    + "; do timeout 5 wget -qO- http://$name/cgi-bin/index.cgi; done'"));
  }
}
