package io.weft.security.tls;

import io.netty.handler.ssl.SslContext;
import io.weft.security.identity.NodeIdentity;
import java.security.GeneralSecurityException;
import java.security.Provider;
import java.time.InstantSource;
import javax.net.ssl.KeyManager;
import javax.net.ssl.SSLContext;
import javax.net.ssl.TrustManager;
import org.bouncycastle.jce.provider.BouncyCastleProvider;
import org.bouncycastle.jsse.provider.BouncyCastleJsseProvider;
import org.jspecify.annotations.Nullable;

/**
 * Netty contexts for TLS 1.3 (RFC 8446) with cluster certificates, preferring hybrid X25519 and
 * ML-KEM-768 key exchange. Uses private Bouncy Castle providers, without registering them globally.
 */
public final class TlsContexts {
  private static final Provider CRYPTO = cryptoProvider();
  private static final Provider JSSE = new BouncyCastleJsseProvider(false, new TlsCrypto(CRYPTO));

  private TlsContexts() {}

  private static Provider cryptoProvider() {
    Provider provider = new BouncyCastleProvider();
    if (provider.getClass().getName().startsWith("io.weft.shaded.")) {
      ShadedLibraries.configure(provider);
    }
    return provider;
  }

  /**
   * Creates a server context. A client with a valid certificate is a member, one without a
   * certificate is an anonymous joiner, and one with an invalid certificate is rejected.
   */
  public static SslContext server(NodeIdentity identity, PeerCheck peerCheck) {
    return server(identity, peerCheck, InstantSource.system());
  }

  /** Creates a server context that checks validity against the given clock. */
  public static SslContext server(NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return context(keys(identity), trust(identity, peerCheck, clock), false);
  }

  /** Creates a client context that presents its certificate and trusts only cluster members. */
  public static SslContext client(NodeIdentity identity, PeerCheck peerCheck) {
    return client(identity, peerCheck, InstantSource.system());
  }

  /** Creates a client context that checks validity against the given clock. */
  public static SslContext client(NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return context(keys(identity), trust(identity, peerCheck, clock), true);
  }

  /**
   * Creates a client context for a joining host, which has no certificate. The server's chain must
   * end in the pinned CA.
   *
   * @param caFingerprint from the join token: 64 lowercase hexadecimal digits
   * @param cluster the required cluster name, or null for any
   */
  public static SslContext joiner(String caFingerprint, @Nullable String cluster) {
    return context(
        new KeyManager[0],
        ClusterTrust.ofJoiner(caFingerprint, cluster, InstantSource.system()),
        true);
  }

  /** Creates a client context that omits the member's certificate, so its links are unaffected. */
  public static SslContext anonymous(NodeIdentity identity, PeerCheck peerCheck) {
    return context(new KeyManager[0], trust(identity, peerCheck, InstantSource.system()), true);
  }

  private static ClusterTrust trust(
      NodeIdentity identity, PeerCheck peerCheck, InstantSource clock) {
    return ClusterTrust.ofMember(identity.believed(), identity.cluster(), peerCheck, clock);
  }

  private static SslContext context(KeyManager[] keys, ClusterTrust trust, boolean dials) {
    try {
      SSLContext context = SSLContext.getInstance("TLS", JSSE);
      context.init(keys, new TrustManager[] {trust}, null);
      return new HybridSslContext(context, dials);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create a TLS context from this host key", e);
    }
  }

  private static KeyManager[] keys(NodeIdentity identity) {
    try {
      return new KeyManager[] {new NodeKeyManager(identity, CRYPTO)};
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("cannot create TLS keys from this host key", e);
    }
  }
}
