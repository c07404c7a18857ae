package io.weft.gossip.embed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assertions.assertDoesNotThrow;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.QueryFilter;
import io.weft.gossip.QueryResult;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.core.GossipInput;
import io.weft.gossip.core.OwnerQuota;
import io.weft.gossip.transport.netty.PortTakenException;
import io.weft.security.identity.NodeId;
import io.weft.security.secret.ClusterSecret;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Queue;
import java.util.TreeMap;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.ConcurrentLinkedQueue;
import java.util.function.BooleanSupplier;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.function.Executable;
import tools.jackson.databind.ObjectMapper;

/** Real sockets on loopback, several members in one process. */
class MembershipTest {
  private static final ClusterSecret SECRET = ClusterSecret.generate("test");
  private static final PeerAddress ANY_PORT = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
  private static final Duration TIMEOUT = Duration.ofSeconds(60);

  /** Quick probes, so that a failure is found soon. */
  private static final GossipConfig QUICK = GossipConfig.defaults().withProbe(200, 100);

  /** Suspicions outlast any test. */
  private static final GossipConfig NO_FAILURES = QUICK.withSuspicion(100_000, 1, 4);

  private final List<Membership> opened = new ArrayList<>();

  @AfterEach
  void closeAll() {
    opened.forEach(Membership::close);
  }

  private Builder member(String name) {
    return Membership.builder(name, SECRET).bind(ANY_PORT).config(NO_FAILURES);
  }

  private Membership start(Builder builder) throws UnknownHostException {
    Membership started = builder.start();
    opened.add(started);
    return started;
  }

  /** The first one stands alone, each further one joins it. */
  private List<Membership> cluster(int size) throws UnknownHostException {
    return cluster(size, NO_FAILURES);
  }

  private List<Membership> cluster(int size, GossipConfig config) throws UnknownHostException {
    List<Membership> all = new ArrayList<>(List.of(start(member("m0").config(config))));
    for (int i = 1; i < size; i++) {
      all.add(start(member("m" + i).config(config).seeds(addressOf(all.getFirst()))));
    }
    for (Membership each : all) {
      until(() -> alive(each) == size);
    }
    return all;
  }

  private static String addressOf(Membership member) {
    return member.self().address().toString();
  }

  private static long alive(Membership membership) {
    return membership.members().stream().filter(m -> m.state() == MemberState.ALIVE).count();
  }

  private static MemberState stateOf(Membership at, String name) {
    return at.members().stream()
        .filter(m -> m.name().equals(name))
        .map(Member::state)
        .findAny()
        .orElse(MemberState.LEFT);
  }

  private static void until(BooleanSupplier condition) {
    Instant end = Instant.now().plus(TIMEOUT);
    while (!condition.getAsBoolean()) {
      assertThat(Instant.now()).as("still waiting").isBefore(end);
      try {
        Thread.sleep(20);
      } catch (InterruptedException e) {
        throw new AssertionError(e);
      }
    }
  }

  private static List<byte[]> values(Membership at, String key) {
    List<byte[]> found = new ArrayList<>();
    at.records(key).values().forEach(records -> found.addAll(records.values()));
    return found;
  }

  @Test
  void membersFindEachOtherThroughOneSeedAndSeeNamesAndLabels() throws Exception {
    Membership first = start(member("first").label("role", "web"));
    Membership second = start(member("second").seeds(addressOf(first)));
    Membership third = start(member("third").seeds(addressOf(second)));
    until(() -> alive(first) == 3 && alive(second) == 3 && alive(third) == 3);
    until(() ->
        third.members().stream()
            .anyMatch(m -> m.name().equals("first") && "web".equals(m.labels().get("role"))));
    assertThat(third.self().name()).isEqualTo("third");
  }

