package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.ParityHosts.together;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.ParityHosts.Stack;
import io.weft.testing.Prerequisite;
import io.weft.testing.Programs;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentSkipListSet;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BiFunction;
import java.util.function.Function;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Runs each {@link ParityProbe} on a Docker bridge, on the last release, on this build after an
 * upgrade, and on a new network. {@link ParityCheck} compares the observations.
 *
 * <p>The properties {@code parity.probes} and {@code parity.setups} select by name, with commas.
 */
final class DockerParityTest {
  private static final String LAST = "0.7.0";

  /** A probe that does not show what it should runs again, since the machine may be busy. */
  private static final List<Integer> TIMEOUTS_SECONDS = List.of(4, 5, 10, 20);

  private static final int CONFIRMATION_SECONDS = 6;

  private interface Check extends BiFunction<ParityProbe, String, Optional<String>> {}

  private final Set<String> faults = new ConcurrentSkipListSet<>();
  private ParitySetUp setUp;
  private List<ParityProbe> probes;
  private ParityHosts hosts;

  @Test
  @Tag("ci")
  void subset() throws IOException {
    probes = probes().stream().filter(ParityProbe::inCi).toList();
    compare(ParitySetUp.NAT.and(ParitySetUp.ROUTING), false);
  }

  @ParameterizedTest
  @MethodSource("setUps")
  @Tag("slow")
  void everySetUp(ParitySetUp each) throws IOException {
    Programs.require("traefik", "prometheus");
    new Prerequisite("docker")
        .require(
            Files.exists(Path.of(System.getenv().getOrDefault("HOST_SOFTWARE", ""), "complete")),
            "run testing/host-software/fetch DIR and set HOST_SOFTWARE=DIR");
    probes = probes();
    // A kept network needs two more passes of all probes, so only the plain set-up has one.
    compare(each, each.isPlain());
  }

  private void compare(ParitySetUp chosen, boolean withKeptNetwork) throws IOException {
    Programs.require("dnsmasq", "dig", "ping", "ethtool", "python3");
    String launcher = System.getenv().getOrDefault("WEFT_RELEASED", "");
    new Prerequisite("released")
        .require(!launcher.isEmpty(), "set WEFT_RELEASED to the output of .ci/build-release");
    setUp = chosen;
    List<Stack> old = withKeptNetwork ? List.of(Stack.OLD, Stack.KEPT) : List.of(Stack.OLD);
    try (ParityHosts started = new ParityHosts(setUp)) {
      hosts = started;
      hosts.startEngines();
      hosts.up(Stack.BRIDGE);
      hosts.applyRules();
      Map<String, String> bridge = new TreeMap<>();
      together(
          () ->
              bridge.putAll(
                  require("a bridge", Stack.BRIDGE, (p, v) -> ParityCheck.reference(setUp, p, v))),
          () -> hosts.startRelease(launcher));
      assertNoFaults();
      ParityCheck check = new ParityCheck(setUp, ParityDifference.ALL, bridge);

      old.forEach(hosts::up);
      hosts.applyRules();
      Map<String, String> released = require(LAST, Stack.OLD, (p, v) -> check.release(p, v, LAST));
      if (withKeptNetwork) {
        // These become the reference for the kept network, so a busy machine must not cause them.
        List<ParityProbe> silent =
            probes.stream()
                .filter(p -> released.get(p.name()).equals(ParityProbe.NO_RESPONSE))
                .toList();
        released.putAll(hosts.observe(Stack.OLD, silent, CONFIRMATION_SECONDS));
      }
      for (ParityProbe probe : probes) {
        check
            .sameAsBridge(probe, released.get(probe.name()))
            .ifPresent(note -> System.out.println(describe(LAST, probe, note)));
      }

      hosts.upgrade();
      old.forEach(hosts::downAndUp);
      hosts.up(Stack.NEW);
      hosts.applyRules();
      together(
          () -> require("a new network", Stack.NEW, check::newNetwork),
          () -> require("an upgrade, down and up", Stack.OLD, check::newNetwork));
      if (withKeptNetwork) {
        Check unchanged = (p, v) -> check.keptNetwork(p, v, released.get(p.name()));
        together(
            () -> require("a network kept from " + LAST, Stack.KEPT, unchanged),
            () -> require("a bridge beside Weft", Stack.BRIDGE, check::sameAsBridge));
      }
    }
    assertNoFaults();
  }

  /** Observes a stack, records its faults, and returns the last observation of each probe. */
  private Map<String, String> require(String subject, Stack stack, Check check) {
    Map<String, String> values = new TreeMap<>();
    Function<ParityProbe, Optional<String>> fault = p -> check.apply(p, values.get(p.name()));
    List<ParityProbe> pending = probes;
    for (int timeout : TIMEOUTS_SECONDS) {
      values.putAll(hosts.observe(stack, pending, timeout));
      // A response that should not exist is final: a second attempt could only hide it.
      pending =
          pending.stream()
              .filter(p -> fault.apply(p).isPresent())
              .filter(p -> !setUp.onBridge(p).equals(ParityProbe.NO_RESPONSE))
              .toList();
      if (pending.isEmpty()) {
        break;
      }
      LockSupport.parkNanos(Duration.ofSeconds(1).toNanos());
    }
    for (ParityProbe probe : probes) {
      fault.apply(probe).ifPresent(text -> faults.add(describe(subject, probe, text)));
    }
    return values;
  }

  private void assertNoFaults() {
    assertThat(faults).withFailMessage(() -> String.join("\n", faults)).isEmpty();
  }

  private String describe(String subject, ParityProbe probe, String text) {
    return "%s [%s, %s] %s".formatted(probe.name(), setUp, subject, text);
  }

  static List<ParitySetUp> setUps() {
    return select("parity.setups", ParitySetUp.ALL, ParitySetUp::name);
  }

  private static List<ParityProbe> probes() {
    return select("parity.probes", ParityProbe.ALL, ParityProbe::name);
  }

  private static <T> List<T> select(String property, List<T> all, Function<T, String> name) {
    String value = System.getProperty(property);
    if (value == null) {
      return all;
    }
    List<String> wanted = List.of(value.split(",", -1));
    assertThat(all.stream().map(name)).as("the values of " + property).containsAll(wanted);
    return all.stream().filter(each -> wanted.contains(name.apply(each))).toList();
  }
}
