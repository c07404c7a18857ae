package io.weft.security.identity;

import java.io.IOException;
import java.security.InvalidKeyException;
import java.security.KeyPair;
import java.security.PublicKey;
import org.bouncycastle.asn1.x500.X500NameBuilder;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.operator.OperatorCreationException;
import org.bouncycastle.operator.RuntimeOperatorException;
import org.bouncycastle.operator.jcajce.JcaContentSignerBuilder;
import org.bouncycastle.operator.jcajce.JcaContentVerifierProviderBuilder;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;
import org.bouncycastle.pkcs.PKCSException;
import org.bouncycastle.pkcs.jcajce.JcaPKCS10CertificationRequestBuilder;

/**
 * A certificate signing request (PKCS#10, RFC 2986). Its self-signature proves possession of the
 * private key. The CA may ignore the requested name.
 */
public final class CertificateRequest {
  /** Larger requests are rejected before parsing; a typical one has about 200 bytes. */
  public static final int MAX_BYTES = 4096;

  private final byte[] encoded;
  private final PublicKey publicKey;

  private CertificateRequest(byte[] encoded, PublicKey publicKey) {
    this.encoded = encoded;
    this.publicKey = publicKey;
  }

  /** Creates a request signed with the key pair. */
  public static CertificateRequest create(KeyPair keys, String requestedName) {
    X500NameBuilder subject = new X500NameBuilder(BCStyle.INSTANCE);
    subject.addRDN(BCStyle.CN, Names.check("node name", requestedName));
    try {
      PKCS10CertificationRequest request =
          new JcaPKCS10CertificationRequestBuilder(subject.build(), keys.getPublic())
              .build(
                  new JcaContentSignerBuilder(ClusterCa.SIGNATURE_ALGORITHM)
                      .build(keys.getPrivate()));
      return new CertificateRequest(request.getEncoded(), keys.getPublic());
    } catch (OperatorCreationException | IOException e) {
      throw new IllegalArgumentException("these keys cannot sign a certificate request", e);
    }
  }

  /**
   * Parses a request and verifies its proof of possession.
   *
   * @param der untrusted PKCS#10 DER
   * @throws InvalidRequestException if it is malformed, too long, not for a P-256 key, or not
   *     signed by that key
   */
  public static CertificateRequest parse(byte[] der) throws InvalidRequestException {
    if (der.length > MAX_BYTES) {
      throw new InvalidRequestException(
          "a certificate request has at most " + MAX_BYTES + " bytes, this one has " + der.length);
    }
    try {
      PKCS10CertificationRequest request = new PKCS10CertificationRequest(der);
      PublicKey key = KeyPairs.publicKey(request.getSubjectPublicKeyInfo().getEncoded());
      if (!request.isSignatureValid(new JcaContentVerifierProviderBuilder().build(key))) {
        throw new InvalidRequestException(
            "the certificate request is not signed by the key it names");
      }
      return new CertificateRequest(der.clone(), key);
    } catch (IOException | InvalidKeyException | OperatorCreationException | PKCSException e) {
      throw new InvalidRequestException("not a certificate request for a P-256 key", e);
    } catch (RuntimeOperatorException
        | IllegalArgumentException
        | IllegalStateException
        | ClassCastException e) {
      // The ASN.1 parser and the verifier throw these on some malformed input.
      throw new InvalidRequestException("a malformed certificate request", e);
    }
  }

  /** Returns a copy of the PKCS#10 DER. */
  public byte[] encoded() {
    return encoded.clone();
  }

  /** The key to certify. */
  public PublicKey publicKey() {
    return publicKey;
  }

  /** The requester's ID. */
  public NodeId nodeId() {
    return NodeId.of(publicKey);
  }
}
