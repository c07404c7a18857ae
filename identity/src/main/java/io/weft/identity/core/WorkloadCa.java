package io.weft.identity.core;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.DeterministicSigner;
import io.weft.security.identity.Hkdf;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.PublicKey;
import java.security.interfaces.ECPrivateKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.Date;
import java.util.List;
import org.bouncycastle.asn1.x500.X500Name;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.asn1.x509.BasicConstraints;
import org.bouncycastle.asn1.x509.ExtendedKeyUsage;
import org.bouncycastle.asn1.x509.Extension;
import org.bouncycastle.asn1.x509.GeneralName;
import org.bouncycastle.asn1.x509.GeneralNames;
import org.bouncycastle.asn1.x509.KeyPurposeId;
import org.bouncycastle.asn1.x509.KeyUsage;
import org.bouncycastle.cert.X509v3CertificateBuilder;
import org.bouncycastle.cert.jcajce.JcaX509ExtensionUtils;
import org.bouncycastle.cert.jcajce.JcaX509v3CertificateBuilder;
import org.bouncycastle.util.BigIntegers;

/**
 * Signs X.509-SVIDs. Its key is derived from the cluster CA's, so it needs no custody, backup or
 * rotation of its own. The two share no chain: a server that trusts this root accepts no host.
 */
public final class WorkloadCa {
  private static final byte[] PURPOSE = "weft workload root 1".getBytes(StandardCharsets.US_ASCII);
  private static final int KEY_BYTES = 32;
  private static final int SERIAL_BYTES = 16;

  private final KeyPair keys;
  private final X500Name name;
  private final String cluster;
  private final Blob certificate;

  /** Every holder of the CA's key gets the same root, byte for byte. */
  public WorkloadCa(ClusterCa ca) {
    this(ca, derive(ca));
  }

  /** For simulations, whose runs must not depend on a random CA key. */
  public WorkloadCa(ClusterCa ca, KeyPair keys) {
    this.keys = keys;
    cluster = ca.cluster();
    // During a rotation, a bundle has two roots, which verifiers look up by name.
    name = subject("Weft workload root " + NodeId.of(keys.getPublic()).shortForm());
    var builder =
        new JcaX509v3CertificateBuilder(
            name,
            BigInteger.ONE,
            ca.certificate().getNotBefore(),
            ca.certificate().getNotAfter(),
            name,
            keys.getPublic());
    certificate =
        sign(
            builder,
            keys.getPublic(),
            new BasicConstraints(0),
            KeyUsage.keyCertSign | KeyUsage.cRLSign,
            List.of(uri(WorkloadIdentity.trustDomain(cluster))));
  }

  private static KeyPair derive(ClusterCa ca) {
    byte[] secret =
        BigIntegers.asUnsignedByteArray(KEY_BYTES, ((ECPrivateKey) ca.privateKey()).getS());
    return KeyPairs.derive(Hkdf.derive(secret, PURPOSE, KeyPairs.SEED_BYTES));
  }

  /** The root certificate, in DER. */
  public Blob certificate() {
    return certificate;
  }

  /** Issues a certificate. The caller must authorize the key's holder and the DNS names. */
  public Blob issue(
      WorkloadIdentity identity, PublicKey key, Collection<String> dnsNames, Instant now) {
    // Each renewal has a new key, so its hash makes a unique serial number.
    byte[] serial = Arrays.copyOf(NodeId.of(key).bytes(), SERIAL_BYTES);
    var builder =
        new JcaX509v3CertificateBuilder(
            name,
            new BigInteger(1, serial).setBit(Byte.SIZE * SERIAL_BYTES),
            Date.from(now.minus(ClusterCa.BACKDATING)),
            Date.from(now.plusMillis(identity.lifetimeMillis())),
            subject(identity.name()), // PostgreSQL ignores URI names
            key);
    List<GeneralName> names = new ArrayList<>(List.of(uri(identity.spiffeId(cluster))));
    dnsNames.forEach(dns -> names.add(new GeneralName(GeneralName.dNSName, dns)));
    return sign(builder, key, new BasicConstraints(false), KeyUsage.digitalSignature, names);
  }

  private Blob sign(
      X509v3CertificateBuilder builder,
      PublicKey key,
      BasicConstraints constraints,
      int usage,
      List<GeneralName> names) {
    try {
      var identifiers = new JcaX509ExtensionUtils();
      builder
          .addExtension(Extension.basicConstraints, true, constraints)
          .addExtension(Extension.keyUsage, true, new KeyUsage(usage))
          .addExtension(
              Extension.subjectKeyIdentifier, false, identifiers.createSubjectKeyIdentifier(key))
          .addExtension(
              Extension.subjectAlternativeName,
              false,
              new GeneralNames(names.toArray(GeneralName[]::new)));
      if (!constraints.isCA()) {
        KeyPurposeId[] purposes = {KeyPurposeId.id_kp_serverAuth, KeyPurposeId.id_kp_clientAuth};
        builder
            .addExtension(Extension.extendedKeyUsage, false, new ExtendedKeyUsage(purposes))
            .addExtension(
                Extension.authorityKeyIdentifier,
                false,
                identifiers.createAuthorityKeyIdentifier(keys.getPublic()));
      }
      return Blob.of(builder.build(new DeterministicSigner(keys.getPrivate())).getEncoded());
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("this Java platform cannot sign a certificate", e);
    }
  }

  private X500Name subject(String commonName) {
    return new X500NameBuilder(BCStyle.INSTANCE)
        .addRDN(BCStyle.O, cluster)
        .addRDN(BCStyle.CN, commonName)
        .build();
  }

  private static GeneralName uri(String spiffeId) {
    return new GeneralName(GeneralName.uniformResourceIdentifier, spiffeId);
  }
}
