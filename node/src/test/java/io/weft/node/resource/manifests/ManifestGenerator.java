package io.weft.node.resource.manifests;

import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Random;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** Generates manifests from the JSON Schema. Any key but a boolean needs samples here. */
final class ManifestGenerator {
  /**
   * The values of each key, separated by '|'. No two mean the same, and none is a default. '@' is
   * the number of the resource in its list, and '>' generates a list of another definition.
   */
  private static final String SAMPLES =
      """
      network.name n@
      network.subnet 10.@.0.0/16|10.@.0.0/17
      network.subnet6 "fd00:@::/64"|"fd00:@::/80"
      network.vni 1@|2@
      network.mtu 1300|1340B
      network.host-block 25|/27
      network.reserve 10.@.64.0/24|10.@.65.0/24
      network.ip-range 10.@.0.0/20|10.@.16.0/20
      network.ip-range6 "fd00:@::/112"|"fd00:@::/108"
      network.aux-addresses {nas: 10.@.0.9}|{no: 10.@.0.9, "1.10": 10.@.16.3}
      network.aux-addresses6 {nas: "fd00:@::9"}|{nas: "fd00:@::a"}
      network.kind internal|pool
      network.compose-key default|010
      network.label-services on
      network.docker-interfaces one
      network.ingress-bandwidth 10mbit|1.5G|10Mi
      network.egress-bandwidth 1000|2gbit
      service.name s@|t@
      service.network n1|n2
      service.ip 10.1.64.@|10.1.64.1@
      service.select {app: web}|{v: 1.10, on: no}|{"a b": "é: #"}
      service.ports [80:80]|[80:8080, 53/udp]
      service.publish [800@:80]|["192.0.2.1:900@:80"]
      service.preserve-client yes
      service.algorithm source-hash|least-connections
      service.split "version=1.10:90,1.9:10"|"v=no:1,010:2"
      service.max-connections 100|010
      service.health none|"http:81/a,b"
      service.health-interval 1m30s|7s
      service.health-timeout 300ms|700ms
      service.max-fails 7|010
      service.eject-time 0|2m
      policy.name p@|q@
      policy.network n1|n2
      policy.select {}|{app: db}|{v: 1.10, "null": "~"}
      policy.allow >rule
      policy.egress >egressRule
      policy.egressOnly true
      policy.tests [{from: {app: a}, to: {app: b}, deny: [sctp/1]}]|[{from: host, to: a/b, allow: [tcp/80]}]
      rule.from {}|{app: "*"}|shop/web|[shop/*, host]
      rule.cidr 192.0.2.0/24|"::/0"
      rule.ports [tcp/80]|[icmp, 8000-8100/udp]
      egressRule.to {}|{app: 010}
      egressRule.cidr 0.0.0.0/0|"2001:db8::/32"
      egressRule.domain example.com|[a.example, "*.b.example"]
      egressRule.private 10.0.0.0/8|[192.168.0.0/16, "fd00::/8"]
      egressRule.ports [tcp/443]|[udp/53, tcp/53]
      route.network n1|n2
      route.subnet 192.168.@.0/24|172.16.@.1
      route.host h1|no
      route.metric 0|010
      route.masquerade off
      dns.network n1|n2
      dns.name db@|"*.apps@.example"
      dns.type A|TXT|FORWARD
      dns.values 192.0.2.1|[192.0.2.2, 192.0.2.3]
      identity.name i@|j@
      identity.network n1|n2
      identity.select {app: db}|{v: 1.10, on: no}
      identity.hosts h1|[role=admin]|[abababababab, h1]
      identity.lifetime 1m30s|7d
      identity.files 0|"10:20"
      """;

  /** A mapping of one of the schema's definitions. A value is YAML text or a list of items. */
  record Item(String definition, int number, Map<String, Object> values) {
    /** This item and all those inside it. */
    Stream<Item> all() {
      return Stream.concat(
          Stream.of(this),
          values.values().stream().flatMap(value -> items(value).stream()).flatMap(Item::all));
    }

    @Override
    public String toString() {
      return values.entrySet().stream()
          .map(entry -> entry.getKey() + ": " + entry.getValue())
          .collect(Collectors.joining(", ", "{", "}"));
    }
  }

  private final Map<String, List<String>> samples = new LinkedHashMap<>();
  private final JsonNode definitions;
  private final Random random;
  private String favored = "";

  ManifestGenerator(long seed) throws IOException {
    random = new Random(seed);
    definitions =
        new ObjectMapper()
            .readTree(Path.of("src/main/packaging/weft.schema.json").toFile())
            .get("definitions");
    for (String line : SAMPLES.lines().toList()) {
      String[] parts = line.split(" ", 2);
      samples.put(parts[0], List.of(parts[1].split("\\|", -1)));
    }
    for (var definition : definitions.properties()) {
      for (var key : definition.getValue().path("properties").properties()) {
        if (key.getValue().path("type").asString("").equals("boolean")) {
          samples.putIfAbsent(
              definition.getKey() + "." + key.getKey(),
              List.of(String.valueOf(!key.getValue().path("default").asBoolean())));
        }
      }
    }
  }

  static List<Item> items(Object value) {
    return value instanceof List<?> list ? list.stream().map(Item.class::cast).toList() : List.of();
  }

  /** Every key that has samples, as DEFINITION.KEY. */
  List<String> keys() {
    return List.copyOf(samples.keySet());
  }

  /** Makes this DEFINITION.KEY likely, and the optional keys that may conflict with it rare. */
  void favor(String path) {
    favored = path;
  }

  boolean isRequired(String definition, String key) {
    return definitions
        .get(definition)
        .path("required")
        .valueStream()
        .anyMatch(name -> name.asString().equals(key));
  }

  /** A manifest with up to two resources in each of the schema's lists, which the test accepts. */
  Item manifest(Predicate<String> valid) {
    Item manifest = new Item("manifest", 0, new LinkedHashMap<>());
    for (var section : definitions.get("manifest").get("properties").properties()) {
      JsonNode reference = section.getValue().findValue("$ref");
      if (reference == null) {
        continue;
      }
      List<Item> list = new ArrayList<>();
      manifest.values().put(section.getKey(), list);
      for (int tries = 0; list.size() < 2 && tries < 40; tries++) {
        list.add(item(reference.asString().replace("#/definitions/", ""), list.size() + 1));
        if (!valid.test(manifest.toString())) {
          list.removeLast();
        }
      }
    }
    return manifest;
  }

  private Item item(String definition, int number) {
    Item item = new Item(definition, number, new LinkedHashMap<>());
    for (var property : definitions.get(definition).get("properties").properties()) {
      String key = property.getKey();
      Object value = value(item, key);
      if (isRequired(definition, key) || includes(definition, key)) {
        item.values().put(key, value);
      }
    }
    return item;
  }

  private boolean includes(String definition, String optionalKey) {
    return favored.startsWith(definition + ".")
        ? favored.equals(definition + "." + optionalKey) || random.nextInt(8) == 0
        : random.nextBoolean();
  }

  Object value(Item item, String key) {
    String path = item.definition() + "." + key;
    List<String> choices = Objects.requireNonNull(samples.get(path), "add samples for " + path);
    String choice = choices.get(random.nextInt(choices.size()));
    return choice.startsWith(">")
        ? List.of(item(choice.substring(1), 1))
        : choice.replace("@", String.valueOf(item.number()));
  }
}
