package io.weft.simulator.checker;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.checker.Verdict.Outcome;
import io.weft.simulator.history.HistoryRecorder;
import java.util.List;
import java.util.concurrent.atomic.AtomicLong;
import org.junit.jupiter.api.Test;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.json.JsonMapper;

/** Known-good and known-bad histories; hosts a and b hold 10.0.0.0/30 and 10.0.0.4/30. */
class AddressCheckerTest {
  private static final String LEASES =
      "{'network':'n','block':'10.0.0.0/30','holder':'a','state':'held'},"
          + "{'network':'n','block':'10.0.0.4/30','holder':'b','state':'held'},"
          + "{'network':'n','block':'10.0.0.4/30','holder':'a','state':'quarantined'}";

  private final AtomicLong clock = new AtomicLong();
  private final HistoryRecorder recorder = new HistoryRecorder(clock::incrementAndGet);

  private static JsonNode json(String text) {
    try {
      return new JsonMapper().readTree(text.replace('\'', '"'));
    } catch (JacksonException e) {
      throw new IllegalArgumentException(text, e);
    }
  }

  private static String endpoint(String id, String ip, String host) {
    return "{'id':'%s','network':'n','ip':'%s','host':'%s'}".formatted(id, ip, host);
  }

  private void attach(String id, String ip, String host) {
    recorder.invoke(id, "attach", json("{'network':'n'}"));
    recorder.ok(id, "attach", json(endpoint(id, ip, host)));
  }

  private void detach(String id) {
    recorder.invoke(id, "detach", json("{'id':'" + id + "'}"));
    recorder.ok(id, "detach", json("{'id':'" + id + "'}"));
  }

  private void read(String observer, String leases, String... endpoints) {
    recorder.invoke("reader", "addresses", json("{'network':'n'}"));
    recorder.ok(
        "reader",
        "addresses",
        json(
            "{'network':'n','observer':'%s','endpoints':[%s],'leases':[%s]}"
                .formatted(observer, String.join(",", endpoints), leases)));
  }

  private void shows(String observer, String ids) {
    recorder.invoke("reader", "endpoints", null);
    recorder.ok(
        "reader", "endpoints", json("{'observer':'%s','ids':[%s]}".formatted(observer, ids)));
  }

  private static JsonNode lease(String holder, int fence, String state) {
    return json(
        "{'observer':'o','leases':[{'network':'n','block':'x','holder':'%s','fence':%d,'state':'%s'}]}"
            .formatted(holder, fence, state));
  }

  private void leased(String holder, int fence, String state) {
    recorder.invoke("reader", "leases", null);
    recorder.ok("reader", "leases", lease(holder, fence, state));
  }

  private List<String> brokenFences() {
    return new FenceChecker()
        .check(recorder.history()).violations().stream().map(Verdict.Violation::invariant).toList();
  }

  @Test
  void anIpv6AddressMustLieInItsHostsBlock() {
    String lease = "{'network':'n','block':'fd00::100/120','holder':'a','state':'held'}";
    read("a", lease, endpoint("e1", "fd00::1ff", "a"));
    assertThat(new AddressChecker().check(recorder.history()).violations()).isEmpty();
    read("a", lease, endpoint("e2", "fd00::ff", "a"));
    assertInvalid("INV-IPAM-2", "a shows e2 at fd00::ff, outside the blocks that a holds");
  }

  @Test
  void anEndpointThatComesLateIsStaleAndOneThatGoesAgainIsLost() {
    attach("e1", "10.0.0.1", "a");
    shows("a", "'e1'");
    shows("b", "");
    shows("b", "'e1'");
    assertThat(new SetFullChecker().check(recorder.history()).outcome()).isEqualTo(Outcome.VALID);
    assertThat(SetFullChecker.fates(recorder.history()))
        .containsExactly(new SetFullChecker.Fate("e1", 2, 3, List.of()));

    shows("a", "");
    assertThat(new SetFullChecker().check(recorder.history()).violations())
        .extracting(Verdict.Violation::detail)
        .containsExactly("e1 was acknowledged and is lost at a");
  }

  @Test
  void anEndpointIsNotDueInAReadThatBeganBeforeItNorAfterItsDetaching() {
    recorder.invoke("slow", "endpoints", null);
    attach("e1", "10.0.0.1", "a");
    recorder.ok("slow", "endpoints", json("{'observer':'b','ids':[]}"));
    detach("e1");
    shows("a", "");
    assertThat(SetFullChecker.fates(recorder.history())).isEmpty();
  }

