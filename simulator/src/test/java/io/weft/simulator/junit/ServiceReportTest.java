package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.catchThrowable;

import io.weft.gossip.QueryFilter;
import io.weft.testing.Browser;
import java.io.IOException;
import java.io.PrintStream;
import java.nio.ByteBuffer;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The reports of failing services, in Chromium. */
@Tag("ci")
class ServiceReportTest {
  /** Loggers keep the stream like this. */
  private final PrintStream log = System.err;

  private void chargeTwice(MemberCluster cluster) {
    int[] charges = {0};
    var members =
        cluster.deploy(host -> {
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
      assertThat(browser.count("#anomaly *")).isZero();
      assertThat(browser.evaluate(inView("#steps .violation"))).isEqualTo("true");
      browser.fill("#filter", "order 2");
      assertThat(browser.count("#steps .arrow")).isEqualTo(2);
      assertThat(browser.errors()).isEmpty();
    }
  }

  /** Whether a row is within the scrolled part of the steps. */
  private static String inView(String row) {
    return "(([row, box]) => row.top >= box.top && row.bottom <= box.bottom + 1)(['%s', '#steps'].map(s => document.querySelector(s).getBoundingClientRect()))"
        .formatted(row);
  }

  /** Host 1 stores a number. In one early round of many, host 3 reads it from a stale cache. */
  private static void staleRead(MemberCluster cluster, int rounds) {
    History<Integer> history = cluster.history(0);
    int[] stored = {0};
    var hosts = cluster.deploy(host -> Map.entry(host, host.membership().start()));
    var server = hosts.on(1).getValue();
    server.handle(
        "put",
        request -> {
          stored[0] = ByteBuffer.wrap(request.payload()).getInt();
          return CompletableFuture.completedFuture(new byte[0]);
        });
    cluster.advance(ofSeconds(5));
    for (int round = 1; round <= rounds; round++) {
      int value = round;
      History.Call write = history.write("<i>k", value);
      byte[] payload = ByteBuffer.allocate(4).putInt(value).array();
      var _ =
          hosts
              .on(2)
              .getValue()
              .request(server.self().id(), "put", payload, ofSeconds(1))
              .thenAccept(write::ok);
      if (round == 9) {
        cluster.jumpClock(3, ofSeconds(1));
      }
      if (round == 10) {
        history.read("other").on(1).ok(0);
        var scheduler = hosts.on(3).getKey().scheduler();
        scheduler.execute(() -> {
          History.Call read = history.read("<i>k");
          var _ = scheduler.schedule(() -> read.ok(7), 5, TimeUnit.MILLISECONDS);
        });
      }
      cluster.advance(Duration.ofMillis(10));
    }
    history.assertLinearizable();
  }

  private static @Nullable Object decode(String kind, String name, byte[] payload) {
    int value = ByteBuffer.wrap(payload).getInt(); // throws for the empty responses
    Arrays.fill(payload, (byte) 0);
    return value == 8 ? null : "</script><img src=x>\ud800 " + kind + " " + name + " " + value;
  }

  @Test
  void opensAtAnEarlyStaleReadOfALongRun(@TempDir Path reports) throws IOException {
    try (Browser browser = new Browser()) {
      Simulation.Script<MemberCluster> script =
          cluster -> {
            cluster.decodePayloads(ServiceReportTest::decode);
            staleRead(cluster, 5_200);
          };
      String failure =
          catchThrowable(() -> Simulation.members(3).reports(reports).run(script)).getMessage();
      browser.open(failure.substring(failure.indexOf("file:")));
      browser.screenshot("stale-read-report");
      assertThat(browser.texts("#anomaly h2"))
          .containsExactly("The key '<i>k' is not linearizable");
      String reason = browser.texts("#anomaly .reason").getFirst();
      assertThat(reason).contains("read on h3 returned '7'", "leaves the value '10'");
      assertThat(failure).contains(reason);
      assertThat(browser.texts("#anomaly tr.CULPRIT td")).contains("h3", "read returned '7'");
      assertThat(browser.texts("#anomaly tr.CONCURRENT td")).contains("h2", "write '10'");
      assertThat(browser.texts("#anomaly tr.SOURCE td")).contains("write '7'");
      assertThat(browser.texts("#anomaly tr.fault")).singleElement().asString().contains("clock");
      assertThat(browser.count("#lanes .call[data-host='1']")).isEqualTo(1);
      assertThat(browser.count("#lanes .call[data-host='2']")).isEqualTo(5_200);
      assertThat(browser.count("#lanes .CULPRIT[data-host='3']")).isEqualTo(1);
      assertThat(browser.texts("#steps tr:last-child td")).contains("read returned '7'");
      assertThat(browser.evaluate(inView("#steps .return.CULPRIT"))).isEqualTo("true");
      assertThat(String.join("|", browser.texts("#steps td")))
          .contains(
              "to h1: </script><img src=x>? request put 9",
              "h2 → h1|request|put|</script><img src=x>? request put 9",
              "request|put|0x00000008",
              "(the decoder threw java.nio.BufferUnderflowException)");
      assertThat(browser.count("img")).isZero();
      browser.click("#anomaly tr.SOURCE");
      assertThat(browser.texts("#steps tr:last-child td")).contains("write '7'");
      browser.click("#tofailure");
      assertThat(browser.count("#steps .return.CULPRIT")).isEqualTo(1);

      browser.evaluate("document.body.style = 'width: 420px; margin: 0'");
      browser.click("#tofailure");
      assertThat(browser.evaluate("document.body.scrollWidth")).isEqualTo("420");
      for (String mark : List.of("#anomaly rect.CULPRIT", "#lanes .CULPRIT", "#lanes .failure")) {
        String left = "document.querySelector('%s').getBoundingClientRect().left".formatted(mark);
        assertThat(Double.parseDouble(browser.evaluate(left))).as(mark).isBetween(0.0, 420.0);
      }
      assertThat(browser.errors()).isEmpty();
    }
  }

  @Test
  void aOneWayMessageIsDecodedAndHasNoResponse(@TempDir Path reports) {
    List<String> decoded = new ArrayList<>();
    Simulation.Script<MemberCluster> script =
        cluster -> {
          cluster.decodePayloads(
              (kind, name, data) -> decoded.add(kind + " " + name + " " + data.length));
          var nodes = cluster.deploy(host -> host.membership().start());
          nodes
              .on(2)
              .handle("evict", request -> CompletableFuture.completedFuture(request.payload()));
          cluster.advance(Duration.ofSeconds(5));
          nodes
              .on(1)
              .send(nodes.on(2).self().id(), "evict", new byte[3], Duration.ofSeconds(1))
              .join();
          cluster.advance(Duration.ofSeconds(1));
          throw new IllegalStateException("report");
        };
    assertThat(catchThrowable(() -> Simulation.members(2).reports(reports).run(script)))
        .hasMessageContaining("report");
    assertThat(decoded).containsExactly("request evict 3", "request evict 3");
  }

  @Test
  void aPassingSeedDecodesNothing() {
    List<String> decoded = new ArrayList<>();
    Simulation.members(3)
        .run(cluster -> {
          cluster.decodePayloads((kind, _, _) -> decoded.add(kind));
          staleRead(cluster, 3);
        });
    assertThat(decoded).isEmpty();
  }

  @Test
  void aCaughtViolationIsNotBlamedForALaterFailure(@TempDir Path reports) {
    Simulation.Script<MemberCluster> script =
        cluster -> {
          assertThat(catchThrowable(() -> staleRead(cluster, 10)))
              .isInstanceOf(AssertionError.class);
          throw new IllegalStateException("later");
        };
    assertThat(catchThrowable(() -> Simulation.members(3).reports(reports).run(script)))
        .hasMessageContaining("later")
        .hasMessageNotContaining("every order");
  }
}
