package io.weft.hostnet.service;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPort;
import io.weft.linux.nftables.SetElement;
import io.weft.vxlan.desired.Frontend;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.PortRange;
import io.weft.vxlan.desired.ServiceNetwork;
import java.net.InetAddress;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class ServiceRulesetTest {

  private static final IpPort A = at("10.0.0.1", 8080);
  private static final IpPort B = at("10.0.0.2", 50_000);

  @Test
  void aVirtualAddressIsReachableOnlyFromItsOwnNetwork() {
    byte[] address = {10, 0, 9, 9};
    assertThat(in("addresses.v4", frontend(0, List.of(A), List.of())))
        .containsExactly(
            SetElement.of("addresses.v4", SetElement.device("wfb7"), address),
            SetElement.of("addresses.v4", SetElement.device("wfh7"), address));
  }

  @Test
  void slotsKeepTheirWeightsAndCatchUpSlotsFollow() {
    assertThat(in("slots.v4", frontend(0, List.of(A, B, A), List.of(B))))
        .map(SetElement::value)
        .containsExactly(value(A), value(B), value(A), value(B));
  }

  @Test
  void theLargestFrontendLeavesTheNextOnesSlotsAlone() {
    List<IpPort> full = Collections.nCopies(Frontend.MAX_SLOTS, A);
    String next = in("slots.v4", frontend(1, List.of(B), List.of())).getFirst().key();
    assertThat(in("slots.v4", frontend(0, full, full)))
        .map(SetElement::key)
        .hasSize(2 * Frontend.MAX_SLOTS)
        .doesNotContain(next);
  }

  @Test
  void aFrontendWithoutBackendsStillClaimsItsPorts() {
    assertThat(frontend(0, List.of(), List.of(), new HostPort(null, 81)))
        .map(SetElement::set)
        .containsOnly("virtual.v4", "addresses.v4", "frontends.v4", "published.v4");
  }

  @Test
  void aBoundPortIsNotPublishedOnOtherAddresses() {
    var elements =
        frontend(
            0,
            List.of(A),
            List.of(),
            new HostPort(IpAddress.parse("127.0.0.1"), 81),
            new HostPort(IpAddress.parse("0.0.0.0"), 82));
    byte[] tcp = {6};
    String entry = "pub-" + in("frontends.v4", elements).getFirst().chain();
    assertThat(in("bound.v4", elements))
        .containsExactly(
            SetElement.of("bound.v4", new byte[] {127, 0, 0, 1}, tcp, new byte[] {0, 81})
                .jumpingTo(entry));
    assertThat(in("published.v4", elements))
        .containsExactly(SetElement.of("published.v4", tcp, new byte[] {0, 82}).jumpingTo(entry));
  }

  @Test
  void aClientHairpinsInEachOfItsFamilies() {
    assertThat(ServiceRuleset.clients(network()))
        .map(SetElement::set)
        .containsOnly("hairpins.v4", "hairpins.v6", "same-port");
  }

  @ParameterizedTest
  @CsvSource({"refused.v4, 10.0.0.2", "accepted.v6, fd00::2"})
  void readsTheBackendOfAnObservation(String set, String ip) {
    IpPort backend = at(ip, 50_000);
    assertThat(
            ServiceRuleset.backendOf(
                SetElement.of(set, ServiceRuleset.port(50_000), backend.ip().getAddress())))
        .isEqualTo(backend);
  }

  private static List<SetElement> frontend(
      int id, List<IpPort> slots, List<IpPort> catchUp, HostPort... published) {
    var frontend =
        new Frontend(
            "web",
            PortRange.Protocol.TCP,
            at("10.0.9.9", 80),
            List.of(published),
            List.of(),
            false,
            List.of(),
            Frontend.Algorithm.LEAST_CONNECTIONS,
            slots,
            new Frontend.CatchUp(catchUp, 1, 1),
            false,
            Frontend.Split.NONE,
            Frontend.Limit.NONE);
    return ServiceRuleset.frontend(id, 7, frontend).elements();
  }

  private static ServiceNetwork network() {
    var clients = Map.of(A.ip(), "port", InetAddress.ofLiteral("fd00::1"), "port");
    return new ServiceNetwork(7, List.of(), false, clients, Map.of(), List.of(), Optional.empty());
  }

  private static List<SetElement> in(String set, List<SetElement> elements) {
    return elements.stream().filter(element -> element.set().equals(set)).toList();
  }

  private static String value(IpPort backend) {
    return SetElement.of("", backend.ip().getAddress(), ServiceRuleset.port(backend.port())).key();
  }

  private static IpPort at(String ip, int port) {
    return new IpPort(InetAddress.ofLiteral(ip), port);
  }
}
