package io.weft.security.identity;

import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PrivateKey;
import java.security.PublicKey;
import java.security.SecureRandom;
import java.security.Signature;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.Collections;
import java.util.Date;
import java.util.HexFormat;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.operator.ContentSigner;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.jspecify.annotations.Nullable;

/**
 * The cluster's certificate authority (X.509, RFC 5280). It signs node certificates, never
 * intermediate CAs.
 *
 * <p>The voters hold the private key ({@link io.weft.security.custody}); this class never stores
 * it.
 */
public final class ClusterCa {
  /** Lifetime of a CA certificate. */
  public static final Duration CA_VALIDITY = Duration.ofDays(3653);

  /** Lifetime of a node certificate, capped by the CA's expiry. */
  public static final Duration NODE_VALIDITY = Duration.ofDays(1827);

  /** How far a certificate's validity is backdated, for hosts whose clock is behind. */
  public static final Duration BACKDATING = Duration.ofHours(1);

  static final String SIGNATURE_ALGORITHM = "SHA256withECDSA";

  private static final int SERIAL_BITS = 127;

  private final X509Certificate certificate;
  private final PrivateKey privateKey;
  private final String cluster;
  private final SecureRandom random = new SecureRandom();

  private ClusterCa(X509Certificate certificate, PrivateKey privateKey, String cluster) {
    this.certificate = certificate;
    this.privateKey = privateKey;
    this.cluster = cluster;
  }

  /**
   * Creates a CA with a new key.
   *
   * @throws IllegalArgumentException if the cluster name is invalid
   */
  public static ClusterCa create(String cluster, Instant now) {
    return generate(cluster, new Validity(now.minus(BACKDATING), now.plus(CA_VALIDITY)));
  }

  /**
   * A CA with a fresh key to replace another. Its validity includes the other's, so a wrong clock
   * cannot lock hosts out.
   */
  public static ClusterCa successor(X509Certificate certificate, Instant now) {
    Instant end =
        Collections.max(List.of(now.plus(CA_VALIDITY), certificate.getNotAfter().toInstant()));
    return generate(
        clusterOf(certificate), new Validity(certificate.getNotBefore().toInstant(), end));
  }

  private static ClusterCa generate(String cluster, Validity validity) {
    KeyPair keys = KeyPairs.generate();
    BigInteger serial = new BigInteger(SERIAL_BITS, new SecureRandom());
    try {
      ContentSigner signer =
          new JcaContentSignerBuilder(SIGNATURE_ALGORITHM).build(keys.getPrivate());
      return certified(cluster, keys, serial, validity, signer);
    } catch (OperatorCreationException e) {
      throw new IllegalStateException("this Java platform cannot sign with P-256", e);
    }
  }

  /**
   * Creates a CA from a key pair derived from a shared secret. A deterministic signature (RFC 6979)
   * gives every host the identical certificate, which never expires (RFC 5280, section 4.1.2.5).
   *
   * @throws IllegalArgumentException if the cluster name is invalid
   */
  public static ClusterCa derived(String cluster, KeyPair keys) {
    return certified(
        cluster,
        keys,
        BigInteger.ONE,
        new Validity(Instant.parse("2020-01-01T00:00:00Z"), Instant.parse("9999-12-31T23:59:59Z")),
        new DeterministicSigner(keys.getPrivate()));
  }

  private record Validity(Instant from, Instant to) {}