  /** A host that was frozen can respond to an attach and its detach at the same moment. */
  @Test
  void aDetachingThatIsAskedForBeforeTheAttachingIsAnsweredCounts() {
    recorder.invoke("early", "detach", json("{'id':'e1'}"));
    attach("e1", "10.0.0.1", "a");
    recorder.ok("early", "detach", json("{'id':'e1'}"));
    shows("a", "");
    read("a", LEASES);
    assertThat(new SetFullChecker().check(recorder.history()).violations()).isEmpty();

    read("b", LEASES, endpoint("e1", "10.0.0.1", "a"));
    assertInvalid("INV-SYN-2", "b shows e1, which was detached");
  }

  @Test
  void anAnswerThatComesAfterTheDetachingTakesTheAddressFromNobody() {
    recorder.invoke("late", "attach", json("{'network':'n'}"));
    detach("e1");
    attach("e2", "10.0.0.1", "a");
    recorder.ok("late", "attach", json(endpoint("e1", "10.0.0.1", "a")));
    assertThat(new AddressChecker().check(recorder.history()).violations()).isEmpty();

    attach("e3", "10.0.0.1", "a");
    assertThat(new AddressChecker().check(recorder.history()).violations()).hasSize(1);
  }

  @Test
  void suchAnAnswerMustNotHaveAnAddressThatAnotherHadAllTheWhile_INV_IPAM_1() {
    attach("e2", "10.0.0.1", "a");
    recorder.invoke("late", "attach", json("{'network':'n'}"));
    detach("e1");
    recorder.ok("late", "attach", json(endpoint("e1", "10.0.0.1", "a")));
    assertInvalid("INV-IPAM-1", "n 10.0.0.1 was assigned to e1 while in use by e2");
  }

  @Test
  void suchADetachingExcusesNothingIfItIsRefused() {
    recorder.invoke("early", "detach", json("{'id':'e1'}"));
    attach("e1", "10.0.0.1", "a");
    recorder.fail("early", "detach", "no such endpoint");
    shows("a", "");
    read("a", LEASES);

    assertThat(new SetFullChecker().check(recorder.history()).violations()).hasSize(1);
    assertInvalid("INV-SYN-1", "a does not show e1, which was acknowledged, at 10.0.0.1");
  }

  @Test
  void aBlockChangesHandsUnderAHigherFenceWhichOnlyASlowReadMayMiss() {
    recorder.invoke("slow", "leases", null);
    leased("a", 1, "held");
    leased("a", 1, "fenced");
    leased("b", 2, "held");
    recorder.ok("slow", "leases", lease("a", 1, "held"));
    assertThat(brokenFences()).isEmpty();

    leased("a", 1, "held");
    assertThat(brokenFences()).containsExactly("INV-IPAM-2");
  }

  @Test
  void aFenceHasOneHolderAndIsNotHeldAgainOnceItHasEnded() {
    leased("a", 1, "held");
    leased("b", 1, "held");
    leased("b", 2, "fenced");
    leased("b", 2, "held");
    assertThat(brokenFences()).containsExactly("INV-IPAM-1", "INV-IPAM-2");
  }

  private void assertInvalid(String invariant, String detail) {
    Verdict verdict = new AddressChecker().check(recorder.history());

    assertThat(verdict.outcome()).isEqualTo(Outcome.INVALID);
    assertThat(verdict.violations())
        .singleElement()
        .satisfies(violation -> {
          assertThat(violation.invariant()).isEqualTo(invariant);
          assertThat(violation.detail()).isEqualTo(detail);
        });
  }

  @Test
  void addressesThatAreGivenAgainAfterTheirEndsAreValid() {
    attach("e1", "10.0.0.1", "a");
    attach("e2", "10.0.0.5", "b");
    detach("e1");
    attach("e3", "10.0.0.1", "a");
    recorder.invoke("c", "attach", json("{'network':'n'}"));
    recorder.info("c", "attach", "no answer");
    recorder.invoke("d", "detach", json("{'id':'e2'}"));
    recorder.info("d", "detach", "no answer");
    read("a", LEASES, endpoint("e3", "10.0.0.1", "a"), endpoint("e2", "10.0.0.5", "b"));
    read("b", LEASES, endpoint("e3", "10.0.0.1", "a"), endpoint("e4", "10.0.0.2", "a"));

    Verdict verdict = new AddressChecker().check(recorder.history());

    assertThat(verdict.violations()).isEmpty();
    assertThat(verdict.outcome()).isEqualTo(Outcome.VALID);
  }

