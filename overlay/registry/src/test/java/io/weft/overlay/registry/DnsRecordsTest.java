package io.weft.overlay.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weft.overlay.registry.batch.Batch;
import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.dns.ChangeDns;
import io.weft.overlay.registry.dns.ChangeDns.Action;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.networks.NetworkCommands.RemoveNetwork;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class DnsRecordsTest {
  private final Commands log = cluster(5);

  private static Commands cluster(int level) {
    Commands commands = Commands.cluster(1);
    commands.done(RaiseFeatureLevel.to(level, commands.state));
    commands.done(CreateNetwork.named("blue"));
    return commands;
  }

  private static DnsRecordSet set(String name, DnsRecordSet.Type type, String... values) {
    return new DnsRecordSet("blue", name, type, List.of(values));
  }

  private static ChangeDns add(String name, DnsRecordSet.Type type, String... values) {
    return new ChangeDns(Action.ADD, set(name, type, values));
  }

  private static ChangeDns remove(String name, DnsRecordSet.Type type, String... values) {
    return new ChangeDns(Action.REMOVE, set(name, type, values));
  }

  @ParameterizedTest
  @CsvSource({
    "AAAA, FD00:0::01, fd00::1",
    "CNAME, Web.Example., web.example",
    "SRV, Web:80, 0 0 80 web",
    "SRV, 10  05 80 web., 10 5 80 web",
    "MX, 010  Mail.Example., 10 mail.example",
    "CAA, 0 ISSUE ca.example, 0 issue \"ca.example\"",
    "RR, 65 00:AB, 65 00ab",
    "FORWARD, 192.0.2.1:53, 192.0.2.1",
    "FORWARD, fd00::1:53, fd00::1:53",
    "FORWARD, [fd00:0::1]:5353, [fd00::1]:5353"
  })
  void spellingsOfOneValueAreEqual(DnsRecordSet.Type type, String typed, String canonical) {
    assertThat(set("x", type, typed, canonical).values()).containsExactly(canonical);
  }

  @ParameterizedTest
  @CsvSource({
    "a..b, TXT, x, not a DNS name",
    "., FORWARD, 192.0.2.1, not a DNS name",
    "a.*.b, TXT, x, not a valid wildcard",
    "*, TXT, x, not a valid wildcard",
    "x, A, fd00::1, use type AAAA",
    "x, A, 10.1, not an IP address",
    "x, AAAA, fe80::1%lo, names an interface",
    "x, CNAME, 192.0.2.1, an A record",
    "x, CNAME, *.b, cannot be a target",
    "x, SRV, 80 web, PRIORITY WEIGHT PORT TARGET",
    "x, SRV, web:65536, not a port",
    "x, FORWARD, 192.0.2.1:0, not a port",
    "x, MX, mail.example, PREFERENCE HOST",
    "x, CAA, 256 issue ca, 0 to 255",
    "x, RR, 1 c0000201, code of A",
    "x, RR, 41 00, not a type",
    "x, RR, 65 0, two digits",
    "x, SCOPE, local, host or cluster",
    "x, FORWARD, 0.0.0.0, not a unicast",
    "x, FORWARD, 127.0.0.11, own resolver"
  })
  void malformedInputNamesItsCause(
      String name, DnsRecordSet.Type type, String value, String cause) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> set(name, type, value))
        .withMessageContaining(cause);
  }

  @ParameterizedTest
  @CsvSource({
    "alias, A, 192.0.2.1, remove the CNAME",
    "alias, CNAME, other, --replace",
    "text, CNAME, web, remove the TXT",
    "self, CNAME, SELF., itself",
    "db.red.weft, A, 192.0.2.1, reserved",
    "weft, FORWARD, 192.0.2.1, itself",
    "blue.weft, FORWARD, 192.0.2.1, itself",
    "*.corp, FORWARD, 192.0.2.1, subdomains",
    "skyblue.weft, FORWARD, 192.0.2.4, at most 3"
  })
  void aRefusalChangesNothing(String name, DnsRecordSet.Type type, String value, String cause) {
    log.done(add("alias", DnsRecordSet.Type.CNAME, "web"));
    log.done(add("text", DnsRecordSet.Type.TXT, "x"));
    log.done(add("skyblue.weft", DnsRecordSet.Type.FORWARD, "192.0.2.1", "192.0.2.2", "192.0.2.3"));
    var before = log.state.dnsRecords();
    Batch batch =
        new Batch("ci", List.of(add("first", DnsRecordSet.Type.TXT, "x"), add(name, type, value)));
    assertThat(log.refused(batch).message()).contains(cause);
    assertThat(log.state.dnsRecords()).isSameAs(before);
    assertThat(log.state.changes()).isEmpty();
  }

  @Test
  void valuesAreAddedAndRemovedOneByOne() {
    log.done(add("db", DnsRecordSet.Type.A, "192.0.2.2"));
    log.done(add("DB.", DnsRecordSet.Type.A, "192.0.2.1"));
    assertThat(log.state.changes())
        .containsExactly(
            new RegistryChange.DnsIs(set("db", DnsRecordSet.Type.A, "192.0.2.1", "192.0.2.2")));
    log.done(remove("db", DnsRecordSet.Type.A, "192.0.2.1"));
    assertThat(log.refused(remove("db", DnsRecordSet.Type.A, "192.0.2.1")).code())
        .isEqualTo(RefusalCode.UNKNOWN);
    log.done(remove("db", DnsRecordSet.Type.A, "192.0.2.2"));
    assertThat(log.state.changes()).containsExactly(new RegistryChange.DnsGone("blue/db/A"));
  }

  @Test
  void recordsSurviveASnapshotAndAreRemovedWithTheirNetwork() throws Exception {
    log.done(CreateNetwork.named("blue2"));
    DnsRecordSet other = new DnsRecordSet("blue2", "x", DnsRecordSet.Type.TXT, List.of("x"));
    log.done(new ChangeDns(Action.SET, other));
    log.done(
        new Batch("ci", List.of(add("corp", DnsRecordSet.Type.FORWARD, "192.0.2.2", "192.0.2.1"))));
    log.state = RegistryState.restore(log.state.snapshot());
    assertThat(log.state.dnsRecords("blue"))
        .flatMap(DnsRecordSet::values)
        .containsExactly("192.0.2.2", "192.0.2.1");
    log.done(new RemoveNetwork("blue"));
    assertThat(log.state.dnsRecords().values()).containsExactly(other);
    assertThat(log.state.owners()).isEmpty();
  }

  @Test
  void sizesAreLimitedAlsoAfterASnapshot() throws Exception {
    String full = "é".repeat(RegistryLimits.MAX_TXT_BYTES / 2);
    assertThatIllegalArgumentException()
        .isThrownBy(() -> set("x", DnsRecordSet.Type.TXT, full + "x"))
        .withMessageContaining("2048 bytes, not 2049");
    assertThat(
            log.refused(add("x", DnsRecordSet.Type.TXT, full, full.substring(1), "abc")).message())
        .contains("4096 bytes");
    for (int i = 0; i < RegistryLimits.MAX_DNS_BYTES / RegistryLimits.MAX_TXT_BYTES; i++) {
      log.done(add("n" + i, DnsRecordSet.Type.TXT, full));
    }
    log.state = RegistryState.restore(log.state.snapshot());
    assertThat(log.refused(add("x", DnsRecordSet.Type.TXT, "x")).code())
        .isEqualTo(RefusalCode.LIMIT);
    log.done(remove("n0", DnsRecordSet.Type.TXT));
    log.done(add("x", DnsRecordSet.Type.TXT, full));
  }

  @Test
  void countsAreLimited() {
    for (int i = 0; i < RegistryLimits.MAX_DNS_SETS; i++) {
      log.done(add("n" + i, DnsRecordSet.Type.TXT, "v0"));
    }
    for (int i = 1; i < RegistryLimits.MAX_DNS_VALUES; i++) {
      log.done(add("n0", DnsRecordSet.Type.TXT, "v" + i));
    }
    assertThat(log.refused(add("n0", DnsRecordSet.Type.TXT, "x")).message()).contains("32 values");
    assertThat(log.refused(add("x", DnsRecordSet.Type.TXT, "x")).message())
        .contains("4096 DNS record sets");
  }

  @ParameterizedTest
  @CsvSource({"MX, 10 mail", "FORWARD, default", "FORWARD, none", "SCOPE, host"})
  void newerTypesNeedFeatureLevel6(DnsRecordSet.Type type, String value) throws Exception {
    assertThat(log.refused(add("x", type, value)).message()).contains("level 6");
    Commands newer = cluster(6);
    newer.done(add("x", type, value));
    assertThat(RegistryState.restore(newer.state.snapshot()).dnsRecords("blue"))
        .containsExactly(set("x", type, value));
  }

  @Test
  void noChangeMayCloseALoop() {
    Commands newer = cluster(6);
    ChangeDns wildcard = add("*.corp", DnsRecordSet.Type.CNAME, "lb.corp");
    assertThat(newer.refused(wildcard).message()).contains("weft dns forward blue lb.corp");
    assertThat(newer.state.dnsRecords().values()).isEmpty();
    ChangeDns zone = add("lb.corp", DnsRecordSet.Type.FORWARD, "default");
    newer.done(new Batch("ci", List.of(wildcard, zone)));
    ChangeDns removal = remove("lb.corp", DnsRecordSet.Type.FORWARD);
    assertThat(newer.refused(removal).message()).contains("loop");
    assertThat(newer.refused(new Batch("ci", List.of(removal))).message()).contains("loop");
    newer.done(new Batch("ci", List.of(removal, remove("*.corp", DnsRecordSet.Type.CNAME))));

    newer.done(add("a", DnsRecordSet.Type.CNAME, "b.blue"));
    newer.done(add("b", DnsRecordSet.Type.CNAME, "c.blue.weft"));
    assertThat(newer.refused(add("c", DnsRecordSet.Type.CNAME, "a")).message())
        .contains("a -> b.blue, b -> c.blue.weft, c -> a");
  }

  @ParameterizedTest
  @CsvSource({
    "lb.corp, A, lb.corp",
    "lb, A, lb.blue",
    "*.eu.corp, A, lb.eu.corp",
    "eu.corp, FORWARD, lb.eu.corp"
  })
  void noRemovalMayUncoverALoop(String name, DnsRecordSet.Type type, String target) {
    Commands newer = cluster(6);
    newer.done(add(name, type, "192.0.2.1"));
    newer.done(add(target.endsWith("corp") ? "*.corp" : "*.blue", DnsRecordSet.Type.CNAME, target));
    assertThat(newer.refused(remove(name, type)).message()).contains("loop");
  }

  @Test
  void aLoopFromAnOlderLevelBlocksNoOtherChange() throws Exception {
    log.done(add("*.corp", DnsRecordSet.Type.CNAME, "lb.corp"));
    log.done(RaiseFeatureLevel.to(6, log.state));
    log.state = RegistryState.restore(log.state.snapshot());
    log.done(add("www", DnsRecordSet.Type.CNAME, "web"));
    log.done(remove("*.corp", DnsRecordSet.Type.CNAME));
  }

  @Test
  void recordsNeedFeatureLevel5() {
    assertThat(cluster(4).refused(add("x", DnsRecordSet.Type.TXT, "x")).message())
        .contains("level 5");
  }
}
