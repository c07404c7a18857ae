package io.weft.lab;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class LabTopologyTest {
  @Test
  void labelsAndSettingsApplyToTheNamedHostsOrToAll() {
    LabTopology topology =
        LabTopology.parse(
            2, List.of(), List.of("1:region=eu", "rack=a"), List.of("2:advertise=fd99::2"));
    assertThat(topology.settings().get(1)).isEqualTo(Map.of("labels", "rack=a,region=eu"));
    assertThat(topology.settings().get(2))
        .isEqualTo(Map.of("labels", "rack=a", "advertise", "fd99::2"));
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "1,2,3 | esp.port=1 | leave one outside",
        "2 2 | esp.port=1 | behind two NATs",
        "4 | esp.port=1 | no host 4",
        "2:cone | esp.port=1 | unknown NAT option",
        "2:timeout=0s | esp.port=1 | 1s to 1h",
        "2 | esp.port | KEY=VALUE",
        "2 | esp.prot=1 | not a known key",
        "2 | 1:name=x | the lab sets"
      })
  void badInputIsRefused(String nats, String setting, String message) {
    assertThatThrownBy(
            () -> LabTopology.parse(3, List.of(nats.split(" ", -1)), List.of(), List.of(setting)))
        .hasMessageContaining(message);
  }
}
