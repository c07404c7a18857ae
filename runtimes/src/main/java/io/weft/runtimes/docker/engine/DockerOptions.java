package io.weft.runtimes.docker.engine;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;

/**
 * The network options of Docker's own drivers. They are checked only when a network is created, so
 * that one which an older release accepted keeps working.
 */
public final class DockerOptions {
  public static final String PREFIX = "com.docker.network.";
  static final String MTU = PREFIX + "driver.mtu";
  static final String VNI = PREFIX + "driver.overlay.vxlanid_list";
  static final String INTERFACE_PREFIX = PREFIX + "container_iface_prefix";
  private static final String BRIDGE = PREFIX + "bridge.";
  private static final String ADVERTISE = PREFIX + "advertise_addr_";

  private DockerOptions() {}

  /** Whether the option takes effect only in the engine that was given it. */
  static boolean isPerEngine(String key) {
    return key.equals(INTERFACE_PREFIX) || key.startsWith(ADVERTISE);
  }

  /**
   * Refuses an option unless Weft or the engine applies it, or it asks for what Weft does anyway.
   */
  public static void check(String key, String value, boolean internal) {
    if (key.equals(INTERFACE_PREFIX) && !value.matches("[A-Za-z0-9_.-]{0,14}")) {
      throw new ApiException(
          ErrorKind.USAGE,
          "option %s must have at most 14 letters, digits, '.', '_' or '-'".formatted(key));
    }
    String remedy = key.startsWith(PREFIX) ? remedy(key, value, internal) : "";
    if (!remedy.isEmpty()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "%s=%s has no effect on a Weft network; remove it%s".formatted(key, value, remedy));
    }
  }

  private static String remedy(String key, String value, boolean internal) {
    boolean on = value.matches("(?i)1|t|true");
    return switch (key) {
      case MTU,
          VNI,
          INTERFACE_PREFIX,
          ADVERTISE + "nmsgs",
          ADVERTISE + "ms",
          PREFIX + "enable_ipv4",
          PREFIX + "enable_ipv6" ->
          "";
      case BRIDGE + "host_binding_ipv4" ->
          value.equals("0.0.0.0") ? "" : " and give each -p that address";
      case BRIDGE + "enable_icc" -> on ? "" : " and apply a policy";
      case BRIDGE + "enable_ip_masquerade" ->
          on || internal ? "" : " and use --internal or an egress policy";
      case BRIDGE + "gateway_mode_ipv4", BRIDGE + "gateway_mode_ipv6" ->
          value.equals("nat") || (internal && value.equals("isolated"))
              ? ""
              : " and use --internal to isolate containers, or 'weft expose' to route to them";
      case BRIDGE + "trusted_host_interfaces" -> " and use 'weft expose' to route to containers";
      case BRIDGE + "inhibit_ipv4" -> on && !internal ? " and use --internal" : "";
      case BRIDGE + "default_bridge" -> on ? " and pass --network to each container" : "";
      case BRIDGE + "name" -> ", since Weft names its own bridges";
      case PREFIX + "host_ipv4", PREFIX + "host_ipv6" ->
          " and set the source address in the host's routes";
      default -> " or check its spelling";
    };
  }
}
