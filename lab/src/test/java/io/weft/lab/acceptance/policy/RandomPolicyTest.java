package io.weft.lab.acceptance.policy;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.hostnet.policy.KernelSupport;
import io.weft.lab.acceptance.policy.PolicyRig.Pod;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.policy.Party;
import io.weft.overlay.policy.Placement;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.Verdict;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.PortRange;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/**
 * Compares real packets and {@link PolicyEvaluator} with {@link SpecOracle}, as policies and labels
 * change.
 */
@Tag("ci")
class RandomPolicyTest {
  private final List<SpecOracle.Workload> workloads = new ArrayList<>();
  private int probes;
  private int allowed;
  private boolean oneSided;

  @Test
  void theHostsRulesFollowTheSpecification() throws Exception {
    check(UnaryOperator.identity(), 1, 15);
  }

  @Test
  void anUnconfirmedEndpointsHostEnforcesBothSides() throws Exception {
    oneSided = true;
    check(UnaryOperator.identity(), 1, 10);
  }

  @Test
  void soDoTheFiltersInsideEndpoints() throws Exception {
    check(_ -> KernelSupport.NONE, 2, 6);
  }

  @Test
  @Tag("slow")
  void freshPoliciesFollowTheSpecification() throws Exception {
    check(UnaryOperator.identity(), new Random().nextLong(), 150);
  }

  private void check(UnaryOperator<KernelSupport> support, long seed, int rounds) throws Exception {
    RandomSpecs random = new RandomSpecs(new Random(seed));
    try (PolicyRig rig = new PolicyRig(support)) {
      rig.one.unconfirmed = oneSided;
      rig.two.down = oneSided;
      for (int i = 0; i < 5; i++) {
        workloads.add(random.workload());
        rig.attach(i % 2 == 0 ? rig.one : rig.two, labels(workloads.get(i)));
      }
      for (int round = 0; round < rounds; round++) {
        List<JsonNode> specs = Stream.generate(random::spec).limit(2 + round % 3).toList();
        rig.enforce(specs.stream().map(JsonNode::toString).toArray(String[]::new));
        relabel(rig, round % 5, random.workload());
        Thread.sleep(300); // cached verdicts expire
        for (String protocol : RandomSpecs.PROTOCOLS) {
          probeAll(rig, specs, protocol, false, seed);
          probeAll(rig, specs, protocol, true, seed);
        }
      }
    }
    assertThat(allowed).isBetween(probes / 10, probes * 9 / 10);
  }

  private void relabel(PolicyRig rig, int i, SpecOracle.Workload workload) {
    Pod pod = rig.pods.get(i);
    EndpointRecord r = pod.record();
    workloads.set(i, workload);
    rig.pods.set(
        i,
        new Pod(
            pod.node(),
            pod.namespace(),
            new EndpointRecord(
                r.id(),
                r.name(),
                r.networkId(),
                r.vni(),
                r.ips(),
                r.mac(),
                labels(workload),
                r.fence())));
    rig.sync();
  }

  private void probeAll(
      PolicyRig rig, List<JsonNode> specs, String protocol, boolean ipv6, long seed) {
    List<RawSocket> sockets =
        rig.pods.stream()
            .map(pod -> RawSocket.ip(pod, ipv6, PortRange.Protocol.valueOf(protocol).number()))
            .toList();
    for (int a = 0; a < sockets.size(); a++) {
      for (int b = 0; b < sockets.size(); b++) {
        Pod from = rig.pods.get(a);
        Pod to = rig.pods.get(b);
        boolean skipped = a == b || (from.node().down && to.node().down);
        for (int port : skipped ? List.<Integer>of() : RandomSpecs.PORTS) {
          var connection =
              new SpecOracle.Connection(
                  workloads.get(a), from.ip(ipv6), workloads.get(b), to.ip(ipv6), protocol, port);
          boolean expected = SpecOracle.allows(specs, connection);
          // All three protocols start with the two ports.
          byte[] packet =
              ByteBuffer.allocate(24)
                  .putShort((short) 9_999)
                  .putShort((short) port)
                  .putShort((short) 24)
                  .putInt(20, ++probes)
                  .array();
          sockets.get(a).send(packet, to.ip(ipv6));
          Verdict verdict =
              new PolicyEvaluator(
                      new Placement(List.of(rig.network), List.of(), List.of()),
                      rig.registry.policyIndex(),
                      false)
                  .path(party(from, ipv6), party(to, ipv6))
                  .verdict(PortRange.parse(protocol + "/" + port));
          assertThat(List.of(sockets.get(b).received(packet, expected), verdict.allowed()))
              .as("packet and verdict, seed %d: %s under %s", seed, connection, specs)
              .containsOnly(expected);
          allowed += expected ? 1 : 0;
        }
      }
    }
    sockets.forEach(RawSocket::close);
  }

  private static Party party(Pod pod, boolean ipv6) {
    return new Party(IpAddress.of(pod.ip(ipv6)), pod.record());
  }

  private static SortedMap<String, String> labels(SpecOracle.Workload workload) {
    SortedMap<String, String> labels = new TreeMap<>(workload.labels());
    workload.ports().forEach((name, port) -> labels.put("weft.port." + name, port));
    workload.namespaceLabels().forEach((key, value) -> labels.put("weft.namespace." + key, value));
    labels.remove("weft.namespace." + RandomSpecs.NAME);
    return labels;
  }
}
