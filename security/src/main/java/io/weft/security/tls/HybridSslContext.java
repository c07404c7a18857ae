package io.weft.security.tls;

import io.netty.handler.ssl.DelegatingSslContext;
import io.netty.handler.ssl.SslContext;
import javax.net.ssl.SSLEngine;
import org.bouncycastle.jsse.BCSSLEngine;
import org.bouncycastle.jsse.BCSSLParameters;

/**
 * Makes each engine prefer hybrid key exchange. Neither Netty nor the JDK can set this on a
 * context.
 */
final class HybridSslContext extends DelegatingSslContext {
  /** X25519 and ML-KEM-768 together (draft-ietf-tls-ecdhe-mlkem), group 0x11EC. */
  static final String HYBRID = "X25519MLKEM768";

  /** P-256 is required because the certificates use it. */
  private static final String[] GROUPS = {HYBRID, "x25519", "secp256r1"};

  /** Sent with the first flight, so that the hybrid costs no second round trip. */
  private static final String[] EARLY_KEY_SHARES = {HYBRID};

  HybridSslContext(SslContext context) {
    super(context);
  }

  @Override
  protected void initEngine(SSLEngine engine) {
    if (!(engine instanceof BCSSLEngine hybridEngine)) {
      throw new IllegalStateException("not a Bouncy Castle engine: " + engine.getClass());
    }
    BCSSLParameters parameters = hybridEngine.getParameters();
    parameters.setNamedGroups(GROUPS);
    parameters.setUseNamedGroupsOrder(true);
    if (isClient()) {
      parameters.setEarlyKeyShares(EARLY_KEY_SHARES);
    }
    hybridEngine.setParameters(parameters);
  }
}
