package io.weft.security.identity;

import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.bouncycastle.asn1.ASN1ObjectIdentifier;
import org.bouncycastle.asn1.x500.RDN;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x500.style.IETFUtils;
import org.jspecify.annotations.Nullable;

/**
 * The subject of a node certificate.
 *
 * @param id the hash of the certificate's key (UID)
 * @param name the node's display name (CN)
 * @param cluster the cluster's name (O)
 */
public record NodeCertificate(NodeId id, String name, String cluster) {
  /**
   * Parses the subject and checks that the ID matches the key. Does not verify the signature.
   *
   * @throws CertificateException if it is not a node certificate
   */
  public static NodeCertificate of(X509Certificate certificate) throws CertificateException {
    X500Name subject = X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded());
    String name = single(subject, BCStyle.CN, "name (CN)");
    String cluster = single(subject, BCStyle.O, "cluster (O)");
    NodeId id = NodeId.of(certificate.getPublicKey());
    if (!single(subject, BCStyle.UID, "id (UID)").equals(id.hex())) {
      throw new CertificateException("the certificate's id does not match its key");
    }
    return new NodeCertificate(id, name, cluster);
  }

  X500Name subject(@Nullable CertifiedRole role) {
    X500NameBuilder subject =
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.O, cluster)
            .addRDN(BCStyle.CN, name)
            .addRDN(BCStyle.UID, id.hex());
    if (role != null) {
      subject.addRDN(BCStyle.OU, role.toString());
    }
    return subject.build();
  }

  static String single(X500Name subject, ASN1ObjectIdentifier attribute, String what)
      throws CertificateException {
    RDN[] found = subject.getRDNs(attribute);
    if (found.length != 1 || found[0].isMultiValued()) {
      throw new CertificateException("the certificate's subject must have exactly one " + what);
    }
    return IETFUtils.valueToString(found[0].getFirst().getValue());
  }
}
