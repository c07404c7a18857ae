package io.weft.overlay.manifest;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.format.Manifest;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.machine.Restoration;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.security.identity.NodeId;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class RestorePreviewTest {
  private static final String NETWORK = "networks: [{name: a, subnet: 10.1.0.0/16}]\n";
  private static final String CLOSED =
      "{name: p, network: a, select: {app: db}, allow: [], egress: []}";

  private static RegistryState state(String yaml) {
    RegistryState state = new RegistryState();
    Blob ca = Blob.of(new byte[] {1});
    var genesis =
        new ClusterCommands.CreateGenesis(
            "c", ca, NodeId.ofBytes(new byte[NodeId.BYTES]), "h1", ca, 0, FeatureLevel.SUPPORTED);
    byte[] _ =
        state.apply(
            1, 1, RegistryCodec.encode(new byte[RegistryLimits.IDEMPOTENCY_KEY_BYTES], genesis));
    Manifest manifest = new Manifest();
    assertThat(manifest.read("test", yaml)).isTrue();
    var _ =
        Rollout.plan(
            state,
            "default",
            Difference.between(
                Inventory.ofSaved(state), manifest.resources(), "default", false, false),
            create -> create);
    return state;
  }

  private static RestorePreview preview(String present, String saved) throws Exception {
    RegistryState now = state(present);
    RegistryState backup = state(saved);
    return RestorePreview.of(now, backup, Restoration.of(now, backup, RecoveryEpoch.SPAN));
  }

  private static String policies(String list) {
    return NETWORK + "policies: [" + list + "]";
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          ''                                                                      | is no longer enforced
          {name: p, network: a, select: {app: db}, allow: [], audit: true}        | is no longer enforced
          {name: p, network: a, select: {app: db}, allow: []}                     | no longer isolates egress
          {name: p, network: a, select: {app: web}, allow: [], egress: []}        | selects other endpoints
          {name: p, network: a, select: {app: db}, allow: [{ports: [tcp/22]}], egress: []} | allows ingress with anybody (ports: tcp/22)
          """)
  void aLooserPolicyOpens(String saved, String effect) throws Exception {
    assertThat(preview(policies(CLOSED), policies(saved)).opens())
        .containsExactly("policy a/p " + effect);
  }

  @Test
  void aStricterPolicyOpensNothing() throws Exception {
    for (String present : List.of("", CLOSED.replace("allow: []", "allow: [{ports: [tcp/22]}]"))) {
      RestorePreview preview = preview(policies(present), policies(CLOSED));
      assertThat(preview.differences()).hasSize(1);
      assertThat(preview.opens()).isEmpty();
    }
  }

  @Test
  void otherResourcesThatOpenAreListed() throws Exception {
    RestorePreview preview =
        preview(
            "networks: [{name: a, subnet: 10.1.0.0/16, kind: internal}, {name: later}]",
            NETWORK
                + """
                services: [{name: web, network: a, select: {app: web}, ports: ["80"], publish: [8080]}]
                routes: [{network: a, subnet: 192.168.7.0/24, host: h2}]
                identities: [{name: db, network: a, select: {app: db}, hosts: [h1]}]
                """);
    assertThat(preview.opens())
        .containsExactly(
            "network a is no longer internal",
            "service web publishes ports on the hosts",
            "route a/192.168.7.0/24@h2 connects the subnet through any host named h2",
            "identity db is issued to app=db on h1 (000000000000)");
    assertThat(preview.notes()).singleElement().asString().contains("network later", "is removed");
  }
}
