package io.weft.security.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import java.util.List;
import javax.net.ssl.SSLContext;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLSessionContext;
import org.bouncycastle.jsse.BCSSLEngine;
import org.bouncycastle.jsse.BCSSLParameters;

/**
 * Creates TLS 1.3 engines that prefer hybrid key exchange. Netty's own context cannot set that, and
 * it would also initialize the JDK's TLS and parse the system's trust store, which Weft never uses.
 */
final class HybridSslContext extends SslContext {
  /** X25519 and ML-KEM-768 together (draft-ietf-tls-ecdhe-mlkem), group 0x11EC. */
  static final String HYBRID = "X25519MLKEM768";

  /** The supported TLS groups. P-256 is required because the certificates use it. */
  private static final String[] GROUPS = {HYBRID, "x25519", "secp256r1"};

  /** The key shares in the ClientHello, so that hybrid key exchange needs no second round trip. */
  private static final String[] EARLY_KEY_SHARES = {HYBRID};

  private static final List<String> SUITES =
      List.of("TLS_AES_256_GCM_SHA384", "TLS_CHACHA20_POLY1305_SHA256", "TLS_AES_128_GCM_SHA256");

  private final SSLContext context;
  private final boolean client;

  HybridSslContext(SSLContext context, boolean client) {
    this.context = context;
    this.client = client;
  }

  @Override
  public boolean isClient() {
    return client;
  }

  @Override
  public List<String> cipherSuites() {
    return SUITES;
  }

  @Override
  @SuppressWarnings("deprecation") // Netty requires this method
  public io.netty.handler.ssl.ApplicationProtocolNegotiator applicationProtocolNegotiator() {
    return List::of;
  }

  @Override
  public SSLSessionContext sessionContext() {
    return client ? context.getClientSessionContext() : context.getServerSessionContext();
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator) {
    return configure(context.createSSLEngine());
  }

  @Override
  public SSLEngine newEngine(ByteBufAllocator allocator, String peerHost, int peerPort) {
    return configure(context.createSSLEngine(peerHost, peerPort));
  }

  private SSLEngine configure(SSLEngine engine) {
    if (!(engine instanceof BCSSLEngine hybridEngine)) {
      throw new IllegalStateException("not a Bouncy Castle engine: " + engine.getClass());
    }
    engine.setUseClientMode(client);
    engine.setEnabledProtocols(new String[] {"TLSv1.3"});
    engine.setEnabledCipherSuites(SUITES.toArray(String[]::new));
    engine.setWantClientAuth(!client); // a joining host has no certificate yet
    BCSSLParameters parameters = hybridEngine.getParameters();
    parameters.setNamedGroups(GROUPS);
    parameters.setUseNamedGroupsOrder(true);
    if (isClient()) {
      parameters.setEarlyKeyShares(EARLY_KEY_SHARES);
    }
    hybridEngine.setParameters(parameters);
    return engine;
  }
}
