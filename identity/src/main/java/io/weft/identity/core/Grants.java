package io.weft.identity.core;

import io.weft.linux.ip.MacAddress;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadIdentity;
import java.util.List;
import java.util.SortedMap;
import org.jspecify.annotations.Nullable;

/**
 * Everything that a host must serve, as an immutable snapshot. What it omits must not be served.
 *
 * @param trustDomain as a SPIFFE ID, such as {@code spiffe://weft}
 * @param roots the trust bundle's certificates, in DER
 * @param svids the unexpired credentials that this host holds, by the identity's name
 * @param endpoints the local endpoints on networks that have an identity, by ID
 */
public record Grants(
    String trustDomain,
    List<Blob> roots,
    SortedMap<String, Svid> svids,
    SortedMap<String, Endpoint> endpoints) {
  /**
   * One identity's credential.
   *
   * @param files the owner of its PEM files; null if it has none
   */
  public record Svid(
      String spiffeId, Credential credential, WorkloadIdentity.@Nullable FileOwner files) {}

  /**
   * One endpoint's entitlement.
   *
   * @param identities keys of {@link Grants#svids}, sorted
   * @param entitled those, and the identities whose SVID this host does not have yet
   * @param pending whether it may get a further SVID without any change by the user
   * @param reason why it has no SVID, and the remedy
   */
  public record Endpoint(
      String netns,
      MacAddress mac,
      List<String> identities,
      List<String> entitled,
      boolean pending,
      String reason) {}
}
