package io.weft.identity.core;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.security.identity.Pem;
import java.security.cert.CertificateException;
import java.util.List;
import java.util.stream.IntStream;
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

  /** When a root ends, which depends on its successor. */
  private long rootEndMillis(int root) {
    return root == 0 ? Long.MAX_VALUE : roots.get(root - 1).sinceMillis() + OVERLAP_MILLIS;
  }

  long nextChangeMillis(long nowMillis) {
    return trusted(nowMillis).mapToLong(this::rootEndMillis).min().orElse(Long.MAX_VALUE);
  }

  List<Blob> certificates(long nowMillis) {
    return trusted(nowMillis).mapToObj(root -> roots.get(root).certificate()).toList();
  }

  private IntStream trusted(long nowMillis) {
    return IntStream.range(0, roots.size()).filter(root -> nowMillis < rootEndMillis(root));
  }

  /** When a certificate stops being usable. */
  long endMillis(Held held) {
    int root = names.indexOf(held.issuer());
    return root < 0 ? Long.MIN_VALUE : Math.min(held.expiryMillis(), rootEndMillis(root));
  }

  /** When a certificate is due for renewal. */
  long renewalMillis(Held held) {
    long halfLife = held.expiryMillis() - held.lifetimeMillis() / 2;
    int root = names.indexOf(held.issuer());
    return switch (root) {
      case -1 -> Long.MIN_VALUE;
      case 0 -> halfLife;
      default -> Math.min(halfLife, roots.get(root - 1).sinceMillis() + RENEW_AFTER_MILLIS);
    };
  }
}
