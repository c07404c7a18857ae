package io.weft.simulator.fleet.model;

import static org.assertj.core.api.Assertions.assertThat;

import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Test;

class AddressTextTest {
  @Test
  void addressesAreCanonicalAndPrefixesAndMacsAreKept() {
    var addresses = List.of(InetAddress.ofLiteral("10.0.0.1"), InetAddress.ofLiteral("fd00::1"));
    assertThat(
            AddressText.canonical(addresses + " 10.0.0.0/8 02:00:0a:00:00:01 to /10.0.0.2: lost"))
        .isEqualTo("[10.0.0.1, fd00::1] 10.0.0.0/8 02:00:0a:00:00:01 to 10.0.0.2: lost");
  }
}
