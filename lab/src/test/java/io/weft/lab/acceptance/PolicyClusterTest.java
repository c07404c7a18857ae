package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.AttachRequest;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.ExplainView;
import io.weft.node.api.view.FlowsView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.SuggestionView;
import io.weft.node.testing.Netns;
import io.weft.node.testing.Requests;
import io.weft.testing.Programs;
import java.io.IOException;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** Policy, flows and floating addresses on real agents. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
final class PolicyClusterTest {
  private static final String SHOP =
      """
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: default-deny, namespace: shop}
      spec: {podSelector: {}}
      ---
      apiVersion: networking.k8s.io/v1
      kind: NetworkPolicy
      metadata: {name: cart, namespace: shop}
      spec:
        podSelector: {matchLabels: {app: cart}}
        ingress:
        - ports: [{port: 9}]
        - from: [{podSelector: {matchExpressions: [{key: app, operator: In, values: [front]}]}}]
          ports: [{port: stats, protocol: UDP}]
      """;

  private final AcceptanceLab lab;

  PolicyClusterTest(AcceptanceLab lab) {
    this.lab = lab;
  }

  @Test
  void aDenialIsExplainedListedCountedAndAudited() throws Exception {
    lab.createNetwork(1, "shop", "10.141.0.0/16");
    Attached front = lab.attach(1, "shop", "front", Map.of("app", "front"));
    Attached cart =
        lab.attach(2, "shop", "cart", Map.of("app", "cart", "weft.port.stats", "udp/8125"));
    lab.untilAllPing(List.of(front, cart));
    until("a flow shows without a policy", () -> flows().contains("front cart icmp allowed []"));
    Outcome applied =
        lab.weft(
            2,
            "policy",
            "apply",
            Files.writeString(lab.folder().resolve("shop.yaml"), SHOP).toString());
    assertThat(applied.out()).as(applied.err()).contains("app in (front)", "udp/stats");
    until("ping is denied", () -> !lab.pings(front, cart));

    Outcome denied = lab.weft(2, "policy", "explain", "front", "cart", "tcp/443");
    assertThat(denied.code()).isEqualTo(1);
    assertThat(denied.out()).contains("cart is isolated by policies cart, default-deny");
    assertThat(
            lab.client(1)
                .get("/v1/policy-verdict?from=front&to=cart&port=udp/8125", PolicyVerdictView.class)
                .ingress())
        .startsWith("allowed by policy cart, ingress rule 2");

    try (NetworkNamespace inside = NetworkNamespace.open(front.netns());
        DatagramSocket scanner = inside.call(() -> new DatagramSocket(0))) {
      for (int port = 8_125; port < 9_125; port++) {
        scanner.send(new DatagramPacket(new byte[1], 1, cart.address(), port));
      }
    }
    until(
        "the scan is audited",
        () -> Files.readString(lab.data(2).resolve("audit.log")).contains("port-scan"));
    assertThat(lab.client(2).events(0).events())
        .filteredOn(event -> event.type().equals("port-scan"))
        .map(EventView::subject)
        .containsExactly("front");
    assertThat(flows())
        .contains(
            "front cart udp/8125 allowed [cart]", "front cart udp/8126 denied [cart, default-deny]")
        .hasSizeLessThan(900);
    assertThat(lab.weft(2, "flows", "--denied").out())
        .contains("udp/8126")
        .doesNotContain("allowed");
    assertThat(
            lab.client(3)
                .get("/v1/policy-suggestion?network=shop", SuggestionView.class)
                .policies())
        .as("from the other hosts' flows, without the denied ones")
        .filteredOn(policy -> policy.allow() != null)
        .flatMap(PolicyView::allow)
        .flatMap(PolicyRuleView::ports)
        .containsExactly("udp/8125");
    assertThat(lab.client(2).policies().denied().get("shop/default-deny"))
        .isGreaterThanOrEqualTo(20);

    lab.client(3).removePolicy("cart");
    lab.client(3).removePolicy("default-deny");
    lab.untilAllPing(List.of(front, cart));
  }

  @Test
  void egressInTheShortFormatIsEnforcedAndExplained() throws Exception {
    lab.createNetwork(1, "builds", "10.149.0.0/16");
    Attached job = lab.attach(1, "builds", "builder", Map.of("app", "ci"));
    Attached cache = lab.attach(2, "builds", "build.cache", Map.of("app", "cache"));
    Attached vault = lab.attach(2, "builds", "build.vault");
    lab.untilAllPing(List.of(job, cache, vault));
    String policy =
        """
        name: builds
        network: builds
        select: {app: ci}
        egress:
          - {to: {app: cache}}
          - {cidr: 203.0.113.0/24, ports: [tcp/22]}
          - {domain: [%s"*.example.com"], ports: [tcp/443]}
        """
            .formatted(
                IntStream.range(0, 999)
                    .mapToObj(i -> "mirror-" + i + ".example.org, ")
                    .collect(Collectors.joining()));
    Outcome applied =
        lab.weft(
            2,
            "policy",
            "apply",
            Files.writeString(lab.folder().resolve("builds.yaml"), policy).toString());
    assertThat(applied.out()).as(applied.err()).contains("mirror-4.example.org or 995 more");
    try {
      until("other egress is denied", () -> !lab.pings(job, vault));
      until(
          "the cache and ingress stay open", () -> lab.pings(job, cache) && lab.pings(vault, job));
      assertThat(egressOfBuilder("WWW.example.com.", 443))
          .startsWith("allowed by policy builds, egress rule 3");
      assertThat(egressOfBuilder("www.example.com", 80)).contains("no egress rule matches");
      assertThat(egressOfBuilder("example.com", 22)).startsWith("the lookup is refused");
      assertThat(egressOfBuilder("192.0.2.1", 443)).endsWith("to test domain rules, give a name");
      assertThat(egressOfBuilder("build.cache", 80)).contains("egress rule 1");
      assertThat(
              lab.client(1)
                  .get("/v1/explain?from=builder&to=example.net&port=443", ExplainView.class)
                  .steps()
                  .getLast()
                  .actual())
          .endsWith(
              "no domain rule of policy builds matches example.net (no rule lists this name)");
    } finally {
      lab.client(1).removePolicy("builds");
    }
  }

