package io.weft.lab.acceptance;

import static io.weft.lab.acceptance.AcceptanceLab.until;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.DiagnosticsView;
import io.weft.node.cli.WeftMain;
import io.weft.node.testing.Netns;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.ObjectMapper;

/** The loss is injected inside this test's own endpoint, so the shared cluster is unaffected. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
final class ContainerLossTest {
  private static final String SENT = "weft_container_tcp_sent_segments_total";
  private static final String RETRANSMITTED = "weft_container_tcp_retransmitted_segments_total";

  @Test
  void packetLossShowsInTheMetricsAndInTop(AcceptanceLab lab) throws Exception {
    lab.createNetwork(1, "lossy", "10.173.0.0/16");
    Attached sender = lab.attach(1, "lossy", "loss-sender");
    Attached idle = lab.attach(1, "lossy", "loss-idle");
    Attached receiver = lab.attach(2, "lossy", "loss-receiver");
    lab.untilAllPing(List.of(sender, receiver));
    assertThat(value(metrics(lab), RETRANSMITTED, sender)).isZero();

    try (NetworkNamespace there = NetworkNamespace.open(receiver.netns());
        Bulk stream = new Bulk(sender, receiver)) {
      Netns.sh(
          there,
          "nft 'table inet loss { chain c { type filter hook input priority 0;"
              + " meta l4proto tcp numgen inc mod 10 == 0 drop; }; }'");
      until(
          "the sender's retransmissions pass the alert's threshold",
          () -> {
            String metrics = metrics(lab);
            double resent = value(metrics, RETRANSMITTED, sender);
            return resent > 100 && resent > 0.01 * value(metrics, SENT, sender);
          });
      until(
          "top shows the rate",
          () -> {
            JsonNode worst = new ObjectMapper().readTree(top(lab, "-ojson")).at("/containers/0");
            return worst.at("/totals/name").asString().equals("loss-sender")
                && worst.at("/rates/retransmittedPercent").asDouble() > 1;
          });
      assertThat(stream.fault()).isNull();
    }
    assertThat(new ObjectMapper().readTree(top(lab, "-ojson")).propertyNames())
        .containsExactly("status", "hosts", "containers");
    assertThat(top(lab, "--once"))
        .containsPattern("(?m)^loss-sender .* [1-9]\\d\\d+ +\\d+$")
        .containsPattern("(?m)^loss-idle +0 +0.0 +- +0.0 +0 +0$")
        .doesNotContain("loss-receiver");
    assertThat(value(metrics(lab), RETRANSMITTED, idle)).isZero();

    for (Attached endpoint : List.of(sender, idle, receiver)) {
      lab.client(endpoint.host()).detach(endpoint.view().id());
    }
    assertThat(metrics(lab)).doesNotContain("loss-sender", "loss-idle");
  }

  private static String metrics(AcceptanceLab lab) {
    return lab.client(1).get("/v1/diagnostics", DiagnosticsView.class).metrics();
  }

  private static double value(String metrics, String metric, Attached of) {
    String series =
        "%s{id=\"%.12s\",name=\"%s\"} ".formatted(metric, of.view().id(), of.view().name());
    Matcher line = Pattern.compile(Pattern.quote(series) + "(\\S+)").matcher(metrics);
    assertThat(line.find()).as("%s in %s", series, metrics).isTrue();
    return Double.parseDouble(line.group(1));
  }

  private static String top(AcceptanceLab lab, String option) {
    StringWriter text = new StringWriter();
    PrintWriter out = new PrintWriter(text);
    String socket = lab.lab().socket(1).toString();
    assertThat(WeftMain.run(out, out, "top", option, "-i", "300ms", "--socket", socket))
        .as("%s", text)
        .isZero();
    return text.toString();
  }
}
