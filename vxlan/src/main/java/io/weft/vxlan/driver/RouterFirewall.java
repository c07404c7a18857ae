package io.weft.vxlan.driver;

import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.driver.IptablesWatch.Backend;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.io.InterruptedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;

/**
 * Keeps the Docker router's rules in the chain DOCKER-USER, the only place that Docker never
 * reorders.
 *
 * <p>With br_netfilter, iptables sees a container's outside traffic twice: on the Weft bridge, and
 * on docker_gwbridge. The operator's rules are written for the second pass, so two rules ahead of
 * them accept the first.
 */
public final class RouterFirewall implements AutoCloseable {
  private static final String CHAIN = "DOCKER-USER";
  private static final String COMMENT = "weft-router";
  private static final String BRIDGED =
      "-m physdev --physdev-%s " + DeviceNames.ROUTER + "+ --physdev-is-bridged";
  private static final List<String> FIRST =
      List.of(rule(BRIDGED.formatted("in")), rule(BRIDGED.formatted("out")));

  /**
   * Without docker-proxy, a call to a neighbour's published port stays within the bridge, where
   * Docker drops it. This rule follows the operator's.
   */
  private static final String HAIRPIN =
      rule(
          "-i %1$s -o %1$s -m physdev --physdev-in %2$s -m conntrack --ctstate DNAT"
              .formatted(DeviceNames.DOCKER_BRIDGE, DeviceNames.ROUTER_UPLINK));

  private final IptablesWatch watch =
      new IptablesWatch(
          "filter", CHAIN::equals, "rules in " + CHAIN + " may drop containers' traffic");

  /** Installs or removes the rules, in the creating thread's network namespace. */
  public ApplyReport apply(boolean wanted) {
    // The physdev match would load br_netfilter, which changes all of the host's bridges.
    boolean needed = wanted && Files.exists(Path.of("/proc/sys/net/bridge"));
    return watch.apply(
        needed ? List.of(CHAIN) : List.of(), (backend, found) -> repair(backend, needed, found));
  }

  private static void repair(Backend backend, boolean needed, List<String> found)
      throws IOException {
    List<String> present;
    try {
      present =
          backend.list(CHAIN).stream().skip(1).map(rule -> rule.replaceAll(" +", " ")).toList();
    } catch (InterruptedIOException e) {
      throw e;
    } catch (IOException _) {
      return; // the engine has iptables off, or uses the other backend
    }
    List<String> wanted = new ArrayList<>(present);
    wanted.removeIf(RouterFirewall::isOwn);
    if (needed) {
      int end = wanted.indexOf("-A " + CHAIN + " -j RETURN");
      wanted.add(end < 0 ? wanted.size() : end, HAIRPIN);
      wanted.addAll(0, FIRST);
    }
    if (wanted.equals(present)) {
      return;
    }
    for (String rule : present.stream().filter(RouterFirewall::isOwn).toList()) {
      backend.run("-D", words(rule));
    }
    for (int i = 0; i < wanted.size(); i++) {
      if (isOwn(wanted.get(i))) {
        backend.run("-I", Backend.numbered(words(wanted.get(i)), i + 1));
      }
    }
    found.add(backend.name() + " had outdated rules " + COMMENT);
  }

  /** A rule, as iptables lists it. */
  private static String rule(String match) {
    return "-A %s %s -m comment --comment %s -j ACCEPT".formatted(CHAIN, match, COMMENT);
  }

  private static boolean isOwn(String rule) {
    return rule.contains(" --comment " + COMMENT + " ");
  }

  private static List<String> words(String rule) {
    return List.of(rule.substring("-A ".length()).split(" ", -1));
  }

  @Override
  public void close() {
    watch.close();
  }
}
