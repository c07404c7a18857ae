package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Evaluates shipped alerts that take too long to fire in {@link MonitoringTest}. */
@Tag("ci")
final class AlertRulesTest {
  private static final String RETRANSMITS =
      """
      rule_files: ["%s"]
      tests:
        - interval: 1m
          input_series:
            - {series: 'SENT{instance="h1",name="lossy"}', values: 0+10000x20}
            - {series: 'RESENT{instance="h1",name="lossy"}', values: 0+110x20}
            - {series: 'SENT{instance="h1",name="cut-off"}', values: 5000+0x20}
            - {series: 'RESENT{instance="h1",name="cut-off"}', values: 0+1000x20}
            - {series: 'SENT{instance="h1",name="busy"}', values: 0+10000x20}
            - {series: 'RESENT{instance="h1",name="busy"}', values: 0+90x20}
            - {series: 'SENT{instance="h1",name="nearly-idle"}', values: 0+300x20}
            - {series: 'RESENT{instance="h1",name="nearly-idle"}', values: 0+100x20}
            - {series: 'SENT{instance="h1",name="idle"}', values: 0+0x20}
            - {series: 'RESENT{instance="h1",name="idle"}', values: 0+0x20}
          promql_expr_test:
            - expr: count by (name) (ALERTS{alertname="WeftContainerRetransmits",alertstate="firing"})
              eval_time: 20m
              exp_samples:
                - {labels: '{name="lossy"}', value: 1}
                - {labels: '{name="cut-off"}', value: 1}
      """;

  @Test
  void retransmissionsOverOnePercentFireUnlessTheContainerIsNearlyIdle(@TempDir Path directory)
      throws Exception {
    Path test = directory.resolve("test.yml");
    Files.writeString(
        test,
        RETRANSMITS
            .replace("RESENT", "weft_container_tcp_retransmitted_segments_total")
            .replace("SENT", "weft_container_tcp_sent_segments_total")
            .formatted(Prometheus.SHIPPED.resolve("alerts.yml")));

    Process promtool =
        Programs.command(Prometheus.TOOLS.program("promtool"), "test", "rules", test.toString())
            .redirectErrorStream(true)
            .start();

    String output = new String(promtool.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(promtool.waitFor()).as(output).isZero();
  }
}
