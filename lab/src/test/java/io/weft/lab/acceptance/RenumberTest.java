package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.lab.LabView;
import io.weft.lab.acceptance.AcceptanceLab.Attached;
import java.nio.file.Files;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Hosts get other addresses on the underlay, one after the other, until none has its first one. */
@Tag("netns")
@Tag("slow")
final class RenumberTest {
  private static final int HOSTS = 3;
  private static final String NAT = "198.51.100.3";
  private static final String NEXT_NAT = "198.51.100.4";

  @Test
  void aHostThatGetsAnotherAddressGoesOnThere() throws Exception {
    try (AcceptanceLab lab = AcceptanceLab.up(HOSTS)) {
      lab.createNetwork(1, "blue", "10.32.0.0/16");
      List<Attached> endpoints = new ArrayList<>();
      for (int host = 1; host <= HOSTS; host++) {
        endpoints.add(lab.attach(host, "blue", "endpoint" + host));
      }
      lab.untilAllPing(endpoints);
      List<Integer> agents = lab.lab().status().hosts().stream().map(LabView.Host::pid).toList();
      List<Long> millis = new ArrayList<>();
      for (int host = HOSTS; host >= 1; host--) { // the first one led the registry at the beginning
        long began = System.nanoTime();
        String address = lab.lab().renumber(host).hosts().get(host - 1).address();
        for (int observer = 1; observer <= HOSTS; observer++) {
          untilAlive(lab, observer, host, address);
        }
        lab.untilAllPing(endpoints);
        millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
      }
      assertThat(lab.lab().status().hosts().stream().map(LabView.Host::pid).toList())
          .as("nobody had to start an agent")
          .isEqualTo(agents);
      AcceptanceLab.until(
          "the registry takes another network",
          () -> !lab.createNetwork(2, "green", "10.33.0.0/16").name().isEmpty());
      System.out.printf("all endpoints reached each other %s ms after a new address%n", millis);

      moveBehindNat(lab, HOSTS);
      for (int observer = 1; observer <= HOSTS; observer++) {
        untilAlive(lab, observer, HOSTS, NAT);
      }
      lab.untilAllPing(endpoints);
      AcceptanceLab.until(
          "probes pass the NAT",
          () ->
              lab.client(HOSTS).tunnels().tunnels().stream()
                      .filter(t -> t.state().equals("up"))
                      .count()
                  == HOSTS - 1);

      if (lab.client(1).tunnels().tunnels().getFirst().driver().equals("user")) {
        nat(lab, HOSTS, NEXT_NAT, 2); // and nobody is told
        AcceptanceLab.until(
            "host 1 answers to where the frames come from",
            () ->
                lab.client(1).tunnels().tunnels().stream()
                    .anyMatch(t -> String.valueOf(t.roamedTo()).startsWith(NEXT_NAT + ":")));
        lab.untilAllPing(endpoints);
      }
    }
  }

  private static void moveBehindNat(AcceptanceLab lab, int host) throws Exception {
    String own = lab.lab().status().hosts().get(host - 1).address();
    lab.lab().kill(host);
    nat(lab, host, NAT, 1);
    Files.writeString(
        lab.config(host), "advertise: " + NAT + "\nbind: " + own + "\n", StandardOpenOption.APPEND);
    lab.lab().start(host);
  }

  /**
   * The router hides the host's address, forwards its ports, and gives what leaves any port.
   *
   * @param zone of conntrack: in another one all mappings are forgotten
   */
  private static void nat(AcceptanceLab lab, int host, String outside, int zone) throws Exception {
    String rules =
        """
        add table ip nat
        delete table ip nat
        table ip nat {
          chain hide { type filter hook prerouting priority -300; ip daddr %1$s drop; ct zone set %3$d; }
          chain in {
            type nat hook prerouting priority -100
            ip daddr %2$s udp dport { 7940, 7942 } dnat to %1$s
            ip daddr %2$s tcp dport 7940 dnat to %1$s
          }
          chain out { type nat hook postrouting priority 100; ip saddr %1$s snat to %2$s fully-random; }
        }
        """
            .formatted(lab.lab().status().hosts().get(host - 1).address(), outside, zone);
    lab.nftOnWire(rules);
  }

  private static void untilAlive(AcceptanceLab lab, int observer, int host, String address)
      throws Exception {
    AcceptanceLab.until(
        "host " + observer + " sees host " + host + " alive at " + address,
        () ->
            lab.client(observer).members().members().stream()
                .filter(member -> member.name().equals("host" + host))
                .anyMatch(member ->
                    member.state().equals("alive") && member.address().startsWith(address + ":")));
  }
}
