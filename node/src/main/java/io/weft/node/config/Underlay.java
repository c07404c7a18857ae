package io.weft.node.config;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.PeerLookup;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.driver.DataPlane;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.List;

/**
 * This host's underlay addresses. Failures are reported as CLI errors.
 *
 * @param advertised differs from the local address behind NAT (design/paths.md)
 */
public record Underlay(InetAddress local, InetAddress advertised) {

  /**
   * The configured addresses, or else the {@link AddressChoice}.
   *
   * @throws ApiException of kind USAGE if there is none, or the two are inconsistent
   */
  public static Underlay of(WeftConfig settings, List<PeerAddress> peers) {
    if (settings.advertise().isEmpty()) {
      if (!settings.bind().isEmpty()) {
        throw new ApiException(
            ErrorKind.USAGE,
            "'bind' is only for a host behind NAT: set 'advertise' to the NAT's address, or remove"
                + " 'bind'");
      }
      InetAddress found = AddressChoice.detect(peers).address();
      return new Underlay(found, found);
    }
    InetAddress advertised = InetAddress.ofLiteral(settings.advertise());
    InetAddress local =
        settings.bind().isEmpty() ? advertised : InetAddress.ofLiteral(settings.bind());
    if (local.getAddress().length != advertised.getAddress().length) {
      throw new ApiException(
          ErrorKind.USAGE, "'bind' and 'advertise' must both be IPv4, or both IPv6");
    }
    return new Underlay(local, advertised);
  }

  public boolean behindNat() {
    return !local.equals(advertised);
  }

  /**
   * The MTU of the link with the local address.
   *
   * @throws ApiException of kind REFUSED if no link has it
   */
  public int linkMtu() {
    try {
      return DataPlane.underlayMtu(local);
    } catch (IllegalArgumentException e) {
      String remedy =
          behindNat()
              ? "set 'bind' to a local address"
              : "correct 'advertise', or if it is a NAT's address, set 'bind' to a local address";
      throw new ApiException(ErrorKind.REFUSED, e.getMessage() + ": " + remedy, e);
    }
  }

  /** Says which address the agent advertises and why, or what keeps it from choosing one. */
  public static String explain(WeftConfig settings, List<PeerAddress> peers) {
    try {
      return settings.advertise().isEmpty()
          ? AddressChoice.detect(peers).explanation()
          : "advertising " + settings.advertise() + ", as configured";
    } catch (ApiException e) {
      return e.line();
    }
  }

  /** Resolves "host" or "host:port" to all its addresses. */
  public static List<PeerAddress> resolve(String seed, int defaultPort) {
    try {
      return PeerLookup.resolve(seed, defaultPort);
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    } catch (UnknownHostException e) {
      throw new ApiException(ErrorKind.UNREACHABLE, String.valueOf(e.getMessage()), e);
    }
  }
}
