package io.weft.hostnet.policy;

import io.weft.linux.nftables.LinuxNftables;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.driver.BridgeFirewall;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.function.BooleanSupplier;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** The br_netfilter module, as the calling thread's network namespace sees it. */
public final class BrNetfilterModule {
  private static final Logger LOG = LoggerFactory.getLogger(BrNetfilterModule.class);
  private static final Path SYSCTLS = Path.of("/proc/sys/net/bridge");
  private static final String TABLE = "weft-probe";

  private BrNetfilterModule() {}

  public static boolean isLoaded() {
    return Files.exists(SYSCTLS);
  }

  /** Whether br_netfilter handles the IP traffic of every bridge. */
  static boolean isGlobal() {
    return isGlobal(false);
  }

  public static boolean isGlobal(boolean ipv6) {
    try {
      return Files.readString(sysctl(ipv6 ? "ip6tables" : "iptables")).strip().equals("1");
    } catch (IOException _) {
      return false;
    }
  }

  /**
   * Loads br_netfilter if possible. The kernel does that for the first physdev match, so the agent
   * needs neither CAP_SYS_MODULE nor the host's module files.
   */
  public static void load() {
    if (isLoaded()) {
      return;
    }
    try (LinuxNftables nft = LinuxNftables.open()) {
      if (nft.accepts(Table.ipv4(TABLE), false, rule -> rule.bridged().accept()) && isLoaded()) {
        // Its defaults would put the host's other bridges behind the firewall.
        for (String family : List.of("iptables", "ip6tables", "arptables")) {
          Files.writeString(sysctl(family), "0", StandardOpenOption.WRITE);
        }
        LOG.info("event=module-loaded module=br_netfilter");
      }
    } catch (IOException e) {
      LOG.warn("event=br-netfilter-on-all-bridges cause=\"{}\"", e.getMessage());
    }
  }

  /**
   * Returns a check for whether br_netfilter is loaded. It tries to load the module only once,
   * because each attempt makes the kernel run modprobe.
   */
  public static BooleanSupplier onDemand() {
    AtomicBoolean attempted = new AtomicBoolean();
    return () -> {
      if (!isLoaded() && !attempted.getAndSet(true)) {
        load();
        BridgeFirewall.acceptBridged();
      }
      return isLoaded();
    };
  }

  private static Path sysctl(String family) {
    return SYSCTLS.resolve("bridge-nf-call-" + family);
  }
}
