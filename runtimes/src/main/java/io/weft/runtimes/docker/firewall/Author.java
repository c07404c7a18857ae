package io.weft.runtimes.docker.firewall;

import io.weft.node.firewall.FirewallDump;
import java.util.regex.Pattern;

/** Who wrote a firewall rule. Only the operator's rules can be bypassed. */
enum Author {
  OPERATOR,
  /** The stock zones and policies of Docker and Weft in firewalld, and its dispatch to them. */
  STOCK,
  /** Docker, in a built-in chain. Such a rule decides before the operator's later ones. */
  DOCKER,
  /** Weft or a container runtime, for traffic that the comparison leaves out. */
  OTHER;

  /** The comments of the rules that Weft adds to iptables' FORWARD and POSTROUTING chains. */
  static final Pattern WEFT_COMMENT = Pattern.compile("weft-(bridged|outbound|replies|routed)");

  private static final Pattern TABLES =
      Pattern.compile("docker-bridges|netavark|kube-proxy|libvirt_network|cni_.*");
  private static final Pattern CHAINS =
      Pattern.compile(
          "DOCKER(-(ISOLATION.*|FORWARD|BRIDGE|CT|INTERNAL|INGRESS))?"
              + "|(KUBE-|CNI-(?!ADMIN)|NETAVARK|LIBVIRT_|FLANNEL-|CILIUM_|cali-|ts-).*");

  /** Docker before 28 writes these for each bridge, and every version masquerades. */
  private static final Pattern DOCKER_RULES =
      Pattern.compile(
          "filter -A FORWARD (-i (?!wf)(\\S+) ((! )?-o \\2 -j ACCEPT|-o \\2 -j DROP)"
              + "|-o (docker|br-)\\S+ -m conntrack --ctstate RELATED,ESTABLISHED -j ACCEPT)"
              + "|nat -A POSTROUTING (-s \\S+ ! )?-o (docker|br-)\\S+ (-m addrtype --src-type LOCAL )?-j MASQUERADE");

  /**
   * Docker's rules for single containers, and the stock reject rule that Weft's accepts precede.
   */
  private static final Pattern OTHER_RULES =
      Pattern.compile(
          "raw -A PREROUTING -d \\S+/(32|128) ! -i (?!wf)\\S+ .*-j DROP"
              + "|nat -A POSTROUTING -s (\\S+) -d \\2 .*-j MASQUERADE"
              + "|filter -A FORWARD -j REJECT --reject-with (icmp-host-prohibited|icmp6-adm-prohibited)");

  /**
   * Matches "CHAIN RULE" in either backend of firewalld. Version 2 has a zone's target in the
   * dispatch chains, and version 1 in the zone's own.
   */
  private static final Pattern FIREWALLD_RULES =
      Pattern.compile(
          "(?i)(?-i:\\w+_(POLICIES|ZONES)\\w*) (.*(jump|goto|-g) \\S+|.*return|.*\\blog\\b.*"
              + "|.*(iifname \"|-i )docker.* accept|.*(iifname \"|-i )wf.* reject\\b.*)"
              + "|(filter_)?(IN|FWD[IO]?)_(docker (.* )?accept|weft .*(icmp.* accept|\\breject\\b.*|\\blog\\b.*))"
              + "|(filter_)?FWD_(docker|weft)_allow (oifname|-A \\S+ -o) \\S+ (-j )?accept"
              + "|(filter_)?FWD_(policy_)?(weft-(in|out)bound|docker-forwarding) (.* )?accept");

  /** Whether a program other than firewalld generates a whole nftables table. */
  static boolean generatesTable(String table) {
    return FirewallDump.isWefts(table) || TABLES.matcher(table).matches();
  }

  /** Whether a container runtime, libvirt or Tailscale generates a whole chain. */
  static boolean generatesChain(String chain) {
    return CHAINS.matcher(chain).matches();
  }

  static Author of(String table, String chain, String rule) {
    String inTable = table + " " + rule;
    if (OTHER_RULES.matcher(inTable).matches()
        || (chain.matches("FORWARD|POSTROUTING") && WEFT_COMMENT.matcher(rule).find())) {
      return OTHER;
    }
    if (DOCKER_RULES.matcher(inTable).matches()) {
      return DOCKER;
    }
    return FIREWALLD_RULES.matcher(chain + " " + rule).matches() ? STOCK : OPERATOR;
  }
}
