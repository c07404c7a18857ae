package io.weft.runtimes.docker.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.dns.Attachment;
import io.weft.runtimes.docker.engine.EngineNetwork;
import io.weft.runtimes.docker.engine.EngineNetworkTest;
import java.io.IOException;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.dataformat.yaml.YAMLMapper;

class NamedContainerTest {

  @Test
  void networksAreSearchedInDockersOrder() throws IOException {
    var container =
        container(
            "web",
            """
            b: {NetworkID: b, IPAddress: 10.0.2.1},
            internal: {NetworkID: internal, IPAddress: 10.0.5.1, GlobalIPv6Address: 'fd01::1'},
            a: {NetworkID: a, IPAddress: 10.0.1.1},
            c: {NetworkID: c, IPAddress: 10.0.3.1, GlobalIPv6Address: 'fd00::1'},
            d: {NetworkID: d, IPAddress: 10.0.4.1, GwPriority: 1},
            swarm: {NetworkID: swarm, IPAddress: 10.0.6.1}
            """);
    assertThat(container.endpoints())
        .map(e -> e.network().name())
        .containsExactly("swarm", "d", "c", "a", "b", "internal");
  }

  @Test
  void theDefaultBridgeAndStoppedEndpointsHaveNoNames() throws IOException {
    assertThat(
            container(
                    "web",
                    "x: {NetworkID: bridge, IPAddress: 10.0.0.1}, a: {NetworkID: a, IPAddress: ''}")
                .endpoints())
        .isEmpty();
  }

  @Test
  void linksAreReadInEveryForm() throws IOException {
    var container =
        container(
            "web", "a: {NetworkID: a, IPAddress: 10.0.0.1, Links: [x, 'DB:sql', '/mq:/web/bus']}");
    assertThat(container.endpoints().getFirst().links())
        .isEqualTo(Map.of("x", "x", "sql", "db", "bus", "mq"));
  }

  @Test
  void aContainerSeesOnlyTheNamesOnItsNetworks() throws IOException {
    var all =
        NamedContainer.sandboxes(
            List.of(
                container("web", "a: {NetworkID: a, IPAddress: 10.0.0.1}"),
                container(
                    "DB", "a: {NetworkID: a, IPAddress: 10.0.0.2, Aliases: [SQL], DNSNames: [pg]}"),
                container("other", "b: {NetworkID: b, IPAddress: 10.0.1.1}")),
            List.of());
    assertThat(all.get("web").attachments().getFirst().names())
        .containsOnlyKeys("web", "db", "sql", "pg");
    assertThat(all.get("other").attachments().getFirst().names()).containsOnlyKeys("other");
  }

  @Test
  void aStartingContainerWithOneNetworkIsKnownWithItsLinks() throws IOException {
    JsonNode details = predict(false, "a: {Links: ['db:sql']}").orElseThrow();
    var container =
        NamedContainer.of(details, List.of(EngineNetworkTest.network("{Id: id, Name: a}")));
    assertThat(NamedContainer.sandboxes(List.of(container), List.of()).get("sandbox").attachments())
        .singleElement()
        .extracting(Attachment::links)
        .isEqualTo(Map.of("sql", "db"));
  }

  @Test
  void aContainerWithFurtherNetworksIsNotPredicted() throws IOException {
    assertThat(predict(false, "a: {}, b: {}")).isEmpty();
    assertThat(predict(true, "b: {}")).isEmpty();
  }

  private static Optional<JsonNode> predict(boolean running, String networks) throws IOException {
    String yaml =
        "{State: {Running: %s}, NetworkSettings: {Networks: {%s}}}".formatted(running, networks);
    return NamedContainer.predict(
        new YAMLMapper().readTree(yaml), "sandbox", "id", InetAddress.ofLiteral("10.0.0.1"));
  }

  private static NamedContainer container(String name, String endpoints) throws IOException {
    List<EngineNetwork> networks = new ArrayList<>();
    for (String id : List.of("a", "b", "c", "d", "internal", "swarm", "bridge")) {
      networks.add(
          EngineNetworkTest.network(
              "{Id: %s, Name: %s, Scope: %s, Internal: %s}"
                  .formatted(
                      id, id, id.equals("swarm") ? "swarm" : "local", id.equals("internal"))));
    }
    String yaml =
        "{Name: /%s, NetworkSettings: {SandboxKey: %s, Networks: {%s}}}"
            .formatted(name, name, endpoints);
    return NamedContainer.of(new YAMLMapper().readTree(yaml), networks);
  }
}
