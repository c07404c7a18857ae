package io.weft.identity.core;

import io.weft.overlay.registry.Blob;

/**
 * A host's X.509-SVID for one identity, with its private key.
 *
 * @param certificate DER
 * @param privateKey PKCS#8 DER
 */
public record Credential(Blob certificate, Blob privateKey) {
  /** Keeps the key out of logs. */
  @Override
  public String toString() {
    return "Credential[" + certificate.size() + " bytes]";
  }
}
