package io.weft.vxlan.driver;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.xfrm.LinuxXfrm;
import io.weft.vxlan.xfrm.Xfrm;
import io.weft.vxlan.xfrm.XfrmProbe;
import java.net.Inet6Address;
import java.util.Optional;

/**
 * Probes the features that the {@code kernel} driver needs besides plain ESP. Probing leaves
 * nothing behind.
 */
final class KernelFeatures {
  private static final String PROBE = "weft-probe";

  private KernelFeatures() {}

  /** The first feature that the calling thread's network namespace lacks. */
  static Optional<String> missing(DataPlaneConfig config) {
    try (Xfrm xfrm = LinuxXfrm.open()) {
      if (!XfrmProbe.encapsulates(xfrm, config.local(), config.vxlanPort())) {
        return Optional.of("ESP in UDP for the underlay's IP version");
      }
    }
    try (Kernel kernel = LinuxKernel.open()) {
      boolean ipv6 = config.local() instanceof Inet6Address;
      if (kernel.rules().stream().noneMatch(rule -> rule.to().isIpv6() == ipv6)) {
        return Optional.of("policy routing");
      }
    }
    try (LinuxNftables nft = LinuxNftables.open()) {
      if (!nft.accepts(guardAndPaths())) {
        return Optional.of("nf_tables with nft_xfrm and nft_objref");
      }
      return nft.accepts(hold())
          ? Optional.empty()
          : Optional.of("the nf_tables bridge family with nft_queue and nft_limit");
    } catch (LibcException _) {
      return Optional.of("nf_tables");
    }
  }

  private static TableChange guardAndPaths() {
    TableChange change = new TableChange(PROBE);
    change.counter(PROBE);
    change.routingChain(PROBE, 0);
    change.rule(PROBE).toBeSealedBy(Xfrm.REQUEST_ID).count(PROBE).accept();
    return change;
  }

  private static TableChange hold() {
    TableChange change = new TableChange(Table.bridge(PROBE));
    change.chain(PROBE);
    change.rule(PROBE).limit(1, 1).queue(0);
    return change;
  }
}
