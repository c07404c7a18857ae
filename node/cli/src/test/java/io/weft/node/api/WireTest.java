package io.weft.node.api;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.internal.Wire;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.input.PolicyViews;
import java.io.IOException;
import java.lang.reflect.RecordComponent;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class WireTest {
  @Test
  void aRejectingPolicyMatchesTheReleasedRecordPattern() throws IOException {
    String yaml = "{name: ci, network: jobs, select: {}, reject: true, egress: []}";
    Wire.PolicyView sent = PolicyViews.parse("f", yaml, null, _ -> {}).getFirst();
    assertThat(Json.line(sent)).contains("\"reject\":true");
    assertThat(Json.answer(Json.bytes(sent), PolicyView.class))
        .matches(
            view -> view instanceof PolicyView(var name, _, _, _, _, _, _, _) && name.equals("ci"));
  }

  @Test
  void publishedPortsAreNoComponentOfTheReleasedEndpoint() {
    assertThat(keys(EndpointView.class)).endsWith("ports");
    assertThat(keys(Wire.EndpointView.class))
        .endsWith("ports", "published", "ingressBandwidth", "egressBandwidth");
  }

  @Test
  void everyRecordHasTheKeysOfItsReleasedCounterpart() throws ClassNotFoundException {
    Map<String, String> otherNames =
        Map.of(
            "NetworkDetails",
            "NetworkView",
            "NetworkList",
            "NetworksView",
            "NetworkCreation",
            "CreateNetworkRequest");
    for (Class<?> wire : Wire.class.getClasses()) {
      String name = otherNames.getOrDefault(wire.getSimpleName(), wire.getSimpleName());
      Class<?> released = Class.forName(PolicyView.class.getPackageName() + "." + name);
      assertThat(keys(wire)).startsWith(keys(released));
    }
  }

  private static String[] keys(Class<?> type) {
    return Stream.of(type.getRecordComponents())
        .map(RecordComponent::getName)
        .toArray(String[]::new);
  }
}
