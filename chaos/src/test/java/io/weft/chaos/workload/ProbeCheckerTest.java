package io.weft.chaos.workload;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.traffic.Prober.Result;
import io.weft.chaos.workload.Expectation.Kind;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.IntFunction;
import java.util.stream.IntStream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** Host a probes once a second for 150 s. A fault lasts from 50 s to 100 s. */
final class ProbeCheckerTest {
  private static final int SECONDS = 150;

  private final Script script = new Script();

  @ParameterizedTest
  @CsvSource({
    "DENIED, PASSED, policy, INV-POL-1",
    "DENIED, ONE_WAY, policy, INV-POL-1",
    "ALLOWED, ONE_WAY, policy, INV-POL-2",
    "SERVED, FAILED, services, INV-SVC-1",
    "FORGOTTEN, PASSED, dns, INV-DNS-1",
    "RESOLVED, FAILED, dns, INV-DNS-1",
    "ROUTED, FAILED, routes, INV-RTE-1"
  })
  void oneWrongProbeViolatesItsInvariant(
      Kind kind, Result wrong, String checker, String invariant) {
    probe(expect(kind, "b", null, null), at -> at == 70 ? wrong : right(kind));

    assertThat(Workloads.named("features").checkers())
        .allSatisfy(one ->
            assertThat(script.checkedBy(one))
                .startsWith(
                    one.name().equals(checker)
                        ? "INVALID; " + invariant + " probe, a to b: 1 of 150"
                        : "UNKNOWN"));
  }

  /** The last column lists the probes that may go wrong. Host c makes the change, if any. */
  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '"',
      textBlock =
          """
          DENIED    | b   |    | partition | {'groups':[['b'],['a','c']]}                     |
          DENIED    | b   | 10 | kill      | {'hosts':['b']}                                  | 0-14
          DENIED    | b   | 46 | kill      | {'hosts':['b']}                                  | 0-129
          DENIED    | b   | 60 | kill      | {'hosts':['c']}                                  | 0-129
          DENIED    | b   | 60 | kill      | {'hosts':['a']}                                  | 0-64
          DENIED    | b   | 60 | disk-full | {'hosts':['b']}                                  | 0-64
          DENIED    | b   | 60 | delay     | {'hosts':['b']}                                  | 0-64
          FORGOTTEN | b   | 60 | kill      | {'hosts':['b']}                                  | 0-64
          FORGOTTEN | b   | 60 | partition | {'groups':[['a'],['b','c']]}                     | 0-129
          RESOLVED  | b   |    | kill      | {'hosts':['a']}                                  | 48-129
          ALLOWED   | b   |    | kill      | {'hosts':['a','b']}                              |
          ALLOWED   | b   |    | partition | {'groups':[['c'],['a','b']]}                     |
          ALLOWED   | b   |    | partition | {'groups':[['b'],['a','c']]}                     | 48-129
          ALLOWED   | b   |    | partition | {'groups':[['a','c'],['b','c']],'routable':true} | 48-69 98-129
          SERVED    | a b |    | partition | {'groups':[['b'],['a','c']]}                     | 48-69 98-129
          SERVED    | a b |    | loss      | {'hosts':['b']}                                  | 48-129
          ROUTED    | b c |    | partition | {'groups':[['b'],['a','c']]}                     | 48-69 98-129
          ROUTED    | b c |    | partition | {'groups':[['a'],['b','c']]}                     | 48-129
          """)
  void exemptionsFollowFromTheFaultAndEndAtTheirBound(
      Kind kind, String to, Integer changedAt, String fault, String value, String exempt) {
    if (changedAt != null && changedAt < 50) {
      change(changedAt);
    }
    script.strike(50, fault, value);
    if (changedAt != null && changedAt >= 50) {
      change(changedAt);
    }
    script.lift(100, fault, value);
    Set<Integer> tolerated = new TreeSet<>();
    for (String range : exempt == null ? new String[0] : exempt.split(" ", -1)) {
      String[] ends = range.split("-", 2);
      IntStream.rangeClosed(Integer.parseInt(ends[0]), Integer.parseInt(ends[1]))
          .forEach(tolerated::add);
    }
    Expectation expected = expect(kind, to, changedAt == null ? null : "x", null);
    Result wrong = kind.passes ? Result.FAILED : Result.PASSED;
    int checked = SECONDS - tolerated.size();

    probe(expected, at -> tolerated.contains(at) ? wrong : right(kind));
    assertThat(verdict(kind)).isEqualTo("VALID");
    probe(expected, _ -> wrong);
    assertThat(verdict(kind)).contains(": %d of %d probes".formatted(checked, checked));
  }

  @Test
  void probesAreCountedUntilTheChangeThatEndsTheirExpectation() {
    script.strike(50, "loss", "{'hosts':['b']}");
    change(60);
    probe(expect(Kind.ALLOWED, "b", null, "x"), at -> at < 55 ? Result.PASSED : Result.FAILED);

    assertThat(ProbeChecker.figures(script.history()))
        .isEqualTo(
            Map.of(
                "probesChecked",
                48L,
                "probesExemptUnreachable",
                10L,
                "probesFailedWhileExempt",
                3L));
  }

  @Test
  void anExpectationThatWasAlwaysExemptIsNoPass() {
    probe(expect(Kind.DENIED, "b", "x", null), _ -> Result.FAILED);

    assertThat(verdict(Kind.DENIED))
        .isEqualTo("UNKNOWN; probe, a to b: no probe outside the exemptions");
  }

  private static Expectation expect(Kind kind, String to, String after, String until) {
    return new Expectation(kind, "probe", "a", List.of(to.split(" ", -1)), after, until);
  }

  private static Result right(Kind kind) {
    return kind.passes ? Result.PASSED : Result.FAILED;
  }

  private void change(int at) {
    script.told(at, ProbeExemptions.CHANGE, Script.json("{'name':'x','host':'c'}"));
  }

  private void probe(Expectation expected, IntFunction<Result> results) {
    List<Probed.Sample> samples =
        IntStream.range(0, SECONDS)
            .mapToObj(
                at -> new Probed.Sample(at * Script.SECOND, at * Script.SECOND, results.apply(at)))
            .toList();
    script.told(SECONDS, Probed.F, new Probed(expected, samples).toJson());
  }

  private String verdict(Kind kind) {
    return script.checkedBy(new ProbeChecker("test", Set.of(kind)));
  }
}
