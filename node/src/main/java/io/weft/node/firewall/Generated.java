package io.weft.node.firewall;

import java.util.regex.Pattern;

/**
 * Recognizes the firewall rules that a program generates, and that therefore say nothing of the
 * operator's intent.
 */
public final class Generated {
  /** The comments of the rules that Weft adds to iptables. */
  public static final Pattern WEFT_COMMENT =
      Pattern.compile("weft-(bridged|outbound|replies|route[dr])");

  private static final Pattern TABLES =
      Pattern.compile("docker-bridges|netavark|kube-proxy|libvirt_network|cni_.*");
  private static final Pattern CHAINS =
      Pattern.compile(
          "DOCKER(-(ISOLATION.*|FORWARD|BRIDGE|CT|INTERNAL|INGRESS))?"
              + "|(KUBE-|CNI-(?!ADMIN)|NETAVARK|LIBVIRT_|FLANNEL-|CILIUM_|cali-|ts-).*");

  private Generated() {}

  /** Whether a program other than firewalld generates a whole nftables table. */
  public static boolean isTable(String table) {
    return FirewallDump.isWefts(table) || TABLES.matcher(table).matches();
  }

  /** Whether a container runtime, libvirt or Tailscale generates a whole chain. */
  public static boolean isChain(String chain) {
    return CHAINS.matcher(chain).matches();
  }
}
