package io.weft.identity.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.identity.core.DnsNames.Omission;
import io.weft.linux.ip.IpAddress;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class DnsNamesTest {
  private static final WorkloadIdentity API = identity("api", "blue");

  private static WorkloadIdentity identity(String name, String network) {
    return new WorkloadIdentity(name, network, selector("app", name), List.of(), 60_000, null);
  }

  private static DnsNames names(Grant host, List<String> ofContainers) {
    return new DnsNames(API, List.of(API), List.of(), host, ofContainers);
  }

  /** Each replica has a name, a shared alias and its container's ID. */
  private static List<String> replicas(int count) {
    return DnsNames.byPriority(
        IntStream.rangeClosed(1, count)
            .boxed()
            .flatMap(i -> Stream.of("shop-web-" + i, "web", "%012x".formatted(i)))
            .toList());
  }

  @Test
  void aWorkerClaimsOnlyTheNamesThatItsScopeLists() {
    Grant scoped = Grant.worker(new Scope(List.of(), Map.of(), List.of(), List.of("ci-*")));
    List<String> names = List.of("DB", "ci-1", "api", "0123456789ab");

    assertThat(names(Grant.ADMIN, names).names).contains("db", "ci-1", "0123456789ab");
    assertThat(names(Grant.WORKER, names).names).containsExactly("api", "api.blue.weft");
    assertThat(names(scoped, names).containerNames).containsExactly("ci-1");
    assertThat(names(scoped, names).omitted).isEqualTo(Map.of("db", Omission.SCOPE));
  }

  @Test
  void aNameThatIsNoDnsLabelIsReported() {
    List<String> invalid = List.of("*.example", "ci-\n", "ci.red.weft", "web_", "x".repeat(64));
    DnsNames dns = names(Grant.ADMIN, invalid);
    assertThat(dns.names).containsExactly("api", "api.blue.weft");
    assertThat(dns.omitted).containsOnlyKeys(invalid);
    assertThat(names(Grant.ADMIN, List.of("web.blue.weft", "web")).omitted).isEmpty();

    var odd = identity("api", "blue_");
    assertThat(new DnsNames(odd, List.of(odd), List.of(), Grant.ADMIN, List.of()).omitted)
        .isEqualTo(Map.of("api.blue_.weft", Omission.INVALID));
  }

  @Test
  void threeHundredReplicasKeepEveryName() {
    DnsNames dns = names(Grant.ADMIN, replicas(300));
    assertThat(dns.names).containsAll(replicas(300)).contains("shop-web-300.blue.weft");
    assertThat(dns.omitted).isEmpty();
  }

  @Test
  void aFullCertificateKeepsSharedNamesAndReportsTheRest() {
    List<String> all = replicas(1_000);
    DnsNames host = names(Grant.ADMIN, all);
    assertThat(host.names).contains("web").doesNotContain("000000000001");
    assertThat(host.omitted.values()).containsOnly(Omission.FULL);
    assertThat(all).allMatch(n -> host.names.contains(n) ^ host.omitted.containsKey(n));
    assertThat(names(Grant.ADMIN, host.containerNames).names)
        .as("the voter's")
        .isEqualTo(host.names);
  }

  @Test
  void aFullCertificateFitsJavasHandshake() {
    Instant now = Instant.now();
    WorkloadCa ca = new WorkloadCa(ClusterCa.create("test", now));
    var names = names(Grant.ADMIN, replicas(1_000)).names;
    assertThat(ca.issue(API, KeyPairs.generate().getPublic(), names, now).size())
        .isLessThan(32_768 - 4 * ca.certificate().size());
  }

  @Test
  void manyServicesKeepTheirNames() {
    List<Service> services =
        IntStream.range(0, 17).mapToObj(i -> service("s" + i, "blue", API.selector())).toList();
    assertThat(new DnsNames(API, List.of(), services, Grant.ADMIN, List.of()).names)
        .contains("s16");
  }

  @Test
  void aServiceCountsOnlyIfItSelectsEveryEndpointOfTheIdentity() {
    List<Service> services =
        List.of(
            service("shop", "blue", selector("app", "api")),
            service("other", "red", selector("app", "api")),
            service("db", "blue", selector("app", "db")));
    var identities = List.of(API, identity("pay", "blue"));
    var ofContainers = List.of("api-1", "db", "pay", "shop");

    DnsNames dns = new DnsNames(API, identities, services, Grant.ADMIN, ofContainers);
    assertThat(dns.names)
        .as("a container's name is not that of another service or identity")
        .containsExactlyInAnyOrder(
            "api", "api.blue.weft", "shop", "shop.blue.weft", "api-1", "api-1.blue.weft");
    assertThat(dns.omitted).isEqualTo(Map.of("db", Omission.RESERVED, "pay", Omission.RESERVED));
  }

  private static LabelSelector selector(String key, String value) {
    return new LabelSelector(new TreeMap<>(Map.of(key, value)));
  }

  private static Service service(String name, String network, LabelSelector selector) {
    return new Service(
        name,
        network,
        IpAddress.parse("10.32.0.9"),
        null,
        ServiceOptions.parse(selector, Map.of("ports", "80")),
        List.of());
  }
}
