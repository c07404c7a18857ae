package io.weft.overlay.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.NetworkPolicies;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.ServiceSpec;
import io.weft.security.identity.NodeId;
import io.weft.vxlan.desired.Frontend;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class RotationTest {
  private int created;

  @Test
  void onlyWhatNatCannotServeIsProxied() {
    assertThat(proxied(false, false)).containsExactly("1", "[2001:db8::7]:4");
    assertThat(proxied(false, true)).containsExactly("[::1]:1");
    assertThat(proxied(true, false)).containsExactly("[::1]:1");
  }

  @ParameterizedTest
  @CsvSource({"90, 10, 2, 1", "99, 1, 7, 3", "999, 1, 300, 701", "67, 33, 1, 500"})
  void sharesAreExactAndInterleavedAtAnyReplicaCount(int a, int b, int ofA, int ofB) {
    List<Backend> all = new ArrayList<>();
    for (int i = 0; i < ofA + ofB; i++) {
      all.add(backend(i < ofA ? "a" : "b", BackendState.HEALTHY, 1, false));
    }
    Frontend.Split split = plan("v=a:" + a + ",b:" + b, all);

    assertThat(split.groups()).map(group -> group.slots().size()).containsExactly(ofA, ofB);
    int toB = 0;
    for (int sent = 1; sent <= a + b; sent++) {
      toB += split.turns().get((sent - 1) % split.turns().size());
      assertThat(Math.abs(toB - (double) sent * b / (a + b))).isLessThan(1);
    }
    assertThat(toB).isEqualTo(b);
  }

  @Test
  void weightsAndRegionsApplyWithinAGroup() {
    Frontend.Split split =
        plan(
            "v=a:1,b:1",
            List.of(
                backend("a", BackendState.HEALTHY, 3, true),
                backend("a", BackendState.HEALTHY, 1, true),
                backend("a", BackendState.HEALTHY, 1, false),
                backend("b", BackendState.HEALTHY, 1_000, false)));
    assertThat(split.turns()).containsExactly(0, 1);
    assertThat(split.groups())
        .map(group -> group.slots().stream().map(slot -> (int) slot.ip().getAddress()[3]).toList())
        .containsExactly(List.of(1, 1, 2, 1), List.of(4));
  }

  @ParameterizedTest
  @CsvSource({
    "HEALTHY, HEALTHY, HEALTHY, a b",
    "HEALTHY, UNHEALTHY, HEALTHY, a",
    "UNREACHABLE, HEALTHY, HEALTHY, b",
    "HEALTHY, EJECTED, HEALTHY, a",
    "DRAINED, UNREACHABLE, HEALTHY, unlisted",
    "EJECTED, EJECTED, EJECTED, a b",
    "UNHEALTHY, STARTING, UNHEALTHY, ''"
  })
  void theHealthiestGroupsServeAndThoseWithoutAShareComeLast(
      BackendState a, BackendState b, BackendState unlisted, String expected) {
    List<Backend> all =
        List.of(
            backend("a", a, 1, false),
            backend("b", b, 1, false),
            backend("unlisted", unlisted, 1, false),
            backend("off", unlisted, 1, false));
    List<Backend> active = Rotation.active(spec("v=a:9,b:1,off:0"), all);
    assertThat(String.join(" ", active.stream().map(used -> used.endpoint().name()).toList()))
        .isEqualTo(expected);
  }

  @ParameterizedTest
  @CsvSource({
    "UNHEALTHY, 0",
    "STARTING, 0",
    "DRAINED, 0",
    "EJECTED, 1",
    "UNREACHABLE, 1",
    "HEALTHY, 1"
  })
  void aShareOfZeroGetsNothingHoweverNearAndHealthy(BackendState state, int used) {
    Backend stable = backend("stable", state, 1, false);
    List<Backend> all = List.of(stable, backend("canary", BackendState.HEALTHY, 1, true));
    assertThat(Rotation.active(spec("v=stable:100,canary:0"), all))
        .isEqualTo(List.of(stable).subList(0, used));
    assertThat(plan("v=stable:100,canary:0", all).groups()).hasSize(used);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          v=stable:90,canary:10  | - - canary        | canary:10 --:90     | ''
          v=stable:90,canary:10  | - stable canary   | canary:10 stable:90 | -
          v=stable:100,canary:0  | - canary          | -:100               | canary
          v=stable:0,canary:100  | - canary          | canary:100          | -
          v=a:50,b:30,c:20       | - b               | -:70 b:30           | ''
          v=a:50,b:30,c:20       | b c               | b:30 c:20           | ''
          v=stable:90,canary:10  | - retired canary  | canary:10 -:90      | retired
          """)
  void backendsWithoutTheLabelTakeTheSharesOfEmptyGroups(
      String split, String values, String shares, String idle) {
    List<Backend> all =
        Stream.of(values.split(" ", -1))
            .map(v -> backend(v, BackendState.HEALTHY, 1, false))
            .toList();
    assertThat(Rotation.groups(spec(split), all))
        .map(group -> names(group.backends()) + ":" + group.share())
        .containsExactly(shares.split(" ", -1));
    assertThat(names(Rotation.withoutShare(spec(split), all))).isEqualTo(idle);
  }

  private static String names(List<Backend> backends) {
    return String.join("", backends.stream().map(b -> b.endpoint().name()).toList());
  }

  /** The value "-" stands for no label. */
  private Backend backend(String value, BackendState state, int weight, boolean nearby) {
    IpAddress ip = IpAddress.parse("10.1.0.0").plus(++created);
    var endpoint =
        new EndpointRecord(
            "%032x".formatted(created),
            value,
            "net-1",
            1,
            List.of(ip.toInetAddress()),
            MacAddress.parse("02:00:00:00:00:01"),
            new TreeMap<>(value.equals("-") ? Map.of() : Map.of("v", value)),
            1);
    return new Backend(new NodeId("a".repeat(64)), endpoint, state, weight, nearby, 0);
  }

  private static ServiceSpec spec(String split) {
    return ServiceOptions.parse(
        new LabelSelector(new TreeMap<>(Map.of("app", "web"))),
        Map.of("ports", "80", "split", split));
  }

  private static Frontend.Split plan(String split, List<Backend> backends) {
    var service =
        new Service("web", "blue", IpAddress.parse("10.0.0.9"), null, spec(split), List.of());
    return Rotation.frontends(service, backends, true, _ -> true, NetworkPolicies.NONE)
        .getFirst()
        .split();
  }

  private static List<String> proxied(boolean preserveClient, boolean dualStack) {
    ServiceSpec spec =
        ServiceOptions.parse(
            new LabelSelector(new TreeMap<>(Map.of("app", "web"))),
            Map.of(
                "ports",
                "80",
                "publish",
                "1,0.0.0.0:2,127.0.0.1:3,[2001:db8::7]:4",
                "preserve-client",
                String.valueOf(preserveClient)));
    Service service =
        new Service(
            "web",
            "blue",
            IpAddress.parse("10.0.0.9"),
            dualStack ? IpAddress.parse("fd00::9") : null,
            spec,
            List.of());
    return Rotation.frontends(service, List.of(), true, _ -> true, NetworkPolicies.NONE).stream()
        .flatMap(frontend -> frontend.proxied().stream())
        .map(Object::toString)
        .toList();
  }
}
