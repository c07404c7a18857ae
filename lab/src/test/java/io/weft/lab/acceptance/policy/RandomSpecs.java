package io.weft.lab.acceptance.policy;

import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Generates policies and workloads from a vocabulary small enough for them to match often. */
record RandomSpecs(Random random) {
  static final List<Integer> PORTS = List.of(80, 255, 256, 300);
  static final List<String> PROTOCOLS = List.of("TCP", "UDP", "SCTP");
  static final String NAME = "kubernetes.io/metadata.name";

  SpecOracle.Workload workload() {
    Map<String, String> labels = new TreeMap<>();
    Map<String, String> namespace = new TreeMap<>(Map.of(NAME, "default"));
    Map<String, String> ports = new TreeMap<>();
    times(3, () -> labels.put(pick("app", "tier"), pick("a", "b")));
    times(2, () -> namespace.put("app", pick("a", "b")));
    times(3, () -> ports.put(pick("http", "dns"), pick(PROTOCOLS) + "/" + pick(PORTS)));
    return new SpecOracle.Workload(labels, namespace, ports);
  }

  JsonNode spec() {
    ObjectNode spec = JsonNodeFactory.instance.objectNode();
    selector(spec.putObject("podSelector"), "tier");
    times(2, () -> spec.withArrayProperty("policyTypes").add(pick("Ingress", "Egress")));
    list(spec, "ingress", rule -> rule(rule, "from"));
    list(spec, "egress", rule -> rule(rule, "to"));
    return spec;
  }

  private void rule(ObjectNode rule, String peers) {
    list(rule, peers, this::peer);
    list(rule, "ports", this::port);
  }

  private void peer(ObjectNode peer) {
    int kind = random.nextInt(4);
    if ((kind & 1) != 0) {
      selector(peer.putObject("podSelector"), "tier");
    }
    if ((kind & 2) != 0) {
      selector(peer.putObject("namespaceSelector"), NAME);
    }
    if (kind == 0) {
      boolean ipv6 = random.nextBoolean();
      String start = ipv6 ? "fd00::" : "10.32.0.";
      int bits = ipv6 ? 128 : 32;
      ObjectNode block =
          peer.putObject("ipBlock").put("cidr", start + "0/" + pick(List.of(0, 16, bits - 2)));
      times(
          2,
          () ->
              block
                  .withArrayProperty("except")
                  .add(start + random.nextInt(4) + "/" + (bits - random.nextInt(2))));
    }
  }

  private void port(ObjectNode port) {
    times(2, () -> port.put("protocol", pick(PROTOCOLS)));
    int number = pick(PORTS);
    switch (random.nextInt(5)) {
      case 0 -> port.put("port", number);
      case 1 -> port.put("port", number).put("endPort", Math.max(number, pick(PORTS)));
      case 2, 3 -> port.put("port", pick("http", "dns"));
      default -> {}
    }
  }

  private void selector(ObjectNode selector, String otherKey) {
    String key = pick("app", otherKey);
    String value = pick(key.equals(NAME) ? "default" : "a", "b");
    times(1, () -> selector.putObject("matchLabels").put(key, value));
    times(
        1,
        () -> {
          String operator = pick("In", "NotIn", "Exists", "DoesNotExist");
          ObjectNode expression =
              selector
                  .putArray("matchExpressions")
                  .addObject()
                  .put("key", pick("app", otherKey))
                  .put("operator", operator);
          if (operator.endsWith("In")) {
            expression.putArray("values").add(value).add(pick("a", "c"));
          }
        });
  }

  /** Absent, empty or filled. */
  private void list(ObjectNode parent, String key, Consumer<ObjectNode> item) {
    times(1, () -> parent.putArray(key));
    times(3, () -> item.accept(parent.withArrayProperty(key).addObject()));
  }

  private void times(int most, Runnable action) {
    IntStream.range(0, random.nextInt(most + 1)).forEach(_ -> action.run());
  }

  private String pick(String... options) {
    return pick(List.of(options));
  }

  private <T> T pick(List<T> options) {
    return options.get(random.nextInt(options.size()));
  }
}
