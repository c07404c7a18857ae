package io.weft.vxlan.driver;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSubscription;
import io.weft.linux.netlink.NetlinkWatch;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Table;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * Makes the host's firewall accept frames within Weft's networks. Where br_netfilter is loaded, as
 * under Docker and Kubernetes, bridged frames also pass through iptables, and Docker drops all
 * forwarded traffic but its own.
 *
 * <p>There is one rule per family. It matches frames between two ports of a bridge, and never
 * routed traffic. It exists only where iptables has rules, and outlives the agent, as the networks
 * do. It is set in each backend that is in use. Outside changes are detected by kernel
 * notifications or a {@link LegacyFilter}, or else within half a minute.
 *
 * <p>{@link #forGateway} maintains the rules for endpoints' default routes in the same way.
 */
public final class BridgeFirewall implements AutoCloseable {
  private static final String MARK = "weft-bridged";
  private static final List<String> RULE =
      List.of(
          "FORWARD",
          "-i",
          DeviceNames.ALL_BRIDGES,
          "-o",
          DeviceNames.ALL_BRIDGES,
          "-m",
          "physdev",
          "--physdev-is-bridged",
          "-m",
          "comment",
          "--comment",
          MARK,
          "-j",
          "ACCEPT");

  /** The iptables listing of an unmodified FORWARD chain. */
  private static final List<String> NO_RULES = List.of("-P FORWARD ACCEPT");

  /** How Oracle Cloud's images and iptables-services end the chain, in place of a drop policy. */
  private static final List<String> STOCK_REJECTS =
      List.of(
          "-A FORWARD -j REJECT --reject-with icmp-host-prohibited",
          "-A FORWARD -j REJECT --reject-with icmp6-adm-prohibited");

  /** Seconds to wait for the xtables lock. */
  private static final String LOCK_WAIT_SECONDS = "5";

  private static final long LOOK_AGAIN_NANOS = TimeUnit.SECONDS.toNanos(30);
  private static final int NFGENMSG_BYTES = 4;
  private static final int NFTA_TABLE = 1;
  private static final Path SWITCHES = Path.of("/proc/sys/net/bridge");

  private enum Family {
    IPV4("iptables", LegacyFilter.IPV4),
    IPV6("ip6tables", LegacyFilter.IPV6);

    private final String program;
    private final LegacyFilter legacy;

    Family(String program, LegacyFilter legacy) {
      this.program = program;
      this.legacy = legacy;
    }

    /**
     * The iptables backends that have a filter table. Either backend can drop a packet, and an
     * image's default need not be the host's.
     */
    List<FirewallProgram> backends() {
      return Stream.concat(
              FirewallProgram.find(program + "-nft")
                  .or(() -> FirewallProgram.find(program))
                  .filter(_ -> hasNftFilter())
                  .stream(),
              FirewallProgram.find(program + "-legacy")
                  .or(() -> FirewallProgram.find(program))
                  .filter(_ -> legacy.exists())
                  .stream())
          .toList();
    }
  }

  /** A rule, and the comment by which it is found. */
  private record Rule(String mark, boolean bridged, List<String> words) {
    static Rule routed(String mark, String match) {
      String text = "FORWARD %s -m comment --comment %s -j ACCEPT".formatted(match, mark);
      return new Rule(mark, false, List.of(text.split(" ", -1)));
    }
  }

  private final NetworkNamespace host = NetworkNamespace.current();
  private final @Nullable NetlinkSubscription rules;
  private final List<Rule> accepted;
  private String legacy = "";
  private List<ApplyFailure> failures = List.of();
  private boolean changed = true;
  private boolean wanted;
  private boolean moduleLoaded;
  private long lookedNanos;

  /**
   * Whether bridged frames pass through a filter table, and iptables is missing to accept Weft's.
   */
  public static boolean isOutOfReach() {
    for (Family family : Family.values()) {
      try {
        if (isAsked(family)
            && (hasNftFilter() || family.legacy.exists())
            && FirewallProgram.find(family.program).isEmpty()) {
          return true;
        }
      } catch (IOException e) {
        return true;
      }
    }
    return false;
  }

  /** For the calling thread's network namespace. */
  BridgeFirewall() {
    this(List.of(new Rule(MARK, true, RULE)));
  }

  private BridgeFirewall(List<Rule> accepted) {
    this.accepted = accepted;
    rules = watch();
  }

  /** Adds the rule at once, before br_netfilter is enabled on a bridge that carries traffic. */
  public static void acceptBridged() {
    try (BridgeFirewall firewall = new BridgeFirewall()) {
      var _ = firewall.apply(true); // the data plane retries, and reports failures
    }
  }

  /** Accepts what the host routes for its networks; the table weft-access filters that. */
  public static BridgeFirewall forRoutedBridges() {
    return new BridgeFirewall(
        List.of(
            Rule.routed("weft-routed-out", "-i " + DeviceNames.ALL_BRIDGES),
            Rule.routed("weft-routed-in", "-o " + DeviceNames.ALL_BRIDGES)));
  }

  /** Accepts traffic from gateway links and its replies, in the calling thread's namespace. */
  public static BridgeFirewall forGateway() {
    String links = DeviceNames.GATEWAY + "+";
    return new BridgeFirewall(
        List.of(
            Rule.routed("weft-outbound", "-i " + links),
            Rule.routed(
                "weft-replies", "-o " + links + " -m conntrack --ctstate RELATED,ESTABLISHED")));
  }

  private @Nullable NetlinkSubscription watch() {
    try {
      return new NetlinkSubscription(Netlink.PROTOCOL_NETFILTER, NetlinkWatch.NFTABLES);
    } catch (LibcException e) {
      return null; // a kernel without nftables: then its rules are looked at from time to time
    }
  }

  /**
   * Installs the rule while there are networks, and removes it otherwise.
   *
   * @return the differences found, and any failures
   */
  public ApplyReport apply(boolean networks) {
    long now = System.nanoTime();
    if (rules != null
        && rules.take(() -> changed = true).stream().anyMatch(BridgeFirewall::isOfIptables)) {
      changed = true;
    }
    if (moduleLoaded != Files.exists(SWITCHES)) {
      moduleLoaded = !moduleLoaded;
      changed = true;
    }
    String legacyBefore = legacy;
    legacy = networks ? host.call(LegacyFilter::outlines) : "";
    if (!changed
        && legacy.equals(legacyBefore)
        && networks == wanted
        && now - lookedNanos < LOOK_AGAIN_NANOS) {
      return new ApplyReport(List.of(), failures);
    }
    changed = false;
    boolean wantedBefore = networks && wanted;
    wanted = networks;
    lookedNanos = now;
    List<String> found = new ArrayList<>();
    List<ApplyFailure> failed = new ArrayList<>();
    host.run(
        () -> {
          for (FirewallProgram program :
              Stream.of(Family.values()).flatMap(family -> family.backends().stream()).toList()) {
            try {
              synchronized (BridgeFirewall.class) { // or two threads could add the same rule
                see(program, networks, found);
              }
            } catch (IOException e) {
              failed.add(
                  new ApplyFailure(
                      null, "this host's firewall may drop endpoint traffic: " + e.getMessage()));
            }
          }
        });
    if (!found.isEmpty()) {
      changed = true; // a second flush would bring back the outline of before the fix
    }
    failures = networks ? failed : List.of(); // a rule that is left over opens nothing
    return new ApplyReport(found, wantedBefore ? found : List.of(), failures);
  }

  /**
   * Whether a notification concerns a table of iptables. Other tables, such as Weft's own, change
   * too often to run iptables each time.
   */
  private static boolean isOfIptables(NetlinkMessage notification) {
    return notification.attributes(NFGENMSG_BYTES).string(NFTA_TABLE, "").equals("filter");
  }

  private void see(FirewallProgram program, boolean networks, List<String> found)
      throws IOException {
    // Whatever the sysctl says, since policy may enable br_netfilter on single bridges.
    if (accepted.stream().allMatch(Rule::bridged) && !Files.exists(SWITCHES)) {
      return;
    }
    List<String> present = run(program, "-S", List.of("FORWARD"));
    for (Rule rule : accepted) {
      // The policy is listed first, so an index is a rule number.
      int number = indexOf(present, line -> line.contains(rule.mark()));
      int reject = indexOf(present, STOCK_REJECTS::contains);
      boolean there = number >= 0;
      boolean shadowed = !rule.bridged() && reject > 0 && number > reject;
      if (there && (shadowed || !networks)) {
        run(program, "-D", rule.words());
      }
      if (networks && (!there || shadowed) && !present.equals(NO_RULES)) {
        add(program, rule, reject);
        found.add(
            program.path().getFileName().toString().replace("-nft", "")
                + " lacked the FORWARD rule "
                + rule.mark());
      }
    }
  }

  /**
   * Adds a rule: at the head of the chain for bridged frames, and otherwise at its end or before a
   * stock reject rule. Routed traffic thus stays subject to the operator's rules, such as those in
   * DOCKER-USER.
   */
  private static void add(FirewallProgram program, Rule rule, int reject) throws IOException {
    if (rule.bridged() || reject < 0) {
      run(program, rule.bridged() ? "-I" : "-A", rule.words());
      return;
    }
    List<String> numbered = new ArrayList<>(rule.words());
    numbered.add(1, Integer.toString(reject));
    run(program, "-I", numbered);
  }

  private static int indexOf(List<String> lines, Predicate<String> test) {
    return lines.stream().filter(test).findFirst().map(lines::indexOf).orElse(-1);
  }

  /** Whether bridged frames go through iptables in this namespace. */
  private static boolean isAsked(Family family) throws IOException {
    Path file = SWITCHES.resolve("bridge-nf-call-" + family.program);
    return Files.exists(file) && Files.readString(file).strip().equals("1");
  }

  private static boolean hasNftFilter() {
    try {
      return Table.all().stream()
          .anyMatch(table -> table.name().equals("filter") && !table.equals(Table.inet("filter")));
    } catch (LibcException | NetlinkException _) {
      return true; // iptables will report what is wrong
    }
  }

  private static List<String> run(FirewallProgram program, String action, List<String> rule)
      throws IOException {
    return program.run(
        Stream.concat(Stream.of("-w", LOCK_WAIT_SECONDS, action), rule.stream()).toList());
  }

  @Override
  public void close() {
    if (rules != null) {
      rules.close();
    }
    host.close();
  }
}
