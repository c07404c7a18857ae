package io.weft.vxlan.driver;

import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.desired.KernelIds;
import io.weft.vxlan.driver.IptablesWatch.Backend;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Makes the operator's no-NAT rules in iptables apply to Weft's gateways.
 *
 * <p>An {@code ACCEPT} or {@code RETURN} in POSTROUTING stops Docker's masquerade, which comes
 * later in that chain, but not Weft's, which is in another table. So one rule sets a connection
 * mark before the operator's rules, and another clears it after them. A connection that still has
 * the mark left the chain early, and Weft does not masquerade it. A flush removes both rules, and
 * so restores the masquerade. A host without no-NAT rules gets neither.
 */
public final class NatExemptions implements AutoCloseable {
  private static final String CHAIN = "POSTROUTING";
  private static final String COMMENT = "weft-routed-nat";

  /** A rule's target chain or verdict, unless the target has options, as NAT and marks do. */
  private static final Pattern TARGET = Pattern.compile(" -([jg]) (\\S+)$");

  private static final Pattern SOURCE = Pattern.compile("^-A \\S+ -s ([0-9a-f.:]+/[0-9]+) ");

  /** An unconditional last rule, which stands for the chain's policy and exempts nothing. */
  private static final Pattern CATCH_ALL = Pattern.compile("-A POSTROUTING -j (ACCEPT|RETURN)");

  /** The number of chains to read, beyond which any chain counts as exempting. */
  private static final int MAX_CHAINS = 16;

  private final Set<String> watched = new HashSet<>(Set.of(CHAIN));
  private final IptablesWatch watch =
      new IptablesWatch(
          "nat", watched::contains, "this host's no-NAT rules may not apply to endpoints");

  /** Maintains the rules for these gateways' subnets, in the creating thread's namespace. */
  public ApplyReport apply(List<IpPrefix> subnets) {
    ApplyReport report =
        watch.apply(
            subnets,
            (backend, found) ->
                repair(
                    backend,
                    subnets.stream().filter(own -> own.isIpv6() == backend.ipv6()).toList(),
                    found));
    // The rules follow the operator's, so a change is no damage.
    return new ApplyReport(report.found(), report.failures());
  }

  private void repair(Backend backend, List<IpPrefix> subnets, List<String> found)
      throws IOException {
    List<String> listed = list(backend, CHAIN);
    List<String> own = listed.stream().filter(NatExemptions::isOwn).toList();
    List<String> present =
        listed.stream().takeWhile(CATCH_ALL.asMatchPredicate().negate()).toList();
    List<Integer> exempting = new ArrayList<>();
    Map<String, Boolean> visited = new HashMap<>();
    for (int number = 1; number < present.size() && !subnets.isEmpty(); number++) {
      if (exempts(backend, present.get(number), true, subnets, visited)) {
        exempting.add(number);
      }
    }
    List<IpPrefix> needed = exempting.isEmpty() ? List.of() : subnets;
    List<String> setting = needed.stream().map(subnet -> rule(subnet, true)).toList();
    List<String> clearing = needed.stream().map(subnet -> rule(subnet, false)).toList();
    if (own.size() == 2 * needed.size()
        && (needed.isEmpty()
            || (present.subList(0, exempting.getFirst()).containsAll(setting)
                && present.subList(exempting.getLast(), present.size()).containsAll(clearing)))) {
      return;
    }
    // In this order, no connection is marked while a clearing rule is missing.
    for (String rule : own.stream().sorted(NatExemptions::settingFirst).toList()) {
      backend.run("-D", words(rule));
    }
    int end = (int) present.stream().filter(rule -> !isOwn(rule)).count();
    for (String rule : clearing) {
      backend.run("-I", Backend.numbered(words(rule), end));
    }
    for (String rule : setting) {
      backend.run("-I", words(rule));
    }
    found.add(backend.name() + " had outdated rules " + COMMENT);
  }

  /** Whether a rule can end the whole chain without NAT, for a packet from these subnets. */
  private boolean exempts(
      Backend backend,
      String rule,
      boolean topLevel,
      List<IpPrefix> subnets,
      Map<String, Boolean> visited) {
    Matcher target = TARGET.matcher(rule);
    if (!target.find() || target.group(2).equals("MASQUERADE") || !mayMatch(rule, subnets)) {
      return false;
    }
    String name = target.group(2);
    if (name.equals("RETURN") || (topLevel && target.group(1).equals("g"))) {
      return topLevel;
    }
    if (name.equals("ACCEPT") || visited.size() >= MAX_CHAINS) {
      return true;
    }
    if (visited.putIfAbsent(name, false) == null) {
      if (watched.size() < MAX_CHAINS) {
        watched.add(name);
      }
      visited.put(
          name,
          list(backend, name).stream()
              .anyMatch(inner -> exempts(backend, inner, false, subnets, visited)));
    }
    return visited.getOrDefault(name, false);
  }

  /** A chain's listing; empty for a target that is no chain, or for native nftables rules. */
  private static List<String> list(Backend backend, String chain) {
    try {
      return backend.list(chain);
    } catch (IOException _) {
      return List.of();
    }
  }

  private static boolean mayMatch(String rule, List<IpPrefix> subnets) {
    Matcher source = SOURCE.matcher(rule);
    try {
      return !source.find() || subnets.stream().anyMatch(IpPrefix.parse(source.group(1))::overlaps);
    } catch (IllegalArgumentException _) {
      return true; // a mask that is no prefix
    }
  }

  /** A rule, as iptables lists it. */
  private static String rule(IpPrefix subnet, boolean set) {
    int bit = KernelIds.CONNMARK_NO_NAT;
    return "-A %s -s %s ! -o %s -m comment --comment %s -j CONNMARK --set-xmark 0x%x/0x%x"
        .formatted(CHAIN, subnet, DeviceNames.ALL_BRIDGES, COMMENT, set ? bit : 0, bit);
  }

  private static boolean isOwn(String rule) {
    return rule.contains(" --comment " + COMMENT + " ");
  }

  private static int settingFirst(String one, String other) {
    return Boolean.compare(one.contains(" 0x0/"), other.contains(" 0x0/"));
  }

  private static List<String> words(String rule) {
    return List.of(rule.substring("-A ".length()).split(" ", -1));
  }

  @Override
  public void close() {
    watch.close();
  }
}
