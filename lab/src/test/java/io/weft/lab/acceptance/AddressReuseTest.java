package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.testing.Requests;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Addresses change owner on real agents, while a client's neighbour cache never expires. */
@Tag("netns")
@Tag("ci")
@SharedLab.Use
class AddressReuseTest {
  @Test
  void theLastFreeAddressIsReachableOnEachHostInTurn(AcceptanceLab lab) throws Exception {
    lab.client(1)
        .createNetwork(
            NetworkCreation.overlay("tight", "10.160.0.0/28", null).withBlocks(30, null));
    Attached client = client(lab, "tight");
    Attached last = client;
    for (int i = 1; i < 14; i++) {
      last = lab.attach(1, "tight", "tight" + i);
    }
    lab.untilAllPing(List.of(client, last));
    assertThatThrownBy(() -> lab.attach(2, "tight", "extra"))
        .hasMessageContaining("no free address");

    for (int host : List.of(2, 3, 1)) {
      lab.client(last.host()).detach(last.view().id());
      Attached next = lab.attach(host, "tight", "moved");
      assertThat(next.address()).isEqualTo(last.address());
      AcceptanceLab.until("it is reached on host " + host, () -> lab.pings(client, next));
      last = next;
    }
  }

  @Test
  void trafficFollowsAnAddressToAnotherMac(AcceptanceLab lab) throws Exception {
    lab.client(1).createNetwork(NetworkCreation.overlay("remac", "10.161.0.0/16", "fd00:161::/64"));
    Attached client = client(lab, "remac");
    lab.attach(2, "remac", "remac-other");
    String ip = "fd00:161::9:0:0:1";
    List<String> macs = new ArrayList<>();
    for (int round = 0; round < 2; round++) {
      String netns = lab.lab().newEndpointNamespace().toString();
      EndpointView server =
          lab.client(2).attach(Requests.attach("remac", netns, ip, "remac", new TreeMap<>()));
      macs.add(server.mac());
      try (NetworkNamespace inside = NetworkNamespace.open(client.netns())) {
        AcceptanceLab.until(
            "it is reached", () -> inside.call(() -> InetAddress.ofLiteral(ip).isReachable(200)));
      }
      lab.client(2).detach(server.id());
    }
    assertThat(macs).doesNotHaveDuplicates();
  }

  private static Attached client(AcceptanceLab lab, String network) throws Exception {
    Attached client = lab.attach(1, network, network + "-client");
    try (NetworkNamespace inside = NetworkNamespace.open(client.netns())) {
      for (String family : List.of("ipv4", "ipv6")) {
        inside.call(() ->
            Files.writeString(
                Path.of("/proc/sys/net", family, "neigh/weft0/base_reachable_time_ms"), "3600000"));
      }
    }
    return client;
  }
}
