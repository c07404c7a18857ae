package io.weft.overlay.check;

import java.util.List;

/**
 * The result of an {@link AddressCheck}.
 *
 * @param subnets sorted by network name, IPv4 first
 * @param findings sorted by kind, network and address
 */
public record AddressReport(List<SubnetUse> subnets, List<AddressFinding> findings) {
  public AddressReport {
    subnets = List.copyOf(subnets);
    findings = List.copyOf(findings);
  }
}
