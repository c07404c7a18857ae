package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.backup.Backup;
import io.weft.node.cli.WeftMain;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.registry.machine.RegistryState;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** 10,000 policies of 2,500 tenants, on a voter and a host that follows it. */
@Tag("netns")
@Tag("slow")
final class ManyTenantsTest {
  private static final List<String> SPECS =
      List.of(
          "policyTypes: [Egress], egress: [{to: [{podSelector: {matchLabels: {app: dns}}}], ports: [{port: 53}, {port: 53, protocol: UDP}]}]",
          "ingress: [{from: [{OWN}]}], egress: [{to: [{OWN}]}]",
          "ingress: [{from: [{podSelector: {matchLabels: {app: proxy}}}], ports: [{port: 80}]}]",
          "policyTypes: [Ingress, Egress]");

  @Test
  void tenantsAreIsolatedAndIndependent() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(2)) {
      lab.createNetwork(1, "pods", "10.32.0.0/16");
      Attached server = lab.attach(2, "pods", "server", Map.of("tenant", "t2500"));
      Attached client = lab.attach(1, "pods", "client", Map.of("tenant", "t2500"));
      Attached stranger = lab.attach(1, "pods", "stranger");
      Attached greedy = lab.attach(2, "pods", "greedy", Map.of("tenant", "greedy"));
      lab.untilAllPing(List.of(server, client, stranger, greedy));

      Outcome applied =
          apply(lab, IntStream.rangeClosed(1, 2_500).mapToObj(i -> tenant("t" + i, SPECS)));
      assertThat(applied.code()).as(applied.err()).isZero();
      until("the stranger is denied", () -> !lab.pings(stranger, server));
      lab.untilAllPing(List.of(server, client));
      assertThat(lab.sh(2, "nft list table bridge weft-policy").lines())
          .filteredOn(line -> line.contains("counter denied-"))
          .hasSize(4);

      Outcome refused =
          apply(
              lab,
              IntStream.range(0, 7_000)
                  .mapToObj("--- {name: p%d, network: pods, select: {}}\n"::formatted));
      assertThat(refused.err()).contains("nothing was applied", "16384 policies");

      String rule = "{ports: " + Collections.nCopies(30, "{port: 1}") + "}";
      List<String> bulk =
          Collections.nCopies(
              6, "ingress: [{}, " + String.join(",", Collections.nCopies(30, rule)) + "]");
      assertThat(apply(lab, Stream.of(tenant("greedy", bulk))).code()).isZero();
      until(
          "the policy is reported",
          () -> lab.client(2).status().toString().contains("pods/greedy-0"));
      assertThat(lab.pings(stranger, greedy)).isFalse();
      lab.untilAllPing(List.of(server, client));

      // At least one of two small changes is saved without a snapshot.
      lab.client(2).removePolicy("t1-0");
      lab.client(2).removePolicy("t1-1");
      lab.attach(2, "pods", "waits-for-the-disk");
      assertThat(lab.data(2).resolve("registry.tail")).exists();
      assertThat(Backup.of(lab.client(1).registryCopy()).state().policyIndex().size())
          .isEqualTo(10_004);
      lab.lab().kill(1, 2);
      byte[] saved = new HostFiles(lab.data(2)).replica().load().state().toByteArray();
      assertThat(RegistryState.restore(saved).policyIndex().size()).isEqualTo(10_004);
    }
  }

  private static String tenant(String name, List<String> specs) {
    return IntStream.range(0, specs.size())
        .mapToObj(i ->
            """
            ---
            apiVersion: networking.k8s.io/v1
            kind: NetworkPolicy
            metadata: {namespace: pods, name: TENANT-%d}
            spec: {OWN, %s}
            """
                .formatted(i, specs.get(i)))
        .collect(Collectors.joining())
        .replace("OWN", "podSelector: {matchLabels: {tenant: TENANT}}")
        .replace("TENANT", name);
  }

  private static Outcome apply(AcceptanceLab lab, Stream<String> documents) throws Exception {
    Path file =
        Files.writeString(
            lab.folder().resolve("policies.yaml"), documents.collect(Collectors.joining()));
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code =
        WeftMain.run(
            new PrintWriter(out),
            new PrintWriter(err),
            "policy",
            "apply",
            file.toString(),
            "--socket=" + lab.lab().socket(2));
    return new Outcome(code, out.toString(), err.toString());
  }
}