  private String egressOfBuilder(String to, int port) {
    return lab.client(1)
        .get("/v1/policy-verdict?from=builder&to=" + to + "&port=" + port, PolicyVerdictView.class)
        .egress();
  }

  private List<String> flows() {
    return lab.client(2).get("/v1/flows", FlowsView.class).flows().stream()
        .filter(f -> f.network().equals("shop"))
        .map(
            f -> String.join(" ", f.from(), f.to(), f.port(), f.verdict(), f.policies().toString()))
        .toList();
  }

  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void grantedAddressesFollowAKeepalivedFailover(boolean virtualMac) throws Exception {
    if (!Files.isExecutable(Path.of("/usr/sbin/keepalived"))) {
      throw Netns.skipOrFail(new IllegalStateException("keepalived is not installed"));
    }
    int n = virtualMac ? 143 : 142;
    String network = "vrrp" + n;
    List<String> floating = List.of("10." + n + ".255.1", "fd00:" + n + "::ffff:1");
    lab.client(1)
        .createNetwork(
            NetworkCreation.overlay(network, "10." + n + ".0.0/16", "fd00:" + n + "::/64"));
    lab.client(1)
        .applyPolicy(
            Requests.policy(
                network,
                network,
                new TreeMap<>(),
                List.of(new PolicyRuleView(new TreeMap<>(), null, null, null))));
    List<Attached> clients =
        List.of(
            lab.attach(1, network, network + "-near"), lab.attach(3, network, network + "-far"));
    Attached master = router(1, network, floating);
    Attached backup = router(2, network, floating);
    lab.untilAllPing(List.of(master, backup, clients.getLast()));
    Process first = keepalived(master, 200, floating, virtualMac);
    Process second = keepalived(backup, 100, floating, virtualMac);
    try {
      awaitService(clients, floating, master);
      until("the backup stands by", () -> !holds(backup, floating.getFirst()));
      first.destroy();
      first.waitFor();
      awaitService(clients, floating, backup);
    } finally {
      for (Process process : List.of(first, second)) {
        process.destroy();
        process.waitFor();
      }
      lab.client(1).removePolicy(network);
    }
  }

  private Attached router(int host, String network, List<String> floating) throws IOException {
    Path netns = lab.lab().newEndpointNamespace();
    return new Attached(
        host,
        lab.client(host)
            .attach(
                new AttachRequest(
                    network,
                    netns.toString(),
                    null,
                    network + "-" + host,
                    null,
                    null,
                    null,
                    null,
                    null,
                    floating)),
        netns);
  }

  private Process keepalived(
      Attached router, int priority, List<String> floating, boolean virtualMac) throws IOException {
    String instance =
        """
        vrrp_instance i%1$d {
          interface weft0
          version 3
          virtual_router_id %1$d
          priority %2$d
          advert_int 0.2
          %3$s
          virtual_ipaddress {
            %4$s
          }
        }
        """;
    String vmac = virtualMac ? "use_vmac" : "";
    Path config =
        Files.writeString(
            lab.folder().resolve(router.view().name()),
            instance.formatted(4, priority, vmac, floating.getFirst())
                + instance.formatted(6, priority, vmac, floating.getLast()));
    return Programs.command(
            "nsenter",
            "--net=" + router.netns(),
            "/usr/sbin/keepalived",
            "-nlPG",
            "-f",
            config.toString(),
            "-p",
            config + ".pid",
            "-r",
            config + ".vrrp.pid")
        .redirectErrorStream(true)
        .redirectOutput(Path.of(config + ".log").toFile())
        .start();
  }

  private boolean holds(Attached router, String address) throws Exception {
    return !run(router, "ip", "-o", "address", "show", "to", address).out().isBlank();
  }

  private void awaitService(List<Attached> clients, List<String> floating, Attached router)
      throws Exception {
    for (String address : floating) {
      until(router.view().name() + " holds " + address, () -> holds(router, address));
      for (Attached client : clients) {
        until(
            client.view().name() + " reaches " + address + " at " + router.view().name(),
            () -> run(client, "ping", "-c1", "-W1", address).code() == 0);
      }
    }
  }

  private Outcome run(Attached endpoint, String... command) throws Exception {
    try (NetworkNamespace inside = NetworkNamespace.open(endpoint.netns())) {
      return WeftProcess.runCommand(inside, lab.folder(), List.of(command));
    }
  }
}
