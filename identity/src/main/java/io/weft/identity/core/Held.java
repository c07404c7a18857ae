package io.weft.identity.core;

import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.Pem;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.SortedSet;
import java.util.TreeSet;
import javax.security.auth.x500.X500Principal;

/** A credential, and what its certificate says. */
record Held(
    Credential credential,
    X500Principal issuer,
    long expiryMillis,
    long lifetimeMillis,
    SortedSet<String> names) {
  /** Empty if the certificate is malformed, or is not for this SPIFFE ID. */
  static Optional<Held> of(Credential credential, String spiffeId) {
    try {
      X509Certificate certificate = Pem.certificate(credential.certificate().toByteArray());
      SortedSet<String> names = new TreeSet<>();
      Optional.ofNullable(certificate.getSubjectAlternativeNames())
          .ifPresent(all -> all.forEach(name -> names.add(String.valueOf(name.get(1)))));
      long expiry = certificate.getNotAfter().toInstant().toEpochMilli();
      long issued =
          certificate.getNotBefore().toInstant().plus(ClusterCa.BACKDATING).toEpochMilli();
      return names.remove(spiffeId)
          ? Optional.of(
              new Held(
                  credential, certificate.getIssuerX500Principal(), expiry, expiry - issued, names))
          : Optional.empty();
    } catch (CertificateException _) {
      return Optional.empty();
    }
  }

  /** Certificates count in whole seconds. */
  boolean hasLifetime(long millis) {
    return Math.abs(lifetimeMillis - millis) <= 1_000;
  }
}
