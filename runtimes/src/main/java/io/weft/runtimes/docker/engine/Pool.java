package io.weft.runtimes.docker.engine;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;

/**
 * One address family of one Docker network. Docker stores the ID, which encodes all of this.
 *
 * @param subnet gives addresses their prefix length
 * @param range the Weft subnet that addresses come from: {@code --ip-range}, or the whole subnet
 * @param nonce tells apart the Docker networks that share a range
 */
public record Pool(IpPrefix subnet, IpPrefix range, String nonce) {
  private static final String AUTOMATIC = "auto-";

  /** A pool on a subnet that {@code AutomaticSubnets} offered. */
  public static Pool automatic(IpPrefix subnet, String nonce) {
    return new Pool(subnet, subnet, AUTOMATIC + nonce);
  }

  public boolean isAutomatic() {
    return nonce.startsWith(AUTOMATIC);
  }

  public static Pool parse(String id) {
    String[] parts = id.split(",", -1);
    if (parts.length != 3) {
      throw new ApiException(ErrorKind.USAGE, "unknown address pool; recreate the Docker network");
    }
    return new Pool(cidr(parts[0]), cidr(parts[1]), parts[2]);
  }

  public String id() {
    return subnet + "," + range + "," + nonce;
  }

  public static IpAddress defaultGateway(IpPrefix subnet) {
    return subnet.base().plus(1);
  }

  /** Whether it is Docker's default gateway, which many files spell out, or that of a mirror. */
  public static boolean isUsualGateway(IpPrefix subnet, IpAddress gateway) {
    return gateway.equals(subnet.base()) || gateway.equals(defaultGateway(subnet));
  }

  /** Reads an address with or without a prefix length. */
  public static IpAddress address(String text) {
    return IpAddress.parse(text.split("/", 2)[0]);
  }

  /** Reads a subnet; Docker passes host bits through. */
  public static IpPrefix cidr(String text) {
    return IpPrefix.around(address(text), IpPrefix.parse(text).length());
  }
}
