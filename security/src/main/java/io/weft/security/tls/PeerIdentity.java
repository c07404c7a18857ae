package io.weft.security.tls;

import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeCertificate;
import io.weft.security.identity.NodeId;
import java.security.cert.Certificate;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import java.util.Optional;
import javax.net.ssl.SSLPeerUnverifiedException;
import javax.net.ssl.SSLSession;

/**
 * Reads the peer's identity from a completed handshake. The caller must check that it is the
 * intended peer.
 */
public final class PeerIdentity {
  private PeerIdentity() {}

  /** The peer's ID; empty if it presented no certificate, like a joining host. */
  public static Optional<NodeId> of(SSLSession session) {
    return certificateOf(session).map(NodeCertificate::id);
  }

  /** The peer's certificate subject; empty if it presented none. */
  public static Optional<NodeCertificate> certificateOf(SSLSession session) {
    return leaf(session)
        .map(leaf -> {
          try {
            return NodeCertificate.of(leaf);
          } catch (CertificateException e) {
            throw new IllegalStateException(
                "the handshake accepted an invalid node certificate", e);
          }
        });
  }

  /** The role in the peer's certificate, if it has one. */
  public static Optional<CertifiedRole> roleOf(SSLSession session) {
    return leaf(session).flatMap(CertifiedRole::of);
  }

  private static Optional<X509Certificate> leaf(SSLSession session) {
    try {
      Certificate[] chain = session.getPeerCertificates();
      return chain.length > 0 && chain[0] instanceof X509Certificate leaf
          ? Optional.of(leaf)
          : Optional.empty();
    } catch (SSLPeerUnverifiedException e) {
      return Optional.empty();
    }
  }
}
