package io.weft.security.tls;

import io.netty.handler.ssl.ApplicationProtocolConfig;
import io.netty.handler.ssl.ClientAuth;
import io.netty.handler.ssl.IdentityCipherSuiteFilter;
import io.netty.handler.ssl.JdkSslContext;
import io.netty.handler.ssl.SslContext;
import io.weft.security.identity.NodeIdentity;
import java.io.IOException;
import java.security.GeneralSecurityException;
import java.security.KeyStore;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.time.InstantSource;
import java.util.List;
import javax.crypto.spec.PBEParameterSpec;
import javax.net.ssl.KeyManager;
import javax.net.ssl.KeyManagerFactory;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.jspecify.annotations.Nullable;

/**
 * TLS contexts for Netty: TLS 1.3 only (RFC 8446), keys agreed by X25519 and ML-KEM-768 together
 * where both ends can, certificates of the cluster's CA. The implementation is Bouncy Castle's,
 * held as objects of its own: the platform's list of security providers stays as it is.
 */
public final class TlsContexts {
  private static final Provider CRYPTO = new BouncyCastleProvider();
  private static final Provider JSSE = new BouncyCastleJsseProvider(false, new TlsCrypto(CRYPTO));
  private static final int SALT_BYTES = 20;
  private static final String TLS = "TLSv1.3";
  private static final List<String> SUITES =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

  private TlsContexts() {}

  /**
   * For the end that is dialled. It asks for a certificate: a good one makes the peer a member, a
   * bad one ends the handshake, none makes it an anonymous joiner.
   */
  public static SslContext server(NodeIdentity identity, PeerCheck peerCheck) {
    return server(identity, peerCheck, InstantSource.system());
  }

  /** As the other, with a clock for the certificates' validity. */
  public static SslContext server(NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return context(keys(identity), trust(identity, peerCheck, clock), false);
  }

  /** For a member that dials: shows its certificate, and believes members of its cluster only. */
  public static SslContext client(NodeIdentity identity, PeerCheck peerCheck) {
    return client(identity, peerCheck, InstantSource.system());
  }

  /** As the other, with a clock for the certificates' validity. */
  public static SslContext client(NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return context(keys(identity), trust(identity, peerCheck, clock), true);
  }

  /** As {@link #joiner(String, String)}, for a cluster of any name. */
  public static SslContext joiner(String caFingerprint) {
    return joiner(caFingerprint, null);
  }

  /**
   * For a host that is about to join: it has no certificate and knows its CA by the fingerprint
   * only. The server must show a chain that ends in the CA with that fingerprint, and verify.
   *
   * @param caFingerprint as in a join token: 64 lowercase hexadecimal digits
   * @param cluster the name the cluster must have, or null for any
   */
  public static SslContext joiner(String caFingerprint, @Nullable String cluster) {
    return context(
        new KeyManager[0],
        ClusterTrust.ofJoiner(caFingerprint, cluster, InstantSource.system()),
        true);
  }

  /** For a member that dials without presenting its certificate, which leaves its links alone. */
  public static SslContext anonymous(NodeIdentity identity, PeerCheck peerCheck) {
    return context(new KeyManager[0], trust(identity, peerCheck, InstantSource.system()), true);
  }

  private static ClusterTrust trust(
      NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return ClusterTrust.ofMember(identity.believed(), identity.cluster(), peerCheck, clock);
  }

  /** Not by Netty's builder, which first tries the JDK's own TLS out with an RSA key. */
  private static SslContext context(KeyManager[] keys, ClusterTrust trust, boolean dials) {
    try {
      SSLContext context = SSLContext.getInstance("TLS", JSSE);
      context.init(keys, new TrustManager[] {trust}, null);
      return new HybridSslContext(
          new JdkSslContext(
              context,
              dials,
              SUITES,
              IdentityCipherSuiteFilter.INSTANCE,
              (ApplicationProtocolConfig) null,
              dials ? ClientAuth.NONE : ClientAuth.OPTIONAL,
              new String[] {TLS},
              false));
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a TLS context from this identity", e);
    }
  }

  private static KeyManager[] keys(NodeIdentity identity) {
    // The store stays in memory. The format wants a password, and would stretch it 10,000 times.
    char[] password = {'w', 'e', 'f', 't'};
    PBEParameterSpec once = new PBEParameterSpec(new byte[SALT_BYTES], 1);
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setEntry(
          "node",
          new KeyStore.PrivateKeyEntry(
              identity.privateKey(),
              new X509Certificate[] {identity.certificate(), identity.caCertificate()}),
          new KeyStore.PasswordProtection(password, "PBEWithHmacSHA256AndAES_256", once));
      // Bouncy Castle's own: with the JDK's, its engines find no suite they can use.
      KeyManagerFactory factory = KeyManagerFactory.getInstance("PKIX", JSSE);
      factory.init(store, password);
      return factory.getKeyManagers();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException("cannot create TLS keys from this identity", e);
    }
  }
}
