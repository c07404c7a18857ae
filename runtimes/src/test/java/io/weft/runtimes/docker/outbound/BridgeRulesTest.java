package io.weft.runtimes.docker.outbound;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class BridgeRulesTest {
  private static boolean isBypassed(String iptables, String nft) {
    return BridgeRules.parse(
            List.of(("*filter;" + iptables).split(";", -1)),
            nft.lines().toList(),
            List.of(IpPrefix.parse("172.18.0.0/16")))
        .bypassedBy(7, List.of(IpPrefix.parse("10.32.0.0/16")))
        .isPresent();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-A DOCKER-USER -o docker_gwbridge -j DROP",
        "-A DOCKER-USER -o docker+ -j DROP",
        "-A DOCKER-USER -d 10.0.0.0/8 -i docker_gwbridge -j DROP",
        "-A DOCKER-USER -s 10.0.0.0/8 -j RETURN;-A DOCKER-USER -o docker_gwbridge -j DROP",
        "-A DOCKER-USER -i docker_gwbridge -j DROP;*filter;-A DOCKER-USER -i wfb+ -j DROP",
        "-A DOCKER-USER -d 172.16.0.0/12 -j DROP",
        "-A ufw-user-input -s 172.18.0.0/16 -j ACCEPT",
        "-A DOCKER-USER -i docker_gwbridge -j DROP;-A DOCKER-USER -i wfb77 -j DROP",
        "-A FORWARD -i docker_gwbridge -j REJECT;-A FORWARD -i wfb+ -m comment --comment weft-routed-out -j ACCEPT"
      })
  void aRuleForTheBridgeAloneIsBypassed(String rules) {
    assertThat(isBypassed(rules, "")).isTrue();
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "-A DOCKER-USER ! -s 192.0.2.0/24 -i eth0 -j DROP",
        "-A DOCKER-USER -o docker0 -j DROP",
        "-A DOCKER-USER -d 172.16.0.0/12 -j DROP;-A DOCKER-USER -d 10.0.0.0/8 -j DROP",
        "-A DOCKER-USER -i docker_gwbridge -j DROP;-A DOCKER-USER -i wfb7 -j DROP",
        "-A FORWARD -i docker_gwbridge -o docker_gwbridge -j DROP;-A FORWARD -o docker_gwbridge -j DOCKER",
        "-A DOCKER-ISOLATION-STAGE-2 -o docker_gwbridge -j DROP",
        "*nat;-A POSTROUTING -s 172.18.0.0/16 -j MASQUERADE"
      })
  void dockersOwnRulesAndThoseThatCoverWeftAreNot(String rules) {
    assertThat(isBypassed(rules, "")).isFalse();
  }

  @Test
  void onlyTheOperatorsNftablesTablesCount() {
    String rules = " {\n chain forward {\n oifname \"docker_gwbridge\" drop\n }\n}";
    assertThat(isBypassed("", "table inet mine" + rules)).isTrue();
    assertThat(
            isBypassed(
                "",
                "table inet mine {\n chain in {\n ip saddr { 10.0.0.0/8, 172.16.0.0/12 } accept\n}"))
        .isFalse();
    assertThat(isBypassed("", "table ip docker-bridges" + rules)).isFalse();
    assertThat(isBypassed("", "table inet weft-policy" + rules)).isFalse();
  }
}
