package io.weft.vxlan.desired;

import java.util.List;
import java.util.OptionalInt;
import java.util.regex.Pattern;

/**
 * The names of Weft's devices. A device is Weft's when its name matches one of these patterns
 * exactly and it is of the right kind; nothing else is ever touched (INV-NET-3). All fit the
 * kernel's 15 characters (IFNAMSIZ without the terminating NUL).
 */
public final class DeviceNames {

  /** Hexadecimal digits of an endpoint's id that go into its device's name. */
  public static final int ENDPOINT_DIGITS = 11;

  /** The longest device name in bytes: IFNAMSIZ without the terminating NUL. */
  public static final int MAX_LENGTH = 15;

  /** Prefix of bridges. */
  public static final String BRIDGE = "wfb";

  /** All bridges' names, as iptables takes them. */
  public static final String ALL_BRIDGES = BRIDGE + "+";

  /** Prefix of the host's end of an endpoint's gateway link. */
  public static final String GATEWAY = "wfg";

  /** The endpoint's end of its gateway link. */
  public static final String INNER_GATEWAY = "weftgw";

  /** Prefix of the host's own interface on an exposed network. */
  public static final String EXPOSED = "wfh";

  /** Prefix of the bridge port that stands for a network's virtual addresses. */
  public static final String SERVICES = "wfs";

  /** Prefix of VXLAN devices and TAP ports. */
  public static final String VXLAN = "wfx";

  /** Prefix of bridge ports. */
  public static final String PORT = "wfe";

  /** Prefix of a Docker container's interface, until Docker moves and renames it. */
  public static final String DOCKER_PEER = "wfd";

  /** Prefix of the bridge port that leads to the Docker router. */
  public static final String ROUTER = "wfr";

  /** The Docker router's port on {@link #DOCKER_BRIDGE}. */
  public static final String ROUTER_UPLINK = "wfu0";

  /** The bridge on which Docker gives a container its way out, if no network has a gateway. */
  public static final String DOCKER_BRIDGE = "docker_gwbridge";

  private static final String QUEUE = "wfq";
  private static final Pattern QUEUE_NAME = Pattern.compile(QUEUE + "[0-9a-f]{11}[ie]");
  private static final Pattern CANONICAL_VNI = Pattern.compile("[1-9][0-9]{0,7}");

  private static final Pattern TAP = Pattern.compile(VXLAN + "[0-9]+t(0|[1-9][0-9]*)");

  private DeviceNames() {}

  /** {@code wfb<vni>}. */
  public static String bridge(int vni) {
    return BRIDGE + vni;
  }

  /** {@code wfx<vni>}. */
  public static String vxlan(int vni) {
    return VXLAN + vni;
  }

  /** {@code wfx<vni>t<queue>}, a bridge port of the {@code user} driver's encryptor. */
  public static String tap(int vni, int queue) {
    return tapPrefix(vni) + queue;
  }

  public static String tapPrefix(int vni) {
    return vxlan(vni) + 't';
  }

  /** Name prefixes that match exactly the ports between a network and other hosts. */
  public static List<String> tunnelPorts(int vni) {
    String vxlan = vxlan(vni);
    return List.of(vxlan + "\0".repeat(MAX_LENGTH + 1 - vxlan.length()), tapPrefix(vni));
  }

  /** The VNI in a TAP port's name; empty for other names. */
  public static OptionalInt vniOfTap(String name) {
    int end = name.indexOf('t');
    return end > 0 && TAP.matcher(name).matches()
        ? vniOfVxlan(name.substring(0, end))
        : OptionalInt.empty();
  }

  /** Maps a TAP port to its network's VXLAN device, and any other name to itself. */
  public static String tunnelOf(String name) {
    OptionalInt vni = vniOfTap(name);
    return vni.isPresent() ? vxlan(vni.getAsInt()) : name;
  }

