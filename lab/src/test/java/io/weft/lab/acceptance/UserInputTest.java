package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.WeftProcess.Outcome;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.FireRequest;
import io.weft.node.cli.WeftMain;
import java.io.BufferedReader;
import java.io.IOException;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.net.UnixDomainSocketAddress;
import java.nio.channels.Channels;
import java.nio.channels.SocketChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** What a user types reaches a real agent with its meaning intact. */
@Tag("ci")
final class UserInputTest {
  private static final String SEED = "10.99.0.1";
  private static AcceptanceLab lab;

  @BeforeAll
  static void start() throws Exception {
    lab = AcceptanceLab.up(1);
  }

  @AfterAll
  static void stop() throws Exception {
    if (lab != null) {
      lab.close();
    }
  }

  /** Runs the CLI in this JVM, which saves a process per command. */
  private static Outcome cli(String command) {
    StringWriter out = new StringWriter();
    StringWriter err = new StringWriter();
    int code = WeftMain.run(new PrintWriter(out), new PrintWriter(err), command.split(" ", -1));
    return new Outcome(code, out.toString(), err.toString());
  }

  private static Outcome weft(String command) {
    return cli(command + " --socket " + lab.lab().socket(1));
  }

  private static Outcome succeeds(Outcome outcome) {
    assertThat(outcome.code()).as(outcome.err()).isZero();
    return outcome;
  }

  private static void assertFails(Outcome outcome, int code, String reason) {
    assertThat(outcome.err()).hasLineCount(1).contains(reason);
    assertThat(outcome.code()).isEqualTo(code);
  }

  private static Path file(String text) throws IOException {
    return Files.writeString(Files.createTempFile(lab.folder(), "input", ""), text);
  }

  @Test
  void anAtSignIsLiteral() throws Exception {
    String payload = "@" + file("private");
    succeeds(weft("event literal " + payload));
    // The command returns when the event is accepted, and delivery follows.
    DockerChecks.eventually(() ->
        assertThat(
                lab.client(1).events(0).events().stream()
                    .map(EventView::user)
                    .filter(Objects::nonNull))
            .extracting("payload")
            .contains(payload));
  }

  @Test
  void labelValuesStayText() {
    assertThat(weft("labels --set city=Malmö --set v=2.50 -o yaml").out())
        .contains("city: Malmö", "v: \"2.50\"");
  }

  @Test
  void badInputIsOnePrintableLine() throws Exception {
    assertFails(cli("config check /dev/zero"), 2, "the limit is 3 MiB");
    assertFails(weft("token create --ttl \033[2J"), 2, "'\\u001b[2J'");
    assertFails(weft("network create x --from-flannel " + file("{}")), 2, "Network is missing");
  }

  @Test
  void aFlannelFileBecomesANetwork() throws Exception {
    Path full =
        file(
            """
            {\t"Network": "10.60.0.0/16", "subnetLen": 26, "SubnetMin": "10.60.4.0",
            \t"EnableIPv6": true, "IPv6Network": "fd60::/56",
            \t"Backend": {"Type": "vxlan", "VNI": 77, "Port": 4789}}
            """);
    Outcome created = succeeds(weft("network create full -o json --from-flannel " + full));
    assertThat(created.out())
        .contains("10.60.0.0/16", "fd60::/56", "\"vni\":77,", "\"hostBlock\":26");
    assertThat(created.err()).contains("vxlan.port: 4789", "not imported: SubnetMin");
    String small = " -o json --from-flannel " + file("{\"Network\": \"10.61.0.0/23\"}");
    assertThat(weft("network create small" + small).out()).contains("\"hostBlock\":25");
    assertThat(weft("network create flags --subnet 10.62.0.0/16 --host-block /27" + small).out())
        .contains("10.62.0.0/16", "\"hostBlock\":27");
    assertFails(
        cli("config check " + file("{\"Network\": \"10.61.0.0/23\"}")), 2, "--from-flannel");
  }

  @Test
  void aRevokedTokenAdmitsNobody() throws Exception {
    String token = succeeds(weft("token create --ttl 1h30m")).out().strip();
    String[] parts = token.split("\\.", -1);
    assertThat(weft("token ls").out()).containsPattern(parts[0] + " +valid +0/1");
    succeeds(weft("token revoke " + token));
    assertThat(weft("token ls -o json").out()).contains("revoked").doesNotContain(parts[1]);
    assertFails(weft("token revoke aaaaaaaaaa"), 1, "aaaaaaaaaa");
    assertFails(weft("token revoke " + parts[1]), 2, "invalid token ID");
    try (BareHost host = new BareHost(lab, 7)) {
      host.configure("refused", "lab-" + lab.name(), "10.99.0.7", "");
      assertFails(
          host.weftBehind(List.of("env", "WEFT_TOKEN=" + token), "join", SEED), 5, "revoked");
    }
  }

  @Test
  void theAgentUsesTheFlagsOfJoin() throws Exception {
    Path token = file(succeeds(weft("token create")).out());
    try (BareHost host = new BareHost(lab, 8)) {
      Files.writeString(
          host.config(),
          "{dataDir: %s, socket: %s, log.level: info}".formatted(host.data(), host.socket()));
      Outcome joined =
          succeeds(
              host.weft(
                  "join",
                  SEED,
                  "--token-file=" + token,
                  "--set=advertise=10.99.0.8",
                  "--set=labels=rack=r8",
                  "--set=log.level=warn"));
      assertThat(joined.err()).hasLineCount(1).contains("overrides the saved log.level");
      assertThat(cli("config show -c " + host.config()).out())
          .containsPattern("advertise +10.99.0.8 .*saved-flags.yaml");
      assertThat(weft("token ls").out()).containsPattern("used +1/1");
      host.startAgent();
      AcceptanceLab.until("the label is gossiped", () -> weft("members").out().contains("rack=r8"));
    }
  }

  @Test
  void anEventIdFromBeforeARestartResetsTheStream() throws Exception {
    lab.client(1).fire(new FireRequest("first", null, null));
    lab.client(1).fire(new FireRequest("second", null, null));
    String id = stream("").getLast().substring("id: ".length());
    assertThat(stream(id))
        .doesNotContain("event: stream-reset")
        .last()
        .asString()
        .startsWith("id: 2@");
    lab.lab().kill(1);
    lab.lab().start(1);
    lab.untilVoters(1);
    lab.client(1).fire(new FireRequest("third", null, null));
    assertThat(stream(id)).contains("event: stream-reset").last().asString().startsWith("id: 1@");
  }

  /** The lines of the event stream, up to the first ID. */
  private static List<String> stream(String lastEventId) throws IOException {
    try (SocketChannel channel =
        SocketChannel.open(UnixDomainSocketAddress.of(lab.lab().socket(1)))) {
      channel.write(
          StandardCharsets.UTF_8.encode(
              "GET /v1/events?follow=true HTTP/1.1\r\nHost: x\r\nLast-Event-ID: "
                  + lastEventId
                  + "\r\n\r\n"));
      BufferedReader in = new BufferedReader(Channels.newReader(channel, StandardCharsets.UTF_8));
      List<String> lines = new ArrayList<>();
      do {
        lines.add(Objects.requireNonNull(in.readLine()));
      } while (!lines.getLast().startsWith("id: "));
      return lines;
    }
  }
}
