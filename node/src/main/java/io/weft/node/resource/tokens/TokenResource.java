package io.weft.node.resource.tokens;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.TokensView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.Grants;
import io.weft.node.datadir.HostFiles;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.hosts.TokenCommands;
import io.weft.security.token.JoinToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.locks.LockSupport;

/** Serves join tokens. */
public final class TokenResource {
  private static final Duration MAX_TTL = Duration.ofDays(365);

  private static final Duration CA_TIMEOUT = Duration.ofSeconds(30);
  private static final Duration CA_POLL = Duration.ofMillis(200);
  private final SecureRandom random = new SecureRandom();
  private final CoreClient calls;
  private final Path dataDir;

  public TokenResource(CoreClient calls, Path dataDir) {
    this.calls = calls;
    this.dataDir = dataDir;
  }

  @Route(
      value = "POST /v1/tokens",
      summary = "Create a join token",
      description = "The secret is returned only once.")
  public CompletableFuture<TokenView> createToken(TokenRequest request) {
    if (request.ttlMillis() < 1_000 || request.ttlMillis() > MAX_TTL.toMillis()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "token lifetime must be 1 second to %d days".formatted(MAX_TTL.toDays()));
    }
    awaitCa();
    JoinToken token = JoinToken.create(calls.identity().caFingerprint(), random);
    Instant expires = Instant.now().plusMillis(request.ttlMillis());
    return calls
        .submit(
            new TokenCommands.CreateToken(
                token.id(),
                Blob.of(token.secretHash()),
                expires.toEpochMilli(),
                request.uses(),
                Grants.parse(request.role(), request.limits())))
        .thenApply(answer -> new TokenView(token.format(), expires.toString(), request.uses()));
  }

  @Route(
      value = "GET /v1/tokens",
      summary = "List join tokens",
      description = "Secrets are omitted.")
  public TokensView listTokens(@Param(name = "local", description = Param.LOCAL) boolean local) {
    FreshnessView freshness = calls.freshness(local);
    return new TokensView(
        calls.registry(RegistryView::tokens).stream().map(TokenResource::status).toList(),
        freshness.stale(),
        freshness.ageSeconds());
  }

  @Route(
      value = "POST /v1/tokens/{token}/revoke",
      summary = "Revoke a join token by its ID",
      description = "Hosts that joined with it stay in the cluster.")
  public CompletableFuture<TokenStatusView> revokeToken(
      @Param(name = "token", description = "The token ID.") String id) {
    // Checked here so that a pasted secret reaches neither the Raft log nor an error message.
    if (!id.matches("[a-z0-9]{" + JoinToken.ID_CHARACTERS + "}")) {
      throw new ApiException(ErrorKind.USAGE, "invalid token ID: use one from 'weft token ls'");
    }
    // A script that revokes the token of "weft up" means to close the cluster to all hosts.
    Optional<String> twin =
        savedId(HostFiles.JOIN_TOKEN)
            .filter(id::equals)
            .flatMap(_ -> savedId(HostFiles.WORKER_TOKEN))
            .filter(other ->
                calls.registry(RegistryView::tokens).stream()
                    .anyMatch(token -> token.id().equals(other)));
    return twin.isEmpty() ? revoke(id) : revoke(twin.get()).thenCompose(_ -> revoke(id));
  }

  /**
   * Waits for an admin's departure or a CA rotation to end, since either would invalidate a new
   * token.
   */
  private void awaitCa() {
    long end = System.nanoTime() + CA_TIMEOUT.toNanos();
    while (!calls.confirm().stale()
        && System.nanoTime() - end < 0
        && calls.read(core ->
            core.registry().caRotation().isUnderWay()
                || core.registry().awaitingBan().stream().anyMatch(host -> !host.grant().isWorker())
                || (core.caRotationPending() && core.caRotationBlocker() == null))) {
      LockSupport.parkNanos(CA_POLL.toNanos());
    }
  }

  private CompletableFuture<TokenStatusView> revoke(String id) {
    return calls
        .submit(new TokenCommands.RevokeToken(id))
        .thenApply(answer -> status(((CommandResult.TokenAnswer) answer).token()));
  }

  /** The ID of a token that {@code weft up} saved on this host. */
  private Optional<String> savedId(String file) {
    try {
      String token = Files.readString(dataDir.resolve(file), StandardCharsets.ISO_8859_1);
      return Optional.of(token.strip().split("[.]", 2)[0]);
    } catch (IOException _) {
      return Optional.empty();
    }
  }

  private static TokenStatusView status(Token token) {
    Instant expires = Instant.ofEpochMilli(token.expiresAtMillis());
    String state = "valid";
    if (token.revoked()) {
      state = "revoked";
    } else if (token.usesLeft() == 0) {
      state = "used";
    } else if (!expires.isAfter(Instant.now())) {
      state = "expired";
    }
    return new TokenStatusView(
        token.id(),
        state,
        expires.toString(),
        token.usesAllowed(),
        token.usedBy().stream().map(node -> node.hex()).toList(),
        token.grant().role().label(),
        Grants.limits(token.grant()));
  }
}
