package io.weft.identity.core;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.security.identity.Pem;
import java.security.cert.CertificateException;
import java.util.List;
import javax.security.auth.x500.X500Principal;

/**
 * The roots that workloads trust. After a rotation, the new root reaches every bundle well before
 * hosts renew under it, and the old one goes soon after, since a revoked voter may have its key.
 */
record Bundle(List<WorkloadRoot> roots, List<X500Principal> names) {
  private static final long RENEW_AFTER_MILLIS = 600_000;
  private static final long OVERLAP_MILLIS = 3_600_000;

  /** Takes the registry's roots, the newest first. */
  static Bundle of(List<WorkloadRoot> roots) {
    return new Bundle(roots, roots.stream().map(Bundle::subject).toList());
  }

  /** A malformed root gets an empty name, which issues nothing. */
  private static X500Principal subject(WorkloadRoot root) {
    try {
      return Pem.certificate(root.certificate().toByteArray()).getSubjectX500Principal();
    } catch (CertificateException _) {
      return new X500Principal("");
    }
  }

  /** When the previous root ends. */
  long overlapEndMillis() {
    return roots.size() < 2 ? Long.MAX_VALUE : roots.getFirst().sinceMillis() + OVERLAP_MILLIS;
  }

  List<Blob> certificates(long nowMillis) {
    return roots.stream()
        .limit(nowMillis < overlapEndMillis() ? 2 : 1)
        .map(WorkloadRoot::certificate)
        .toList();
  }

  /** When a certificate stops being usable. */
  long endMillis(Held held) {
    return switch (names.indexOf(held.issuer())) {
      case -1 -> Long.MIN_VALUE;
      case 0 -> held.expiryMillis();
      default -> Math.min(held.expiryMillis(), overlapEndMillis());
    };
  }

  /** When a certificate is due for renewal. */
  long renewalMillis(Held held) {
    long halfLife = held.expiryMillis() - held.lifetimeMillis() / 2;
    return switch (names.indexOf(held.issuer())) {
      case -1 -> Long.MIN_VALUE;
      case 0 -> halfLife;
      default -> Math.min(halfLife, roots.getFirst().sinceMillis() + RENEW_AFTER_MILLIS);
    };
  }
}
