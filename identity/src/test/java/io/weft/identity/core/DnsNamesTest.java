package io.weft.identity.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.overlay.format.ServiceOptions;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Scope;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class DnsNamesTest {
  @Test
  void aWorkerClaimsOnlyTheNamesThatItsScopeLists() {
    Grant scoped = Grant.worker(new Scope(List.of(), Map.of(), List.of(), List.of("ci-*")));
    List<String> names = List.of("DB", "ci-1", "*.example", "a..b", "ci-\n", "ci-1.red.weft");

    assertThat(DnsNames.claimable(Grant.ADMIN, names)).containsExactly("ci-1", "db");
    assertThat(DnsNames.claimable(Grant.WORKER, names)).isEmpty();
    assertThat(DnsNames.claimable(scoped, names)).containsExactly("ci-1");
  }

  @Test
  void aServiceCountsOnlyIfItSelectsEveryEndpointOfTheIdentity() {
    var identity =
        new WorkloadIdentity("api", "blue", selector("app", "api"), List.of(), 60_000, null);
    List<Service> services =
        List.of(
            service("shop", "blue", selector("app", "api")),
            service("other", "red", selector("app", "api")),
            service("db", "blue", selector("app", "db")));

    var pay = new WorkloadIdentity("pay", "blue", selector("app", "pay"), List.of(), 60_000, null);

    assertThat(
            DnsNames.of(identity, List.of(identity, pay), services, List.of("api-1", "db", "pay")))
        .as("a container's name is not that of another service or identity")
        .containsExactlyInAnyOrder(
            "api", "api.blue.weft", "shop", "shop.blue.weft", "api-1", "api-1.blue.weft");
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
