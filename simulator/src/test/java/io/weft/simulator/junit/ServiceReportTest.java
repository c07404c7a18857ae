package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.gossip.QueryFilter;
import io.weft.testing.Browser;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The report of a service that charges twice, in Chromium. */
@Tag("ci")
class ServiceReportTest {
  /** Loggers keep the stream like this. */
  private final PrintStream log = System.err;

  private void chargeTwice(MemberCluster cluster) {
    int[] charges = {0};
    var members =
        cluster.deploy(
            host -> {
              var member = host.membership().start();
              Files.writeString(host.disk().resolve("ledger"), "unsynced");
              member.answer("balance", _ -> new byte[] {0, 7});
              member.handle(
                  "charge",
                  _ -> {
                    System.out.println("charge " + ++charges[0] + " </script><b>");
                    log.writeBytes("INFO booked\n".getBytes(UTF_8));
                    return CompletableFuture.completedFuture("ok".getBytes(UTF_8));
                  });
              return member;
            });
    cluster.always("one charge per order", () -> charges[0] <= 2);
    cluster.advance(ofSeconds(5));
    var shop = members.on(1);
    var bank = members.on(2).self().id();
    shop.event("opened", new byte[0]);
    shop.query("balance", new byte[0], QueryFilter.ALL, ofSeconds(2)).join();
    shop.request(bank, "charge", "order 1".getBytes(UTF_8), ofSeconds(1)).join();
    cluster.jumpClock(2, ofSeconds(9));
    cluster.driftClock(2, 1.1);
    cluster.pause(3);
    cluster.advance(ofSeconds(1));
    cluster.crash(3);
    cluster.hold(2, 1);
    byte[] order = "order 2".getBytes(UTF_8);
    shop.request(bank, "charge", order, ofSeconds(1))
        .exceptionallyCompose(_ -> shop.request(bank, "charge", order, ofSeconds(1)))
        .join();
  }

  @Test
  void showsMessagesLogLinesAndFaultsInOrder(@TempDir Path reports) throws IOException {
    try (Browser browser = new Browser()) {
      String failure =
          catchThrowable(() -> Simulation.members(3).reports(reports).run(this::chargeTwice))
              .getMessage();
      assertThat(failure).contains("one charge per order");
      browser.open(failure.substring(failure.indexOf("file:")));
      browser.screenshot("service-report");
      assertThat(String.join("|", browser.texts("#steps td")))
          .contains("h1|event sent|opened", "h1 → h2|event|opened", "h1 → h3|query|balance")
          .containsSubsequence(
              "h3 → h1|answer|balance|0x0007",
              "h2 → h1|response|charge|\"ok\"",
              "fault|clock",
              "fault|pause",
              "fault ends|pause",
              "fault|crash",
              "fault|hold",
              "h1|request sent|charge|to h2: \"order 2\"",
              "h1 → h2|request|charge",
              "h2|log||charge 2 </script><b>",
              "h2|log||INFO booked",
              "h1|request failed|charge",
              "h1 → h2|request|charge",
              "violation");
      assertThat(browser.count("#steps .log")).isEqualTo(6);
      browser.fill("#filter", "order 2");
      assertThat(browser.count("#steps .arrow")).isEqualTo(2);
      assertThat(browser.errors()).isEmpty();
    }
  }
}