  private static ClusterCa certified(
      String cluster, KeyPair keys, BigInteger serial, Validity validity, ContentSigner signer) {
    X500Name name =
        new X500NameBuilder(BCStyle.INSTANCE)
            .addRDN(BCStyle.O, Names.check("cluster name", cluster))
            .addRDN(BCStyle.CN, "Weft CA of " + cluster)
            .build();
    try {
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              name,
              serial,
              Date.from(validity.from),
              Date.from(validity.to),
              name,
              keys.getPublic());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(0));
      builder.addExtension(
          Extension.keyUsage, true, new KeyUsage(KeyUsage.keyCertSign | KeyUsage.cRLSign));
      builder.addExtension(
          Extension.subjectKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createSubjectKeyIdentifier(keys.getPublic()));
      X509Certificate certificate = Pem.certificate(builder.build(signer).getEncoded());
      return new ClusterCa(certificate, keys.getPrivate(), cluster);
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java platform cannot create a CA certificate", e);
    }
  }

  /**
   * Restores a CA from its certificate and key.
   *
   * @throws IllegalArgumentException if they do not match, or the certificate is not a cluster CA's
   */
  public static ClusterCa of(X509Certificate certificate, PrivateKey privateKey) {
    if (!keysMatch(certificate.getPublicKey(), privateKey)) {
      throw new IllegalArgumentException("the CA's private key does not match its certificate");
    }
    return new ClusterCa(certificate, privateKey, clusterOf(certificate));
  }

  /** The self-signed CA certificate. */
  public X509Certificate certificate() {
    return certificate;
  }

  /** The cluster's name. */
  public String cluster() {
    return cluster;
  }

  /** The CA's private key, exposed only for key wrapping. */
  public PrivateKey privateKey() {
    return privateKey;
  }

  /** The certificate's fingerprint, which join tokens pin. */
  public String fingerprint() {
    return fingerprint(certificate);
  }

  /** SHA-256 of a certificate's DER, 64 lowercase hexadecimal digits. */
  public static String fingerprint(X509Certificate certificate) {
    return HexFormat.of().formatHex(NodeId.sha256(Pem.der(certificate)));
  }

  /**
   * The name of the cluster that a CA certificate is for.
   *
   * @throws IllegalArgumentException when it is not a cluster CA's certificate
   */
  public static String clusterOf(X509Certificate caCertificate) {
    if (caCertificate.getBasicConstraints() < 0) {
      throw new IllegalArgumentException("not the certificate of a CA");
    }
    try {
      X500Name subject = X500Name.getInstance(caCertificate.getSubjectX500Principal().getEncoded());
      return Names.check("cluster name", NodeCertificate.single(subject, BCStyle.O, "cluster (O)"));
    } catch (CertificateException e) {
      throw new IllegalArgumentException("not the certificate of a cluster's CA", e);
    }
  }

  /**
   * Issues a certificate for the request's key, the given name and this cluster. The caller must
   * authorize the request first.
   *
   * @throws IllegalArgumentException if the name is invalid
   */
  public X509Certificate sign(CertificateRequest request, String nodeName, Instant now) {
    return sign(request, nodeName, now.minus(BACKDATING), now, null);
  }

  /** Like {@link #sign}, but backdated to the CA's start, in case this clock is ahead. */
  public X509Certificate signBackdated(
      CertificateRequest request, String nodeName, Instant now, @Nullable CertifiedRole role) {
    return sign(request, nodeName, certificate.getNotBefore().toInstant(), now, role);
  }

  private X509Certificate sign(
      CertificateRequest request,
      String nodeName,
      Instant notBefore,
      Instant now,
      @Nullable CertifiedRole role) {
    NodeCertificate subject =
        new NodeCertificate(request.nodeId(), Names.check("node name", nodeName), cluster);
    Instant expiry = now.plus(NODE_VALIDITY);
    Instant last = certificate.getNotAfter().toInstant();
    try {
      X509v3CertificateBuilder builder =
          new JcaX509v3CertificateBuilder(
              X500Name.getInstance(certificate.getSubjectX500Principal().getEncoded()),
              new BigInteger(SERIAL_BITS, random),
              Date.from(notBefore),
              Date.from(expiry.isBefore(last) ? expiry : last),
              subject.subject(role),
              request.publicKey());
      builder.addExtension(Extension.basicConstraints, true, new BasicConstraints(false));
      builder.addExtension(
          Extension.keyUsage,
          true,
          new KeyUsage(KeyUsage.digitalSignature | KeyUsage.keyAgreement));
      builder.addExtension(
          Extension.extendedKeyUsage,
          false,
          new ExtendedKeyUsage(
              new KeyPurposeId[] {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth}));
      builder.addExtension(
          Extension.authorityKeyIdentifier,
          false,
          new JcaX509ExtensionUtils().createAuthorityKeyIdentifier(certificate));
      return build(builder, privateKey);
    } catch (GeneralSecurityException | IOException | OperatorCreationException e) {
      throw new IllegalStateException("this Java platform cannot sign a certificate", e);
    }
  }

  /**
   * Signs a statement on behalf of the cluster.
   *
   * @param statement ASCII text, which cannot be mistaken for a DER certificate (RFC 5280)
   */
  public byte[] vouch(String statement) {
    try {
      ContentSigner signer = new DeterministicSigner(privateKey);
      signer.getOutputStream().write(statement.getBytes(StandardCharsets.US_ASCII));
      return signer.getSignature();
    } catch (IOException e) {
      throw new IllegalStateException("this Java platform cannot sign with P-256", e);
    }
  }

  /** Whether the CA of this certificate signed the statement. */
  public static boolean vouched(X509Certificate ca, String statement, byte[] signature) {
    try {
      Signature verifier = Signature.getInstance(SIGNATURE_ALGORITHM);
      verifier.initVerify(ca.getPublicKey());
      verifier.update(statement.getBytes(StandardCharsets.US_ASCII));
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  static boolean keysMatch(PublicKey publicKey, PrivateKey privateKey) {
    byte[] probe = {'w', 'e', 'f', 't'};
    try {
      Signature signer = Signature.getInstance(SIGNATURE_ALGORITHM);
      signer.initSign(privateKey);
      signer.update(probe);
      byte[] signature = signer.sign();
      Signature verifier = Signature.getInstance(SIGNATURE_ALGORITHM);
      verifier.initVerify(publicKey);
      verifier.update(probe);
      return verifier.verify(signature);
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static X509Certificate build(X509v3CertificateBuilder builder, PrivateKey signingKey)
      throws CertificateException, IOException, OperatorCreationException {
    return Pem.certificate(
        builder
            .build(new JcaContentSignerBuilder(SIGNATURE_ALGORITHM).build(signingKey))
            .getEncoded());
  }
}
