package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Node;
import io.fabric8.kubernetes.api.model.NodeBuilder;
import io.fabric8.kubernetes.api.model.Pod;
import io.fabric8.kubernetes.api.model.PodBuilder;
import io.weft.linux.ip.IpPrefix;
import java.util.List;
import org.junit.jupiter.api.Test;

class PodCidrsTest {
  private static final PodCidrs DUAL =
      new PodCidrs(IpPrefix.parse("10.8.0.0/14"), IpPrefix.parse("fd00:8::/56"));

  @Test
  void readsTheControllerManagersFlag() {
    List<Pod> pods =
        List.of(
            manager("--cluster-cidr=fd00:8::/56,10.8.0.0/14"),
            manager("--cluster-cidr", "10.8.0.1/14, fd00:8::/56"));
    assertThat(PodCidrs.of(pods, List.of(node("10.9.0.0/24", "fd00:8::/64")))).isEqualTo(DUAL);
  }

  @Test
  void readsAK3sServersArguments() {
    Node agent = k3s("['agent','--node-name','server']");
    Node server = k3s("['server','--cluster-cidr','10.8.0.0/14','--cluster-cidr','fd00:8::/56']");
    assertThat(PodCidrs.of(List.of(), List.of(agent, server))).isEqualTo(DUAL);
    assertThat(PodCidrs.of(List.of(), List.of(agent, k3s("['server']"))))
        .isEqualTo(new PodCidrs(IpPrefix.parse("10.42.0.0/16"), null));
  }

  @Test
  void aClusterWithoutAPodCidrGetsTheDefault() {
    assertThat(PodCidrs.of(List.of(manager("--cluster-cidr=")), List.of(node())))
        .isEqualTo(new PodCidrs(IpPrefix.parse("10.244.0.0/16"), null));
  }

  @Test
  void neverGuessesAgainstTheEvidence() {
    assertRefused("outside [10.244.0.0/16]", node("10.42.1.0/24"));
    assertRefused(
        "[10.42.0.0/16, 10.8.0.0/14]", k3s("['server']"), manager("--cluster-cidr=10.8.0.0/14"));
    assertRefused("expected one IPv4", node(), manager("--cluster-cidr=fd00:8::/56"));
    assertRefused("'$(CIDR)' is not a CIDR", node(), manager("--cluster-cidr=$(CIDR)"));
    assertRefused("invalid k3s.io/node-args", k3s("['server'"));
  }

  private static void assertRefused(String cause, Node node, Pod... pods) {
    assertThatThrownBy(() -> PodCidrs.of(List.of(pods), List.of(node)))
        .hasMessageContainingAll(cause, "network.subnet");
  }

  private static Pod manager(String... flags) {
    return new PodBuilder()
        .withNewSpec()
        .addNewContainer()
        .withCommand("kube-controller-manager")
        .addToCommand(flags)
        .endContainer()
        .endSpec()
        .build();
  }

  private static Node node(String... podCidrs) {
    return new NodeBuilder()
        .withNewMetadata()
        .withName("a")
        .endMetadata()
        .withNewSpec()
        .withPodCIDRs(podCidrs)
        .endSpec()
        .build();
  }

  private static Node k3s(String arguments) {
    return node()
        .edit()
        .editMetadata()
        .addToAnnotations("k3s.io/node-args", arguments.replace('\'', '"'))
        .endMetadata()
        .build();
  }
}
