package io.weft.security.tls;

import io.weft.security.identity.NodeIdentity;
import java.net.Socket;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.Principal;
import java.security.PrivateKey;
import java.security.Provider;
import java.security.cert.X509Certificate;
import java.security.spec.PKCS8EncodedKeySpec;
import java.util.Arrays;
import java.util.List;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.X509ExtendedKeyManager;
import org.jspecify.annotations.Nullable;

/**
 * Presents a node's one certificate. The key is converted for the provider once: given the JDK's
 * key, Bouncy Castle rebuilds the curve's multiplication table in every handshake.
 */
final class NodeKeyManager extends X509ExtendedKeyManager {
  private static final String ALIAS = "node";

  /** The accepted key type names. In TLS 1.3, Bouncy Castle appends the curve to the name. */
  private static final List<String> KEY_TYPES = List.of("EC", "EC/secp256r1");

  private final NodeIdentity identity;
  private final PrivateKey key;

  NodeKeyManager(NodeIdentity identity, Provider provider) throws GeneralSecurityException {
    this.identity = identity;
    this.key =
        KeyFactory.getInstance("EC", provider)
            .generatePrivate(new PKCS8EncodedKeySpec(identity.privateKey().getEncoded()));
  }

  /** A peer that asks for another cluster's certificate gets none. */
  private @Nullable String alias(Principal @Nullable [] issuers, String... keyTypes) {
    boolean accepted =
        issuers == null
            || issuers.length == 0
            || Arrays.asList(issuers).contains(identity.certificate().getIssuerX500Principal());
    return accepted && Arrays.stream(keyTypes).anyMatch(KEY_TYPES::contains) ? ALIAS : null;
  }

  @Override
  public X509Certificate[] getCertificateChain(String alias) {
    return new X509Certificate[] {identity.certificate(), identity.caCertificate()};
  }

  @Override
  public PrivateKey getPrivateKey(String alias) {
    return key;
  }

  @Override
  public @Nullable String chooseEngineClientAlias(
      String[] keyTypes, Principal[] issuers, SSLEngine engine) {
    return alias(issuers, keyTypes);
  }

  @Override
  public @Nullable String chooseEngineServerAlias(
      String keyType, Principal[] issuers, SSLEngine engine) {
    return alias(issuers, keyType);
  }

  @Override
  public @Nullable String chooseClientAlias(String[] keyTypes, Principal[] issuers, Socket socket) {
    return alias(issuers, keyTypes);
  }

  @Override
  public @Nullable String chooseServerAlias(String keyType, Principal[] issuers, Socket socket) {
    return alias(issuers, keyType);
  }

  @Override
  public String @Nullable [] getClientAliases(String keyType, Principal[] issuers) {
    return getServerAliases(keyType, issuers);
  }

  @Override
  public String @Nullable [] getServerAliases(String keyType, Principal[] issuers) {
    return alias(issuers, keyType) == null ? null : new String[] {ALIAS};
  }
}
