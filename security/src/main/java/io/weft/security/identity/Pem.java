package io.weft.security.identity;

import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.cert.CertificateEncodingException;
import java.security.cert.CertificateException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.Base64;
import java.util.List;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/** PEM encoding of keys and certificates (RFC 7468). */
public final class Pem {
  /** Label of a certificate. */
  public static final String CERTIFICATE = "CERTIFICATE";

  /** Label of a PKCS#8 private key. */
  public static final String PRIVATE_KEY = "PRIVATE KEY";

  private static final int LINE_CHARACTERS = 64;

  private Pem() {}

  /** Encodes DER as PEM. */
  public static byte[] encode(String label, byte[] der) {
    Base64.Encoder encoder = Base64.getMimeEncoder(LINE_CHARACTERS, new byte[] {'\n'});
    String text =
        "-----BEGIN "
            + label
            + "-----\n"
            + encoder.encodeToString(der)
            + "\n-----END "
            + label
            + "-----\n";
    return text.getBytes(StandardCharsets.US_ASCII);
  }

  /**
   * The DER bytes of the first object with the label.
   *
   * @throws IOException when there is no such object
   */
  public static byte[] decode(String label, byte[] text) throws IOException {
    return decodeAll(label, text).getFirst();
  }

  /** Decodes all blocks with the label; throws if there are none. */
  static List<byte[]> decodeAll(String label, byte[] text) throws IOException {
    Matcher block =
        Pattern.compile("(?s)-----BEGIN %1$s-----(.*?)-----END %1$s-----".formatted(label))
            .matcher(new String(text, StandardCharsets.US_ASCII));
    List<byte[]> all;
    try {
      all = block.results().map(one -> Base64.getMimeDecoder().decode(one.group(1))).toList();
    } catch (IllegalArgumentException e) {
      throw new IOException("the '" + label + "' block is damaged", e);
    }
    if (all.isEmpty()) {
      throw new IOException("no '" + label + "' block in PEM form");
    }
    return all;
  }

  /** The DER bytes of a certificate. */
  public static byte[] der(X509Certificate certificate) {
    try {
      return certificate.getEncoded();
    } catch (CertificateEncodingException e) {
      throw new IllegalArgumentException("cannot encode the certificate", e);
    }
  }

  /**
   * Parses a DER certificate.
   *
   * @throws CertificateException if it is malformed
   */
  public static X509Certificate certificate(byte[] der) throws CertificateException {
    return (X509Certificate)
        CertificateFactory.getInstance("X.509").generateCertificate(new ByteArrayInputStream(der));
  }
}
