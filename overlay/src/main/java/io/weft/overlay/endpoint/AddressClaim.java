package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;

/**
 * The container that last had an address.
 *
 * @param sequence higher for claims that were used more recently
 */
public record AddressClaim(String networkId, IpAddress address, Claimant claimant, long sequence) {
  /** The map key, which allows one claim per address. */
  public String key() {
    return key(networkId, address);
  }

  public static String key(String networkId, IpAddress address) {
    return networkId + " " + address;
  }

  AddressClaim by(Claimant other) {
    return new AddressClaim(networkId, address, other, sequence);
  }
}
