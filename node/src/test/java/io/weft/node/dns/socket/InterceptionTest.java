package io.weft.node.dns.socket;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.node.testing.Netns;
import io.weft.overlay.dns.EgressRules;
import io.weft.overlay.registry.Policy;
import java.net.InetAddress;
import java.util.List;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

@Tag("netns")
final class InterceptionTest {
  @Test
  void anExemptionCountsOnlyOnceTheKernelHasIt() {
    var rules =
        new EgressRules(List.of(Policy.Rule.ofDomains(List.of("ns.test"), List.of(), List.of())));
    var server = List.of(InetAddress.ofLiteral("198.51.100.53"));
    try (NetworkNamespace namespace = namespace();
        Interception interception = new Interception(namespace, 5300, 5300, false)) {
      try (var _ =
          namespace.call(() ->
              LinuxNftables.writeOwned(
                  Table.inet("weft-dns-outside-5300"),
                  table -> table.chain("taken", TableChange.INPUT, 0)))) {
        var plan = new Interception.Plan(rules, List.of("eth"), List.of(), List.of());
        assertThatThrownBy(() -> interception.apply(plan)).isInstanceOf(LibcException.class);
        for (int attempt = 0; attempt < 2; attempt++) {
          assertThatThrownBy(interception.exempt("ns.test", server)::join)
              .hasCauseInstanceOf(LibcException.class);
        }
      }
      interception.exempt("ns.test", server).join();
      assertThat(interception.exempt("ns.test", server)).isCompleted();
    }
  }

  private static NetworkNamespace namespace() {
    try {
      return NetworkNamespace.createPrivate();
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }
}
