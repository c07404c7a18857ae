package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.DnsRecordsView;
import io.weft.node.api.view.DnsRequest;
import io.weft.overlay.registry.machine.RegistryState;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.Executors;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;

/** Manages custom DNS records on a real cluster. */
@Tag("ci")
@Tag("netns")
@SharedLab.Use
final class DnsCommandTest {
  @Test
  void concurrentAddsAreKeptWatchedAndBackedUp(AcceptanceLab lab) throws Exception {
    lab.createNetwork(1, "rrsets", "10.185.0.0/20");
    List<Callable<Object>> adds = new ArrayList<>();
    for (int i = 1; i <= 12; i++) {
      var client = lab.client(i % SharedLab.HOSTS + 1);
      var request = new DnsRequest("add", "rrsets", "db", "a", List.of("192.0.2." + i));
      adds.add(() ->
          assertThat(
                  client
                      .call("POST", "/v1/records", request, DnsRecordsView.class)
                      .records()
                      .getFirst()
                      .values())
              .containsAll(request.values()));
    }
    try (var threads = Executors.newVirtualThreadPerTaskExecutor()) {
      for (var add : threads.invokeAll(adds)) {
        add.get();
      }
    }
    byte[] backup = Base64.getDecoder().decode(lab.client(2).registryCopy().state());
    assertThat(RegistryState.restore(backup).dnsRecords("rrsets").getFirst().values()).hasSize(12);
    assertThat(
            lab.client(2).get("/v1/registry/changes", JsonNode.class).findValues("dns").toString())
        .contains("rrsets/db/A", "192.0.2.12");
    assertThat(lab.client(2).registryChanges(0, 0).entries().getFirst().changes())
        .anyMatch(change -> change.kind().equals("dns"));
    assertThat(lab.client(2).get("/v1/events", JsonNode.class).toString())
        .contains("dns-record-added");

    assertThat(dns(lab, 2, "add rrsets db HINFO mail")).hasLineCount(1).contains("use A, AAAA");
    assertThat(dns(lab, 2, "add rrsets db MX mail")).hasLineCount(1).contains("PREFERENCE HOST");
    assertThat(dns(lab, 0, "rm rrsets db A 192.0.2.7")).hasLineCount(12).doesNotContain(".7");
    assertThat(dns(lab, 0, "add rrsets db A 192.0.2.99 --replace")).hasLineCount(2);
    dns(lab, 0, "forward rrsets corp.example 192.0.2.53:5353");
    assertThat(dns(lab, 0, "rm rrsets DB.")).contains("removed");
    assertThat(dns(lab, 0, "ls rrsets")).hasLineCount(2).contains("FORWARD", "192.0.2.53:5353");
    lab.client(1).removeNetwork("rrsets");
    assertThat(dns(lab, 0, "ls -q")).doesNotContain("rrsets");
  }

  private static String dns(AcceptanceLab lab, int code, String line) throws Exception {
    var outcome = lab.weft(3, ("dns " + line).split(" ", -1));
    assertThat(outcome.code()).as(outcome.err()).isEqualTo(code);
    return outcome.out() + outcome.err();
  }
}
