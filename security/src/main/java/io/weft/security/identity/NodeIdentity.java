package io.weft.security.identity;

import io.weft.security.PublicApi;
import io.weft.security.files.SecretFiles;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PrivateKey;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * A node's credentials, stored as {@code key.pem}, {@code cert.pem} and {@code ca.pem} in one
 * directory.
 *
 * @param id the hash of the node's public key
 * @param name the node's name, from its certificate
 * @param cluster the cluster's name, from the certificate
 * @param privateKey ECDSA P-256
 * @param certificate the node's certificate
 * @param caCertificate the issuer's certificate
 * @param otherCa the next or previous CA, also trusted during a rotation
 */
@PublicApi
public record NodeIdentity(
    NodeId id,
    String name,
    String cluster,
    PrivateKey privateKey,
    X509Certificate certificate,
    X509Certificate caCertificate,
    @Nullable X509Certificate otherCa) {
  /** The file of the private key, PKCS#8 in PEM. */
  public static final String KEY_FILE = "key.pem";

  /** The file of the node's certificate, in PEM. */
  public static final String CERTIFICATE_FILE = "cert.pem";

  /** The file of trusted CA certificates, in PEM. */
  public static final String CA_FILE = "ca.pem";

  /**
   * Validates and combines the credentials.
   *
   * @throws IllegalArgumentException if the certificate does not match the key, is not signed by
   *     the CA, or is not a node certificate
   */
  public static NodeIdentity of(
      PrivateKey privateKey, X509Certificate certificate, X509Certificate caCertificate) {
    if (!ClusterCa.keysMatch(certificate.getPublicKey(), privateKey)) {
      throw new IllegalArgumentException("the node's private key does not match its certificate");
    }
    try {
      certificate.verify(caCertificate.getPublicKey());
      NodeCertificate subject = NodeCertificate.of(certificate);
      if (!subject.cluster().equals(ClusterCa.clusterOf(caCertificate))) {
        throw new IllegalArgumentException("the node's certificate is for another cluster");
      }
      return new NodeIdentity(
          subject.id(),
          subject.name(),
          subject.cluster(),
          privateKey,
          certificate,
          caCertificate,
          null);
    } catch (CertificateException e) {
      throw new IllegalArgumentException("not a node's certificate: " + e.getMessage(), e);
    } catch (GeneralSecurityException e) {
      throw new IllegalArgumentException("the node's certificate is not signed by the CA", e);
    }
  }

  /**
   * Loads an identity from its directory.
   *
   * @throws NoSuchFileException if a file is missing
   * @throws IOException if the files are unreadable or inconsistent; the message names the
   *     directory
   */
  public static NodeIdentity load(Path directory) throws IOException {
    try {
      PrivateKey key =
          KeyPairs.privateKey(
              Pem.decode(Pem.PRIVATE_KEY, SecretFiles.read(directory.resolve(KEY_FILE))));
      X509Certificate own = readCertificates(directory.resolve(CERTIFICATE_FILE)).getFirst();
      List<X509Certificate> cas = readCertificates(directory.resolve(CA_FILE));
      cas = cas.size() == 1 || signed(cas.getFirst(), own) ? cas : cas.reversed();
      return of(key, own, cas.getFirst()).believing(cas.size() > 1 ? cas.get(1) : null);
    } catch (InvalidKeyException e) {
      throw new IOException(directory.resolve(KEY_FILE) + ": " + e.getMessage(), e);
    } catch (IllegalArgumentException e) {
      throw new IOException("the host key in " + directory + " is damaged: " + e.getMessage(), e);
    }
  }

  /**
   * Saves the identity with modes 0700 and 0600. The CAs are written first, so a rotation survives
   * a crash at any step. The key is last, so its presence implies a complete identity.
   *
   * @throws IOException if a write fails
   */
  public void save(Path directory) throws IOException {
    ByteArrayOutputStream cas = new ByteArrayOutputStream();
    believed().forEach(ca -> cas.writeBytes(Pem.encode(Pem.CERTIFICATE, Pem.der(ca))));
    SecretFiles.write(directory.resolve(CA_FILE), cas.toByteArray());
    SecretFiles.write(
        directory.resolve(CERTIFICATE_FILE), Pem.encode(Pem.CERTIFICATE, Pem.der(certificate)));
    SecretFiles.write(
        directory.resolve(KEY_FILE), Pem.encode(Pem.PRIVATE_KEY, privateKey.getEncoded()));
  }

  /** Returns a copy that also trusts this CA, or only the issuer if null. */
  public NodeIdentity believing(@Nullable X509Certificate other) {
    return new NodeIdentity(id, name, cluster, privateKey, certificate, caCertificate, other);
  }

  /** The trusted CAs, issuer first. */
  public List<X509Certificate> believed() {
    return otherCa == null ? List.of(caCertificate) : List.of(caCertificate, otherCa);
  }

  /** Whether the CA with this fingerprint is trusted. */
  public boolean believes(String caFingerprint) {
    return believed().stream().map(ClusterCa::fingerprint).anyMatch(caFingerprint::equals);
  }

  /** The issuer's fingerprint, as pinned by join tokens. */
  public String caFingerprint() {
    return ClusterCa.fingerprint(caCertificate);
  }

  /** Omits the key. */
  @Override
  public String toString() {
    return "NodeIdentity[" + name + " " + id.shortForm() + " of " + cluster + "]";
  }

  private static boolean signed(X509Certificate ca, X509Certificate certificate) {
    try {
      certificate.verify(ca.getPublicKey());
      return true;
    } catch (GeneralSecurityException e) {
      return false;
    }
  }

  private static List<X509Certificate> readCertificates(Path file) throws IOException {
    try {
      List<X509Certificate> all = new ArrayList<>();
      for (byte[] der : Pem.decodeAll(Pem.CERTIFICATE, SecretFiles.read(file))) {
        all.add(Pem.certificate(der));
      }
      return all;
    } catch (CertificateException e) {
      throw new IOException(file + " holds no certificate", e);
    }
  }
}
