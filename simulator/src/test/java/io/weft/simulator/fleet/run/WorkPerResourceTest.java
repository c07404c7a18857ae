package io.weft.simulator.fleet.run;

import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;

import java.util.List;
import java.util.Map;
import java.util.function.Function;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A resource must cost about the same in a small manifest as in a large one. */
@Tag("ci")
class WorkPerResourceTest {
  private static final int SMALL = 100;
  private static final int LARGE = 4 * SMALL;

  /** Lookups in trees grow about fivefold, and a scan for each resource sixteenfold. */
  private static final double MAX_GROWTH = 10;

  /** Far below a scan for each resource. */
  private static final double NOISE_STEPS = LARGE * LARGE / 8.0;

  private static final String BLUE =
      "networks: [{name: blue, subnet: 10.1.0.0/16, reserve: 10.1.0.0/22}]\n";

  private static Class<?> trial;

  @BeforeAll
  static void load() throws ClassNotFoundException {
    trial = new MeteringLoader().loadClass(ManifestTrial.class.getName());
  }

  @Test
  void aliasesAreAddedAndPruned() throws Exception {
    assertLinear(n ->
        List.of(
            BLUE
                + list(
                    "dns",
                    n,
                    "network: blue, name: '*.n#.example', type: CNAME, values: a#.blue.weft"),
            BLUE));
  }

  @Test
  void servicesGetAddressesAndExchangePorts() throws Exception {
    String service = "name: s#, network: blue, select: {app: a}, ports: [80], publish: [%s]";
    String network = "networks: [{name: blue, subnet: 10.1.0.0/16}]\n";
    assertLinear(n ->
        List.of(
            network + list("services", n, service.formatted("2#")),
            network + list("services", n, service.formatted("3#"))));
  }

  @Test
  void movableAddressesAreChosen() throws Exception {
    assertLinear(n -> List.of(BLUE + list("services", n, "name: s#, network: blue")));
  }

  @Test
  void routesAreDeclared() throws Exception {
    assertLinear(
        n -> List.of(BLUE + list("routes", n, "network: blue, subnet: 192.168.0.0/24, host: h#")));
  }

  @Test
  void networksAreAddedAndPrunedAmongOthers() throws Exception {
    IntFunction<String> tenants =
        n ->
            list("services", n, "name: s#, network: n#, select: {app: a}, ports: [80]")
                + list("policies", n, "name: p#, network: n#, select: {app: a}")
                + list("routes", n, "network: n#, subnet: 192.168.0.0/24, host: h1")
                + list("dns", n, "network: n#, name: www, type: CNAME, values: s#.n#.weft");
    String network = "name: n#, subnet: @";
    assertLinear(n ->
        List.of(
            list("networks", 2 * n, network) + tenants.apply(n),
            list("networks", n, network) + tenants.apply(n)));
  }

  /** In the item, # becomes a number, and @ a subnet. */
  private static String list(String kind, int count, String item) {
    return IntStream.range(0, count)
        .mapToObj(i ->
            item.replace("#", "%04d".formatted(i))
                .replace("@", "10.%d.%d.0/24".formatted(128 + i / 256, i % 256)))
        .collect(joining("}\n- {", kind + ":\n- {", "}\n"));
  }

  private static void assertLinear(IntFunction<List<String>> manifests) throws Exception {
    Map<String, Double> small = work(manifests.apply(SMALL));
    Map<String, Double> large = work(manifests.apply(LARGE));
    assertThat(large.get("Batch.applyStep")).isGreaterThan(LARGE);
    large
        .entrySet()
        .removeIf(
            m -> m.getValue() < MAX_GROWTH * small.getOrDefault(m.getKey(), 0.0) + NOISE_STEPS);
    assertThat(large).as("steps that grow faster than the manifest").isEmpty();
  }

  @SuppressWarnings("unchecked") // a ManifestTrial of another class loader
  private static Map<String, Double> work(List<String> manifests) throws Exception {
    Object instance = trial.getConstructor().newInstance();
    return ((Function<List<String>, Map<String, Double>>) instance).apply(manifests);
  }
}
