package io.weft.hostnet.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.MacAddress;
import io.weft.vxlan.desired.DesiredPolicy;
import io.weft.vxlan.desired.FilterNetwork;
import io.weft.vxlan.desired.FilterPolicy;
import io.weft.vxlan.desired.LocalPort;
import io.weft.vxlan.desired.PolicyDirection;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.TreeMap;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;

class RuleBudgetTest {
  private final RuleBudget budget = new RuleBudget();

  @Test
  void aFullHostIsolatesItsLargestTenants() {
    FilterNetwork fitted = fit(List.of(5_005, 5_004, 5_003, 5_002, 5_001, 1), size -> "p" + size);

    assertThat(budget.overLimit()).containsOnlyKeys("p5005");
    assertThat(fitted.ports().values())
        .map(port -> fitted.selecting(port, PolicyDirection.EGRESS).getFirst().rules().size())
        .containsExactly(1, 1, 1, 1, 1, 0);
  }

  @Test
  void manySmallEndpointsDoNotDisplaceAnotherNamespace() {
    var _ =
        fit(
            IntStream.rangeClosed(560, 600).boxed().toList(),
            size -> (size == 600 ? "pods/k8s_b_" : "pods/k8s_a_") + size);

    assertThat(budget.overLimit().keySet())
        .contains("pods/k8s_a_599")
        .doesNotContain("pods/k8s_a_560", "pods/k8s_b_600");
  }

  /** One endpoint with its own policy for each size. */
  private FilterNetwork fit(List<Integer> sizes, IntFunction<String> name) {
    List<FilterPolicy> policies = new ArrayList<>();
    PersistentMap<String, FilterNetwork.Port> ports = PersistentMap.empty();
    for (int size : sizes) {
      String id = "%011d".formatted(size);
      var rule =
          new FilterPolicy.Rule(
              Collections.nCopies(size, "peers"), List.of(), List.of(), List.of());
      policies.add(new FilterPolicy(name.apply(size), id, PolicyDirection.EGRESS, List.of(rule)));
      MacAddress mac = new MacAddress(0x0200_0000_0000L + size);
      var identity = new FilterNetwork.Identity(id, mac, List.of(), List.of(id), new TreeMap<>());
      ports = ports.with(id, new FilterNetwork.Port(new LocalPort(id, mac), identity));
    }
    FilterNetwork empty = FilterNetwork.empty(1);
    var network =
        new FilterNetwork(
            1, true, policies, ports, empty.addresses(), List.of(), empty.preserved());
    return budget.fit(new DesiredPolicy(1, List.of(network), true)).networks().getFirst();
  }
}