  private void parts(String host) {
    JsonNode act = json("{'parting':['" + host + "']}");
    recorder.invoke("nemesis", "wipe", act);
    recorder.fail("nemesis", "wipe", "not proven, and struck all the same");
  }

  @Test
  void theEndpointsOfAHostThatPartsAreOwedToNobody() {
    attach("e1", "10.0.0.1", "c");
    parts("c");
    attach("e2", "10.0.0.2", "c");
    attach("e3", "10.0.0.1", "a");
    read("b", LEASES, endpoint("e3", "10.0.0.1", "a"));
    shows("b", "'e3'");

    assertThat(new AddressChecker().check(recorder.history()).violations()).isEmpty();
    assertThat(new SetFullChecker().check(recorder.history()).violations()).isEmpty();
  }

  @Test
  void aHostThatPartsExcusesNoOthersLossINVSYN1() {
    attach("e1", "10.0.0.1", "a");
    parts("c");
    read("b", LEASES);

    assertInvalid("INV-SYN-1", "b does not show e1, which was acknowledged, at 10.0.0.1");
  }

  @Test
  void anEndpointThatOutlivesItsHostsBlocksIsFoundINVIPAM2() {
    attach("e1", "10.0.0.1", "c");
    parts("c");
    read("b", LEASES, endpoint("e1", "10.0.0.1", "c"));

    assertInvalid("INV-IPAM-2", "b shows e1 at 10.0.0.1, outside the blocks that c holds");
  }

  @Test
  void anAddressOfTwoAtATimeIsFoundINVIPAM1() {
    attach("e1", "10.0.0.1", "a");
    attach("e2", "10.0.0.1", "b");

    assertInvalid("INV-IPAM-1", "n 10.0.0.1 was assigned to e2 while in use by e1");
  }

  @Test
  void anAddressThatOneHostShowsTwiceIsFoundINVIPAM1() {
    read("a", LEASES, endpoint("e1", "10.0.0.1", "a"), endpoint("e2", "10.0.0.1", "a"));

    assertInvalid("INV-IPAM-1", "a shows 10.0.0.1 at e1 and at e2");
  }

  @Test
  void aBlockOfTwoHoldersIsFoundINVIPAM1() {
    read("a", LEASES);
    read("b", "{'network':'n','block':'10.0.0.0/30','holder':'b','state':'held'}");

    assertInvalid("INV-IPAM-1", "n 10.0.0.0/30 is held by a and by b, as b shows");
  }

  @Test
  void anAddressOutsideOfTheHostsBlocksIsFoundINVIPAM2() {
    read("a", LEASES, endpoint("e1", "10.0.0.5", "a"));

    assertInvalid("INV-IPAM-2", "a shows e1 at 10.0.0.5, outside the blocks that a holds");
  }

  @Test
  void missingAcknowledgedEndpointIsAViolation_INV_SYN_1() {
    attach("e1", "10.0.0.1", "a");
    read("b", LEASES);

    assertInvalid("INV-SYN-1", "b does not show e1, which was acknowledged, at 10.0.0.1");
  }

  @Test
  void visibleDetachedEndpointIsAViolation_INV_SYN_2() {
    attach("e1", "10.0.0.1", "a");
    detach("e1");
    read("b", LEASES, endpoint("e1", "10.0.0.1", "a"));

    assertInvalid("INV-SYN-2", "b shows e1, which was detached");
  }

  @Test
  void aDetachThatWasRefusedExcusesNoLoss() {
    attach("e1", "10.0.0.1", "a");
    recorder.invoke("d", "detach", json("{'id':'e1'}"));
    recorder.fail("d", "detach", "no agent is running");
    shows("a", "");
    read("a", LEASES);

    assertInvalid("INV-SYN-1", "a does not show e1, which was acknowledged, at 10.0.0.1");
    assertThat(new SetFullChecker().check(recorder.history()).outcome()).isEqualTo(Outcome.INVALID);
  }
}