  /**
   * {@code wfe<first 11 hexadecimal digits>}.
   *
   * @throws IllegalArgumentException when the id is not at least 11 lower-case hexadecimal digits
   */
  public static String port(String endpointId) {
    if (endpointId.length() < ENDPOINT_DIGITS || !isHexFrom(0, endpointId)) {
      throw new IllegalArgumentException(
          "endpoint id '" + endpointId + "' must be at least 11 lower-case hexadecimal digits");
    }
    return PORT + endpointId.substring(0, ENDPOINT_DIGITS);
  }

  /** {@code wfg<first 11 hexadecimal digits>}. */
  public static String gateway(String endpointId) {
    return GATEWAY + port(endpointId).substring(PORT.length());
  }

  /** Whether this is the name of a gateway link. */
  public static boolean isGateway(String name) {
    return name.startsWith(GATEWAY) && isPort(portOfGateway(name));
  }

  /** The bridge port of the endpoint that owns this gateway link. */
  public static String portOfGateway(String name) {
    return PORT + name.substring(GATEWAY.length());
  }

  /** {@code wfq<ID>i} or {@code wfq<ID>e}, the IFB device for a port's ingress or egress limit. */
  public static String queue(String port, boolean ingress) {
    return QUEUE + port.substring(PORT.length()) + (ingress ? 'i' : 'e');
  }

  public static boolean isQueue(String name) {
    return QUEUE_NAME.matcher(name).matches();
  }

  /** {@code wfh<vni>}. */
  public static String exposed(int vni) {
    return EXPOSED + vni;
  }

  /** The VNI in the name of the host's interface on a network; empty for other names. */
  public static OptionalInt vniOfExposed(String name) {
    return vni(name, EXPOSED);
  }

  /** The VNI in the name of a {@link #SERVICES} port; empty for other names. */
  public static OptionalInt vniOfServices(String name) {
    return vni(name, SERVICES);
  }

  /** The VNI in the name of a {@link #ROUTER} port; empty for other names. */
  public static OptionalInt vniOfRouter(String name) {
    return vni(name, ROUTER);
  }

  /** The VNI in a bridge's name; empty when it is not a bridge name of Weft's. */
  public static OptionalInt vniOfBridge(String name) {
    return vni(name, BRIDGE);
  }

  /** The VNI in a VXLAN device's name; empty when it is not one of Weft's. */
  public static OptionalInt vniOfVxlan(String name) {
    return vni(name, VXLAN);
  }

  /** Whether this names the host end of an endpoint's veth pair. */
  public static boolean isPort(String name) {
    return name.length() == PORT.length() + ENDPOINT_DIGITS
        && name.startsWith(PORT)
        && isHexFrom(PORT.length(), name);
  }

  /** Checks for hex digits without a regex, because this runs for every port in every plan. */
  private static boolean isHexFrom(int begin, String text) {
    for (int i = begin; i < text.length(); i++) {
      char c = text.charAt(i);
      if ((c < '0' || c > '9') && (c < 'a' || c > 'f')) {
        return false;
      }
    }
    return true;
  }

  /** Whether this is a valid interface name: the kernel's dev_valid_name(), restricted to ASCII. */
  public static boolean isInterfaceName(String name) {
    return !name.isEmpty()
        && name.length() <= MAX_LENGTH
        && name.chars().allMatch(c -> c > ' ' && c < 127 && c != '/' && c != ':')
        && !name.equals(".")
        && !name.equals("..");
  }

  private static OptionalInt vni(String name, String prefix) {
    if (!name.startsWith(prefix)) {
      return OptionalInt.empty();
    }
    String digits = name.substring(prefix.length());
    // Only the spelling that Weft writes: wfb007 is somebody else's.
    if (!CANONICAL_VNI.matcher(digits).matches()) {
      return OptionalInt.empty();
    }
    int vni = Integer.parseInt(digits);
    return vni <= 0xff_ffff ? OptionalInt.of(vni) : OptionalInt.empty();
  }
}
