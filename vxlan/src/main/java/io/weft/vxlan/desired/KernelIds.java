package io.weft.vxlan.desired;

/**
 * Allocates the numbers that Weft's features share with each other and with the host. They are
 * fixed, so that each release adopts the state of the last. {@link ConntrackZones} assigns the
 * zones.
 */
public final class KernelIds {
  // Routing rule priorities on the host.
  public static final int HOST_RULE_REVERSE_PATHS = 7938;
  public static final int HOST_RULE_SERVICES = 7940;
  public static final int HOST_RULE_PATHS = 7943;

  // Routing rule priorities in endpoints' namespaces. The last one follows the main table.
  public static final int ENDPOINT_RULE_SUBNET = 7939;
  public static final int ENDPOINT_RULE_MAIN = 7940;
  public static final int ENDPOINT_RULE_REPLY = 7941;
  public static final int ENDPOINT_RULE_UDP = 37_940;

  public static final int TABLE_SERVICES = 7940;
  public static final int TABLE_PATHS = 7943;

  // In an endpoint's namespace, plus its interface index.
  public static final int TABLE_REPLY = 79_400_000;
  public static final int TABLE_SUBNET = 794_000_000;

  private static final int TABLE_REVERSE_PATH = 0x7700_0000;

  static final int FIRST_ZONE = 0x8000;
  static final int ZONES = 0x7000;

  private KernelIds() {}

  /** The packet mark, and the routing table, of a network's reverse path. */
  public static int reversePath(int vni) {
    return TABLE_REVERSE_PATH | vni;
  }

  public static boolean isReversePath(int markOrTable) {
    return (markOrTable & 0xFF00_0000) == TABLE_REVERSE_PATH;
  }
}
