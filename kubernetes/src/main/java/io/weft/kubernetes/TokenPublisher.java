package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.node.api.ApiClient;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.control.CoreClient;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Role;
import io.weft.security.token.InvalidTokenException;
import io.weft.security.token.JoinToken;
import java.time.Duration;
import java.util.List;

/** Keeps a usable join token and live seeds in the {@link JoinSecret}. */
final class TokenPublisher {
  private static final Duration LIFETIME = Duration.ofHours(2);
  private static final int USES = 1_000;
  private static final int SEEDS = 5;

  private final KubernetesClient client;
  private final CoreClient calls;
  private final ApiClient api;
  private final Role role;

  /**
   * The last token created. It is reused, so that failing writes to the Secret do not fill the
   * registry with tokens.
   */
  private String created = "";

  TokenPublisher(KubernetesClient client, CoreClient calls, ApiClient api, Role role) {
    this.role = role;
    this.client = client;
    this.calls = calls;
    this.api = api;
  }

  void reconcile(JoinSecret secret, ClusterState state) {
    String token = secret.token();
    if (!usable(token, state)) {
      if (!usable(created, state)) {
        created =
            api.createToken(
                    new TokenRequest(
                        LIFETIME.toMillis(),
                        USES,
                        role.label(),
                        role == Role.WORKER ? NodeRoles.LIMITS : null))
                .token();
      }
      token = created;
    }
    String cluster = state.identity().cluster();
    List<String> seeds =
        state.byPreference().limit(SEEDS).map(member -> member.address().toString()).toList();
    boolean changed =
        !token.equals(secret.token())
            || !seeds.equals(secret.seeds())
            || !cluster.equals(secret.cluster());
    // The minority side of a partition has a coordinator too.
    if (changed && !calls.confirm().stale()) {
      secret.replace(client, cluster, token, seeds);
    }
  }

  private boolean usable(String text, ClusterState state) {
    JoinToken token;
    try {
      token = JoinToken.parse(text);
    } catch (InvalidTokenException _) {
      return false;
    }
    long neededUntil = System.currentTimeMillis() + LIFETIME.toMillis() / 2;
    return token.caFingerprint().equals(state.identity().caFingerprint())
        && calls.registry(RegistryView::tokens).stream()
            .anyMatch(t ->
                t.id().equals(token.id())
                    && t.grant().role() == role
                    && !t.revoked()
                    && t.usesLeft() > 0
                    && t.expiresAtMillis() > neededUntil);
  }
}
