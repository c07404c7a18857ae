package io.weft.node.input;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.node.api.ApiException;
import io.weft.node.api.Json;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import io.weft.overlay.format.NetworkPolicyWriter;
import io.weft.overlay.format.PolicyWriter;
import io.weft.overlay.format.Resource;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.codec.PolicyCodec;
import io.weft.overlay.registry.policies.PolicyCommands;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicyFileTest {
  private static final String HEAD = "name: db\nnetwork: blue\nselect: {version: 1.10}\n";

  private static final String MANIFEST =
      "apiVersion: networking.k8s.io/v1\nkind: NetworkPolicy\nmetadata: {name: a}\nspec:\n  ";

  private static PolicyView parse(String text) {
    return PolicyViews.parse("f", text, null, _ -> {}).getFirst();
  }

  private static void assertRefused(String text, String beginning) {
    assertThatThrownBy(() -> parse(text))
        .isInstanceOf(ApiException.class)
        .hasMessageStartingWith(beginning)
        .hasMessageNotContaining("\n");
  }

  @Test
  void valuesAreTakenAsTheyAreWritten() throws IOException {
    PolicyView policy = parse(HEAD + "allow: [{from: {}, ports: [tcp/1-9]}, {cidr: 10.0.0.0/8}]");
    assertThat(policy.select()).containsEntry("version", "1.10");
    assertThat(policy.allow())
        .containsExactly(
            new PolicyRuleView(new TreeMap<>(), null, null, List.of("tcp/1-9")),
            new PolicyRuleView(null, "10.0.0.0/8", null, null));
  }

  @Test
  void aWrittenPolicyIsReadBackUnchanged() {
    PolicyView policy =
        parse(
                MANIFEST
                    + """
                    podSelector: {matchLabels: {a: "null", b: "1.10", "c: d": "\\"}\\n\\e\\U0001f600", e: ""}}
                      ingress: [{}, {ports: [{port: http}, {protocol: UDP}]}]
                      egress:
                      - to:
                        - ipBlock: {cidr: "::/0", except: ["fd00::/8"]}
                        - podSelector: {}
                          namespaceSelector: {matchExpressions: [{key: k, operator: In, values: [x, "no"]}]}
                    """)
            .withAudit(true);
    assertThat(parse(NetworkPolicyWriter.write(PolicyViews.policy(policy)))).isEqualTo(policy);
    assertThat(parse(HEAD + "audit: true").audit()).isTrue();
    assertRefused(HEAD + "audit: maybe", "f:4: audit must be true or false");
  }

  @Test
  void aSlipThatWouldAllowMoreIsRefusedWithItsLine() {
    String rule = HEAD + "allow:\n- ";
    assertRefused(rule + "form: {app: web}", "f:5: unknown key 'form'");
    assertRefused(rule + "from:\n  ports: [icmp]", "f:5: 'from' must be labels");
    assertRefused(rule + "ports: []", "f:5: 'ports' must be a list");
    assertRefused(rule + "ports: [80]", "f:5: '80' is not a port");
    assertRefused(rule + "ports: [tcp/9-1]", "f:5: 'tcp/9-1': ports are from");
    assertRefused(rule + "cidr: 10.0.0.1/8", "f:5: 10.0.0.1/8 has host bits set");
    assertRefused(rule + "from: {cidr: 10.0.0.0/8}", "f:5: 'cidr' is not a label");
    assertRefused(rule + "{from: {}, cidr: 10.0.0.0/8}", "f:5: a rule has 'from' or 'cidr'");
    assertRefused(rule, "f:5: 'allow' must be a list");
  }

  @Test
  void anythingButOneCompletePolicyIsRejected() {
    assertRefused("[]", "f:1: a policy has the keys");
    assertRefused("name: db", "f:1: a key is missing: add a line like 'network: blue'");
    assertRefused(HEAD + "select: {}", "f:4: 'select' is already set on line 3");
    assertRefused(HEAD + "allow: [", "f:4: invalid YAML");
  }

  @Test
  void aFileMayMixFormatsListsAndOtherObjects() {
    List<String> skipped = new ArrayList<>();
    String list =
        "{kind: List, items: [{apiVersion: v1, kind: Pod}, {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: b, namespace: red}}]}";
    String text = String.join("\n---\n", HEAD, "", MANIFEST + "podSelector:", list);

    assertThat(PolicyViews.parse("f", text, null, skipped::add))
        .map(p -> p.network() + "/" + p.name())
        .containsExactly("blue/db", "default/a", "red/b");
    assertThat(skipped).containsExactly("Pod");
    assertThat(PolicyViews.parse("f", text, "green", _ -> {}))
        .map(PolicyView::network)
        .containsOnly("green");
  }

  @Test
  void anInvalidNetworkPolicyIsRefusedWithItsLine() {
    assertRefused(MANIFEST + "podSelector: {app: db}", "f:5: unknown key 'app'");
    assertRefused(MANIFEST + "policyTypes: [Both]", "f:5: 'Both' is not a policy type");
    assertRefused(
        MANIFEST + "podSelector: {matchExpressions: [{key: a, operator: In}]}",
        "f:5: operator In needs");
    String rule = MANIFEST + "egress:\n  - ";
    assertRefused(rule + "from: []", "f:6: unknown key 'from'");
    assertRefused(rule + "to: [{}]", "f:6: a peer has either");
    assertRefused(
        rule + "to: [{ipBlock: {cidr: 10.0.0.0/8, except: [11.0.0.0/9]}}]",
        "f:6: except 11.0.0.0/9");
    assertRefused(rule + "ports: [{port: 70000}]", "f:6: 'tcp/70000'");
    assertRefused(rule + "ports: [{port: http, endPort: 9}]", "f:6: with 'endPort'");
    assertRefused(rule + "ports: [{port: a_b}]", "f:6: 'a_b' is not a port name");
    assertRefused(
        MANIFEST.replace("networking.k8s.io/v1", "projectcalico.org/v3"),
        "f:1: NetworkPolicy of projectcalico.org/v3 is not supported");
  }

  @Test
  void aliasesAndDockerPortsAreAccepted() {
    assertThat(
            parse(
                    HEAD
                        + "allow: [&r {from: {a: b}, ports: [80/tcp, 5-9/UDP, ICMP]}, {<<: *r, from: {}}]")
                .allow())
        .extracting(PolicyRuleView::ports)
        .hasSize(2)
        .containsOnly(List.of("tcp/80", "udp/5-9", "icmp"));
  }

  @Test
  void eachDirectionSurvivesJsonAndYaml() {
    String rules = "egress: [{}, {to: {}}, {domain: [a.example, '*.b'], private: [fd00::/8]}]";
    Map.of(
            "",
            "[ingress]",
            "egress: []",
            "[egress]",
            rules,
            "[egress]",
            "allow: []\n" + rules,
            "[egress, ingress]")
        .forEach((text, directions) -> {
          PolicyView view = parse(HEAD + text);
          Policy policy = PolicyViews.policy(view);
          assertThat(policy.directions().keySet()).hasToString(directions);
          assertThat(parse(PolicyWriter.write(policy))).isEqualTo(view);
          assertThat(parse(Json.line(view))).isEqualTo(view);
          assertThat(Json.request(Json.bytes(view), PolicyView.class)).isEqualTo(view);
        });
    assertThat(Json.line(parse(HEAD))).doesNotContain("egress");
    String json =
        "{'name':'a','network':'b','select':{},'egress':[{'domain':'a.example'}]}"
            .replace('\'', '"');
    assertThat(Json.request(json.getBytes(StandardCharsets.UTF_8), PolicyView.class))
        .isEqualTo(parse(json));
  }

  @Test
  void aPastedListIsExpandedAndSurvivesExport() {
    PolicyView view =
        parse(
            HEAD
                +
"""
reject: true
egress:
- ports: [udp/443]
  domain: >
    a.example:443 .b.example:22
    **.c.example:443, s3.*.d.example
""");
    Policy policy = PolicyViews.policy(view);
    assertThat(policy.reject()).isTrue();
    assertThat(policy.rules().map(rule -> rule.peersText() + " " + rule.portsText()))
        .containsExactly(
            "a.example or *.c.example tcp/443",
            "b.example or *.b.example tcp/22",
            "s3.*.d.example udp/443");
    assertThat(parse(PolicyWriter.write(EncodedPolicy.of(policy).policy()))).isEqualTo(view);
    assertThat(parse(Json.line(view))).isEqualTo(view);
  }

  @Test
  void aNamespaceFilterKeepsThePoliciesThatNameNoOther() {
    String text =
        """
        {apiVersion: networking.k8s.io/v1, kind: NetworkPolicyList, items: [
          {metadata: {name: a, namespace: shop}}, {metadata: {name: b, namespace: dev}}]}
        ---
        {apiVersion: networking.k8s.io/v1, kind: NetworkPolicy, metadata: {name: c}}
        """;
    assertThat(PolicyViews.parse("f", text, "blue", "shop"::equals, _ -> {}))
        .extracting(view -> view.network() + "/" + view.name())
        .containsExactly("blue/a", "blue/c");
  }

  @Test
  void theFlagsOfAnEarlierReleaseStayInTheRegistryAndShowNowhere() throws Exception {
    String text = "name: job\nnetwork: blue\nselect: {}\nallow: []\negress: []\n";
    PolicyView view = parse(text);
    Policy plain = PolicyViews.policy(view);
    var stored =
        PolicyCodec.encode(plain).toBuilder()
            .setFilterPublished(true)
            .setRestrictDns(true)
            .build()
            .toByteString();
    EncodedPolicy read = EncodedPolicy.read(stored);

    assertThat(read.bytes()).as("what the state hash covers").isEqualTo(stored);
    assertThat(new PolicyCommands.ApplyPolicy(read.policy()).requirement().level()).isEqualTo(6);
    assertThat(PolicyViews.view(read.policy())).isEqualTo(view);
    assertThat(parse(PolicyWriter.write(read.policy()))).isEqualTo(view);
    assertThat(new Resource.OfPolicy(read.policy())).isEqualTo(new Resource.OfPolicy(plain));
    for (String key : List.of("filterPublished", "restrictDns")) {
      assertThatThrownBy(() -> parse(text + key + ": true")).hasMessageContaining(key);
    }
  }

  @Test
  void onlyNewStoredFormsNeedLevelFive() {
    Map.of(
            "egress: [{domain: [.a.example:1, '**.b.example:2']}]",
            4,
            "egress: [{domain: a.*.b.example}]",
            5,
            "egress: []\nreject: true",
            5)
        .forEach((text, level) -> {
          Policy policy = PolicyViews.policy(parse(HEAD + text));
          assertThat(new PolicyCommands.ApplyPolicy(policy).requirement().level()).isEqualTo(level);
        });
  }

  @Test
  void allBadEntriesAreReportedTogether() {
    String text = HEAD + "egress:\n- domain: [a/b, ok.example, c:x]\n- domain: 192.0.2.1:80\n";
    assertThatThrownBy(() -> parse(text + "---\n" + text))
        .hasMessageContainingAll(
            "f:5: domain 'a/b'", "f:5: domain 'c:x'", "f:6: domain '192", "f:13: domain '192");
  }

  @Test
  void aBadEgressRuleIsRefusedWithItsLine() {
    String rule = HEAD + "egress:\n- ";
    assertRefused(HEAD + "egress:", "f:4: 'egress' must be a list");
    assertRefused(rule + "example.com", "f:5: 'egress' must be a list");
    assertRefused(rule + "domain: []", "f:5: 'domain' is empty");
    assertRefused(rule + "domain:", "f:5: 'domain' must be one value or a list");
    assertRefused(rule + "domains: [a.example]", "f:5: unknown key 'domains'");
    assertRefused(rule + "domain:\n  - a.example\n  - b:0", "f:7: domain 'b:0' needs a port");
    assertRefused(rule + "domain: [a.example:22, b.example]", "f:5: some names have a port");
    assertRefused(rule + "{domain: a.example:22, ports: [udp/1]}", "f:5: 'ports' has no effect");
    assertRefused(rule + "domain: a.example .com", "f:5: domain '.com' has only one label");
    assertRefused(HEAD + "reject: true", "f:4: 'reject' applies only to outbound");
    assertRefused(rule + "to: {domain: a.example}", "f:5: 'domain' is not a label");
    assertRefused(rule + "{to: {}, domain: a.example}", "f:5: a rule has only one of");
    assertRefused(rule + "private: [10.0.0.0/8]", "f:5: 'private' needs 'domain'");
    assertRefused(HEAD + "allow: [{domain: a}]", "f:4: unknown key 'domain': 'allow' is for");
    assertRefused(HEAD + "egressOnly: true", "f:4: 'egressOnly' can only be true");
    assertThatThrownBy(() -> parse(rule + "domain: *.example.com"))
        .hasMessageContainingAll("f:5: ", "quote");
  }
}
