package io.weft.security.identity;

import io.weft.security.PublicApi;
import java.security.cert.X509Certificate;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;

/**
 * The role in a node certificate's subject (OU), such as {@code worker 42}. A host that has never
 * been a worker has none.
 *
 * @param registryIndex when the host had this role, which orders it against a registry replica
 */
@PublicApi
public record CertifiedRole(boolean worker, long registryIndex) {
  private static final Pattern FORMAT = Pattern.compile("(admin|worker) (\\d{1,19})");

  /** Reads the role without verifying the certificate. An unknown role counts as a worker. */
  public static Optional<CertifiedRole> of(X509Certificate certificate) {
    RDN[] units =
        X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded())
            .getRDNs(BCStyle.OU);
    return Stream.of(units)
        .findFirst()
        .map(unit -> parse(IETFUtils.valueToString(unit.getFirst().getValue())));
  }

  /** The inverse of {@link #toString}. */
  public static CertifiedRole parse(String text) {
    Matcher parts = FORMAT.matcher(text);
    return parts.matches()
        ? new CertifiedRole(parts.group(1).equals("worker"), Long.parseUnsignedLong(parts.group(2)))
        : new CertifiedRole(true, 0);
  }

  @Override
  public String toString() {
    return (worker ? "worker " : "admin ") + registryIndex;
  }
}