  @Test
  void anEventIsToldToAllListenersOnceAndWhatIsTooLongIsRefused() throws Exception {
    List<Membership> all = cluster(4);
    Queue<String> told = new ConcurrentLinkedQueue<>();
    all.forEach(m ->
        m.listenEvents(e ->
            told.add(
                m.self().name()
                    + " "
                    + e.fromName()
                    + " "
                    + e.name()
                    + " "
                    + new String(e.payload(), UTF_8)
                    + " "
                    + e.ltime())));
    assertThat(all.get(2).event("deploy", "v2".getBytes(UTF_8))).isEqualTo(1);
    until(() -> told.size() >= 4);
    assertThat(told)
        .containsExactlyInAnyOrder(
            "m0 m2 deploy v2 1", "m1 m2 deploy v2 1", "m2 m2 deploy v2 1", "m3 m2 deploy v2 1");
    assertThatThrownBy(() -> all.get(0).event("big", new byte[600]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 512");
  }

  @Test
  @Tag("ci")
  void queryCollectsResponsesAndMissingMembers() throws Exception {
    List<Membership> all = cluster(4);
    for (Membership each : all.subList(0, 3)) {
      each.answer(
          "name", query -> (query.fromName() + " asks " + each.self().name()).getBytes(UTF_8));
    }
    QueryResult result =
        all.get(1).query("name", new byte[0], QueryFilter.ALL, Duration.ofSeconds(30)).join();
    assertThat(result.missing()).isEmpty();
    assertThat(result.responses()).hasSize(4);
    assertThat(
            result.responses().stream()
                .map(QueryResult.Response::answer)
                .filter(Objects::nonNull)
                .map(answer -> new String(answer, UTF_8)))
        .containsExactlyInAnyOrder("m1 asks m0", "m1 asks m1", "m1 asks m2");

    // Queries wait for m3 as long as it has not been declared failed.
    all.get(3).close();
    QueryResult second =
        all.get(0).query("name", new byte[0], QueryFilter.ALL, Duration.ofSeconds(5)).join();
    assertThat(second.missing().stream().map(Member::name)).containsExactly("m3");
    assertThat(second.answers()).isEqualTo(3);

    var open = all.get(0).query("none", new byte[0], QueryFilter.ALL, Duration.ofSeconds(60));
    all.get(0).close();
    assertThatThrownBy(open::join).hasMessageContaining("this membership is closed");
  }

  @Test
  void aHandlerThatFailsIsNoAnswerAndHoldsNothingUp() throws Exception {
    List<Membership> all = cluster(2);
    all.get(1)
        .answer(
            "bad",
            query -> {
              throw new IllegalArgumentException("a defect of the application");
            });
    // Long before the query would end by itself.
    assertThat(all.get(0).query("bad", new byte[0], QueryFilter.ALL, Duration.ofSeconds(60)))
        .succeedsWithin(Duration.ofSeconds(30))
        .satisfies(result -> {
          assertThat(result.answers()).isZero();
          assertThat(result.responses()).hasSize(2);
        });
  }

  @Test
  void aChangeOfARecordIsSeenByAllAndTold() throws Exception {
    List<Membership> all = cluster(4);
    Queue<GossipEvent> told = new ConcurrentLinkedQueue<>();
    all.get(3).listen(told::add);
    all.get(1).put("http", "one".getBytes(UTF_8));
    all.forEach(m -> until(() -> !values(m, "http").isEmpty()));
    all.get(1).put("http", "two".getBytes(UTF_8));
    all.forEach(
        m -> until(() -> Arrays.equals(values(m, "http").getFirst(), "two".getBytes(UTF_8))));
    all.get(1).remove("http");
    all.forEach(m -> until(() -> values(m, "http").isEmpty()));
    until(() ->
        told.stream().anyMatch(e -> e instanceof GossipEvent.RecordChanged r && r.value() == null));
  }

  @Test
  void recordsAndLabelsThatFitNoDatagramGoByLink() throws Exception {
    List<Membership> all = cluster(3);
    byte[] large = new byte[OwnerQuota.MAX_BYTES - 100];
    Arrays.fill(large, (byte) 7);
    all.get(0).put("large", large);
    all.forEach(m -> until(() -> values(m, "large").size() == 1));
    assertThat(values(all.get(2), "large").getFirst()).isEqualTo(large);
    TreeMap<String, String> labels = new TreeMap<>();
    for (int i = 0; i < 20; i++) {
      labels.put("label-" + i, "v".repeat(GossipInput.MAX_LABEL_BYTES));
    }
    all.get(1).labels(labels);
    all.forEach(m ->
        until(() ->
            m.members().stream()
                .anyMatch(x -> x.name().equals("m1") && x.labels().equals(labels))));
    all.get(0).remove("large");
    all.forEach(m -> until(() -> values(m, "large").isEmpty()));
  }

  @Test
  void oversizedInputIsRejectedImmediately() throws Exception {
    Membership alone = start(member("alone"));
    assertThatThrownBy(() -> alone.put("k", new byte[GossipInput.MAX_VALUE_BYTES + 1]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("at most 65536");
  }

  @Test
  void aListenerHearsFirstWhatIsThereAndThenEachChangeInOrder() throws Exception {
    List<Membership> all = cluster(3);
    all.get(1).put("http", "one".getBytes(UTF_8));
    until(() -> !values(all.get(0), "http").isEmpty());
    Queue<String> told = new ConcurrentLinkedQueue<>();
    all.get(0)
        .listen(event -> {
          String what =
              event instanceof GossipEvent.RecordChanged r
                  ? r.key() + "=" + (r.value() == null ? "" : new String(r.value(), UTF_8))
                  : event.getClass().getSimpleName();
          told.add(event.member().name() + " " + what);
        });
    until(() -> told.size() >= 3);
    assertThat(told)
        .containsSubsequence("m1 MemberJoined", "m1 http=one")
        .contains("m2 MemberJoined");
    for (int i = 0; i < 20; i++) {
      all.get(1).put("count", Integer.toString(i).getBytes(UTF_8));
      int seen = i;
      until(() -> told.contains("m1 count=" + seen));
    }
    all.get(1).leave();
    until(() -> told.contains("m1 MemberLeft"));
    assertThat(told.stream().filter(t -> t.startsWith("m1 ")).toList())
        .startsWith("m1 MemberJoined", "m1 http=one")
        .containsSubsequence("m1 count=0", "m1 count=1", "m1 count=18", "m1 count=19")
        .endsWith("m1 MemberLeft");
  }

  @Test
  void aListenerThatBlocksOrThrowsHoldsUpNobody() throws Exception {
    List<Membership> all = cluster(2);
    Queue<GossipEvent> told = new ConcurrentLinkedQueue<>();
    all.get(0)
        .listen(event -> {
          throw new IllegalStateException("a listener's own fault");
        });
    all.get(0)
        .listen(event -> {
          try {
            Thread.sleep(TIMEOUT);
          } catch (InterruptedException e) {
            Thread.currentThread().interrupt();
          }
        });
    all.get(0).listen(told::add);
    all.get(1).put("http", "one".getBytes(UTF_8));
    until(() -> told.stream().anyMatch(e -> e instanceof GossipEvent.RecordChanged));
    until(() -> alive(all.get(0)) == 2);
  }

  @Test
  void leaveIsSeenAsLeftAndCloseAsFailedAndTheNameCanRejoin() throws Exception {
    List<Membership> all = cluster(4, QUICK);
    all.get(3).leave();
    all.get(2).close();
    for (Membership rest : all.subList(0, 2)) {
      until(() -> stateOf(rest, "m3") == MemberState.LEFT);
      until(() -> stateOf(rest, "m2") == MemberState.FAILED);
      until(() -> alive(rest) == 2);
    }
    Membership again = start(member("m2").seeds(addressOf(all.get(0))));
    all.subList(0, 2).forEach(rest -> until(() -> stateOf(rest, "m2") == MemberState.ALIVE));
    until(() -> alive(again) == 3);
    assertThat(all.get(0).members()).hasSize(4);
  }

  @Test
  @Tag("ci")
  void anotherSecretIsRefusedAndCountedAndChangesNothing() throws Exception {
    List<Membership> all = cluster(2);
    Membership stranger =
        start(
            Membership.builder("stranger", ClusterSecret.generate("test"))
                .bind(ANY_PORT)
                .config(QUICK)
                .seeds(addressOf(all.get(0))));
    Membership foreigner =
        start(
            Membership.builder("foreigner", ClusterSecret.generate("other"))
                .bind(ANY_PORT)
                .config(QUICK)
                .seeds(addressOf(all.get(0))));
    until(() -> all.get(0).dropped().getOrDefault("BAD_TAG", 0L) > 2);
    until(() -> all.get(0).dropped().getOrDefault("WRONG_CLUSTER", 0L) > 2);
    assertThat(all.get(0).members()).hasSize(2);
    assertThat(stranger.members()).hasSize(1);
    assertThat(foreigner.members()).hasSize(1);
  }

  @Test
  void aPortThatIsTakenIsOneClearError() throws Exception {
    Membership holder = start(member("holder"));
    assertThatThrownBy(() -> member("late").bind(holder.self().address()).start())
        .isInstanceOf(PortTakenException.class)
        .hasMessageContaining(addressOf(holder))
        .hasMessageContaining("stop the process using the port, or configure another");
  }

  @Test
  void invalidArgumentsAreRejectedInOneLine() {
    assertThatThrownBy(() -> member("m").expireAfter(Duration.ZERO))
        .hasMessage("the expiry time must be positive, not PT0S");
    assertThatThrownBy(() -> member("no name").start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("'no name' is not a valid member name");
    assertThatThrownBy(() -> member("m").seeds("10.0.0.1:http").start())
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("use host:port");
    assertThatThrownBy(
            () -> start(member("m").runtime(resolver(Map.of()))).join("no-such-host.invalid"))
        .isInstanceOf(UnknownHostException.class)
        .hasMessageContaining("cannot resolve 'no-such-host.invalid'");
  }

  private static MemberRuntime resolver(Map<String, PeerAddress> names) {
    return new SystemRuntime() {
      @Override
      public List<PeerAddress> resolve(String seed) throws UnknownHostException {
        if (!names.containsKey(seed)) {
          throw new UnknownHostException("cannot resolve '" + seed + "'");
        }
        return List.of(names.get(seed));
      }
    };
  }

  @Test
  void theFirstMemberStartsBeforeItsOnlySeedResolves() throws Exception {
    Map<String, PeerAddress> names = new ConcurrentHashMap<>();
    Membership first = start(member("first").runtime(resolver(names)).seeds("peers"));
    names.put("peers", start(member("second")).self().address());
    until(() -> alive(first) == 2);
  }

  @Test
  void requiredSeedsMustResolveButNeedNotRun() throws Exception {
    Map<String, PeerAddress> names = new ConcurrentHashMap<>();
    Builder builder = member("first").runtime(resolver(names)).requireSeeds(true).seeds("peers");
    assertThatThrownBy(builder::start).isInstanceOf(UnknownHostException.class);
    try (Membership gone = member("gone").start()) {
      names.put("peers", gone.self().address());
    }
    assertThat(start(builder).members()).hasSize(1);
  }

  @Test
  void closeLeavesIfConfigured() throws Exception {
    Membership peer = start(member("peer"));
    Membership leaver = start(member("leaver").leaveOnClose(true).seeds(addressOf(peer)));
    until(() -> alive(peer) == 2 && alive(leaver) == 2);
    leaver.close();
    until(() -> stateOf(peer, "leaver") == MemberState.LEFT);
  }

  @Test
  void membersRoundTripThroughAPlainObjectMapper() throws Exception {
    List<Member> members = start(member("web").label("zone", "a")).members();
    ObjectMapper mapper = new ObjectMapper();
    String json = mapper.writeValueAsString(members);
    assertThat(mapper.readTree(json).at("/0/id").asString())
        .isEqualTo(members.getFirst().id().hex());
    assertThat(mapper.readValue(json, Member[].class)).containsExactlyElementsOf(members);
  }

  @Test
  @Tag("ci")
  void seedsAreFollowedWhenTheirNamesMoveOrAppear() throws Exception {
    Membership old = start(member("old"));
    Map<String, PeerAddress> names = new ConcurrentHashMap<>(Map.of("moves", old.self().address()));
    Membership joiner = start(member("joiner").runtime(resolver(names)).seeds("appears", "moves"));
    until(() -> alive(joiner) == 2);
    names.put("moves", start(member("moved")).self().address());
    names.put("appears", start(member("appeared")).self().address());
    until(() -> alive(joiner) == 4);
  }

  @Test
  void callsOnAnInterruptedThreadTakeEffectAndKeepTheInterrupt() throws Exception {
    Membership peer = start(member("peer"));
    Membership leaver = start(member("leaver"));
    interrupted(() -> leaver.join(addressOf(peer)));
    interrupted(() -> leaver.put("k", new byte[1]));
    until(() -> values(peer, "k").size() == 1 && alive(leaver) == 2);
    interrupted(() -> leaver.remove("k"));
    interrupted(() -> assertThat(leaver.records("")).isEmpty());
    interrupted(() -> assertThat(leaver.event("bye", new byte[0])).isOne());
    interrupted(leaver::leave);
    until(() -> stateOf(peer, "leaver") == MemberState.LEFT);
  }

  private static void interrupted(Executable call) {
    Thread.currentThread().interrupt();
    try {
      assertDoesNotThrow(call);
    } finally {
      assertThat(Thread.interrupted()).isTrue();
    }
  }

  @Test
  void aClosedMembershipSaysSo() throws Exception {
    Membership alone = start(member("alone"));
    alone.leave();
    alone.close();
    assertThatThrownBy(alone::members)
        .isInstanceOf(IllegalStateException.class)
        .hasMessageContaining("is closed");
    assertThatThrownBy(() -> alone.put("k", new byte[1])).hasMessageContaining("is closed");
  }

  @Test
  void writeBeyondTheQuotaIsRejectedAndTheMemberKeepsRunning() throws Exception {
    Membership alone = start(member("alone"));
    alone.put("first", new byte[40_000]);
    alone.put("first", new byte[50_000]);
    assertThatThrownBy(() -> alone.put("second", new byte[20_000]))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContainingAll("'second'", "at most 65536");
    assertThatThrownBy(() -> alone.labels(new TreeMap<>(Map.of("long", "v".repeat(257)))))
        .hasMessageContaining("label 'long' is too long");
    assertThat(values(alone, "second")).isEmpty();
    alone.remove("first");
    alone.put("second", new byte[20_000]);
    assertThat(values(alone, "second")).hasSize(1);
  }

  @Test
  @Tag("slow")
  void failedMemberCanBeForcedToLeave() throws Exception {
    List<Membership> all = cluster(3, QUICK);
    NodeId gone = all.get(2).self().id();
    all.get(2).close();
    until(() -> all.get(0).members().stream().anyMatch(m -> m.id().equals(gone) && !m.present()));
    all.get(0).forceLeave(gone);
    until(() -> all.get(1).members().stream().anyMatch(m -> m.state() == MemberState.LEFT));
  }
}
