package io.weft.node.cli;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.node.api.ApiException;
import io.weft.node.api.view.PolicyRuleView;
import io.weft.node.api.view.PolicyView;
import java.io.IOException;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class PolicyFileTest {
  private static final String HEAD = "name: db\nnetwork: blue\nselect: {version: 1.10}\n";

  private static void assertRefused(String text, String beginning) {
    assertThatThrownBy(() -> PolicyFile.parse("f", text))
        .isInstanceOf(ApiException.class)
        .hasMessageStartingWith(beginning)
        .hasMessageNotContaining("\n");
  }

  @Test
  void valuesAreTakenAsTheyAreWritten() throws IOException {
    PolicyView policy =
        PolicyFile.parse("f", HEAD + "allow: [{from: {}, ports: [tcp/1-9]}, {cidr: 10.0.0.0/8}]");
    assertThat(policy.select()).containsEntry("version", "1.10");
    assertThat(policy.allow())
        .containsExactly(
            new PolicyRuleView(new TreeMap<>(), null, List.of("tcp/1-9")),
            new PolicyRuleView(null, "10.0.0.0/8", null));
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
  void whatIsNotOneWholePolicyIsRefused() {
    assertRefused("", "f:1: a policy has the keys");
    assertRefused("name: db", "f:1: a key is missing: add a line like 'network: blue'");
    assertRefused(HEAD + "select: {}", "f:4: 'select' is already set on line 3");
    assertRefused(HEAD + "allow: [", "f:4: invalid YAML");
    assertRefused(HEAD + "---\n" + HEAD, "f:5: found a second document");
  }

  @Test
  void aliasesAndDockerPortsAreAccepted() {
    assertThat(
            PolicyFile.parse(
                    "f",
                    HEAD
                        + "allow: [&r {from: {a: b}, ports: [80/tcp, 5-9/UDP, ICMP]}, {<<: *r, from: {}}]")
                .allow())
        .extracting(PolicyRuleView::ports)
        .hasSize(2)
        .containsOnly(List.of("tcp/80", "udp/5-9", "icmp"));
  }
}
