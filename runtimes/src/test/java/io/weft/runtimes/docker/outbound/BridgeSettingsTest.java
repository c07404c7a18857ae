package io.weft.runtimes.docker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.plugin.DriverRig;
import java.io.IOException;
import java.util.Map;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

class BridgeSettingsTest {
  private static final String BINDING = "com.docker.network.bridge.host_binding_ipv4";
  private static final String MTU = "com.docker.network.driver.mtu";
  private static final String ICC = "com.docker.network.bridge.enable_icc";
  private static final String MODE = "com.docker.network.bridge.gateway_mode_ipv4";
  private static final JsonNode NONE = Engine.JSON.missingNode();

  private static JsonNode network(Map<String, String> options) {
    return Engine.JSON.valueToTree(Map.of("Options", options));
  }

  @Test
  void theDefaultsOfNewBridgesOverrideThoseOfTheDefaultBridge() {
    assertThat(
            BridgeSettings.defaults(
                network(Map.of(BINDING, "0.0.0.0")),
                network(Map.of(BINDING, "127.0.0.1", MTU, "1400"))))
        .isEqualTo(Map.of(MTU, "1400"));
  }

  @Test
  void noDefaultWeakensIsolation() {
    var defaults =
        BridgeSettings.defaults(network(Map.of(ICC, "true", MODE, "nat-unprotected")), NONE);
    JsonNode options = new BridgeSettings(defaults, NONE).request().path("Options");
    assertThat(options.path(ICC).asString()).isEqualTo("false");
    assertThat(options.path(MODE).asString()).isEqualTo("nat");
  }

  @Test
  void aReplacementKeepsWhatWasChosenAndFollowsTheRest() throws IOException {
    JsonNode custom =
        DriverRig.json(
            "Options: {%s: '1300'}, IPAM: {Config: [{Subnet: 10.9.0.0/24}]}".formatted(MTU));
    var defaults =
        BridgeSettings.defaults(
            DriverRig.json("EnableIPv6: true"), network(Map.of(BINDING, "127.0.0.1", MTU, "1400")));
    BridgeSettings settings = new BridgeSettings(defaults, custom);
    assertThat(settings.exposesPorts()).isTrue();

    JsonNode replaced = settings.request();
    assertThat(replaced.path("EnableIPv6").asBoolean()).isTrue();
    assertThat(replaced.path("Options").path(MTU).asString()).isEqualTo("1300");
    assertThat(replaced.at("/IPAM/Config/0/Subnet").asString()).isEqualTo("10.9.0.0/24");
    assertThat(new BridgeSettings(defaults, replaced).differences()).isEmpty();

    BridgeSettings reverted = new BridgeSettings(Map.of(), replaced);
    assertThat(reverted.differences()).containsExactly("bridge.host_binding_ipv4", "enable_ipv6");
    assertThat(reverted.exposesPorts()).isFalse();
  }
}
