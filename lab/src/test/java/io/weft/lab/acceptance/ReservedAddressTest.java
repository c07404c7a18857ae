package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.lab.acceptance.AcceptanceLab.Attached;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.EndpointView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.node.api.view.ServiceRequest;
import io.weft.node.testing.Requests;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A service moves from host to host and keeps its address (design/registry.md). */
@Tag("netns")
@SharedLab.Use
final class ReservedAddressTest {
  private static final String WEB = "10.32.255.10";

  @Test
  void reservedAddressReachesItsSingleHolder_INV_IPAM_1(AcceptanceLab lab) throws Exception {
    lab.client(1)
        .createNetwork(
            NetworkCreation.overlay("blue", "10.32.0.0/16", null)
                .withBlocks(null, "10.32.255.0/24"));
    Attached neighbour = lab.attach(1, "blue", "neighbour");
    assertThat(neighbour.view().ip()).startsWith("10.32.0.");
    List<Long> millis = new ArrayList<>();
    String mac = null;
    for (int host : List.of(2, 3, 1, 2)) {
      long began = System.nanoTime();
      Attached web = attach(lab, host);
      AcceptanceLab.until(
          "its neighbour reaches it on host " + host, () -> lab.pings(neighbour, web));
      millis.add(TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began));
      assertThat(web.view().ip()).isEqualTo(WEB);
      assertThat(mac == null || mac.equals(web.view().mac())).isTrue();
      mac = web.view().mac();
      assertThatThrownBy(() -> attach(lab, host % 3 + 1))
          .isInstanceOf(ApiException.class)
          .hasMessageContaining(WEB + " is held by host host" + host);
      lab.client(host).detach(web.view().id());
      AcceptanceLab.until(
          "it is given back",
          () -> lab.client(1).leases().leases().stream().noneMatch(l -> l.block().startsWith(WEB)));
    }
    System.out.printf("reached %s ms after it was asked for on another host%n", millis);

    String ip = lab.client(1).createService(new ServiceRequest("db", "blue", null, null)).ip();
    String netns = lab.lab().newEndpointNamespace().toString();
    var attached = lab.weft(3, "attach", "blue", "--netns", netns, "--service", "db");
    assertThat(attached.out()).as(attached.err()).contains(ip);
    assertThat(lab.weft(2, "service", "ls").out()).containsSubsequence("db", ip, "host3");
  }

  private static Attached attach(AcceptanceLab lab, int host) throws Exception {
    Path netns = lab.lab().newEndpointNamespace();
    EndpointView view =
        lab.client(host)
            .attach(Requests.attach("blue", netns.toString(), WEB, "web", new TreeMap<>()));
    return new Attached(host, view, netns);
  }
}
