package io.weft.overlay.registry.hosts;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Done;
import io.weft.overlay.registry.CommandResult.HostAnswer;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.CommandResult.TokenAnswer;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.hosts.TokenCommands.CreateToken;
import io.weft.overlay.registry.hosts.TokenCommands.RevokeToken;
import io.weft.overlay.registry.hosts.TokenCommands.UseToken;
import io.weft.overlay.registry.keys.CaRules;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.security.MessageDigest;
import java.util.Comparator;
import java.util.List;
import java.util.Objects;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/** The rules for join tokens. */
public final class TokenRules {
  private TokenRules() {}

  static CommandResult create(RegistryData data, CreateToken c) {
    Refused bad = CaRules.underWay(data);
    bad = bad != null ? bad : Refusals.tokenId(c.id());
    bad = bad != null ? bad : GrantSyntax.check(c.grant());
    bad = bad != null ? bad : Refusals.blob("the secret's hash", c.secretHash());
    if (bad != null) {
      return bad;
    }
    if (c.uses() < 1 || c.uses() > RegistryLimits.MAX_TOKEN_USES) {
      return Refusals.invalid(
          "a token allows 1 to %d joins, not %d"
              .formatted(RegistryLimits.MAX_TOKEN_USES, c.uses()));
    }
    if (c.expiresAtMillis() <= data.timeMillis) {
      return Refusals.invalid("a token cannot expire in the past");
    }
    if (data.tokens.containsKey(c.id())) {
      return new Refused(RefusalCode.EXISTS, "token %s already exists".formatted(c.id()));
    }
    if (data.tokens.size() >= RegistryLimits.MAX_TOKENS) {
      // Only when full, so that an expired token is still reported as expired.
      data.tokens.values().removeIf(t -> t.expiresAtMillis() <= data.timeMillis);
    }
    if (data.tokens.size() >= RegistryLimits.MAX_TOKENS
        && Capability.TOKEN_EVICTION.availableAt(data.featureLevel)) {
      // Only one goes, because a host that has just used a token up may still retry its join.
      data.tokens.values().stream()
          .filter(t -> t.usesLeft() == 0)
          .min(Comparator.comparingLong(Token::expiresAtMillis).thenComparing(Token::id))
          .ifPresent(t -> data.tokens.remove(t.id()));
    }
    if (data.tokens.size() >= RegistryLimits.MAX_TOKENS) {
      return new Refused(
          RefusalCode.LIMIT,
          "%d tokens are valid already; wait until some expire".formatted(data.tokens.size()));
    }
    Token token =
        new Token(
            c.id(),
            c.secretHash(),
            c.expiresAtMillis(),
            c.uses(),
            new TreeSet<>(),
            false,
            c.grant());
    data.put(token);
    return new Done(new TokenAnswer(token));
  }

  static CommandResult use(RegistryData data, UseToken c) {
    Token token = data.tokens.get(c.id());
    Refused bad = checkValid(token, c.secretHash(), data.timeMillis);
    bad = bad != null ? bad : HostRules.mayRegister(data, c.host(), c.hostName());

    if (token == null || bad != null) {
      return Objects.requireNonNull(bad);
    }
    Host known = data.hosts.get(c.host());
    if (known != null && !known.grant().isWorker() && token.grant().isWorker()) {
      return new Refused(
          RefusalCode.FORBIDDEN,
          "host %s is registered as an admin, so it needs a token with the admin role; or run 'weft node demote' for it first"
              .formatted(known.name()));
    }
    if (known == null
        && token.grant().isWorker()
        && data.hosts.values().stream()
            .anyMatch(h ->
                h.name().equals(c.hostName())
                    && h.state() == HostState.ACTIVE
                    && !h.grant().isWorker())) {
      return new Refused(
          RefusalCode.EXISTS,
          "an admin is already named %s; choose another name with --set name=NAME, or take its place with an admin's token and 'weft up --replace'"
              .formatted(c.hostName()));
    }
    // Last, because mayRegister prunes hosts, and every release must apply an entry alike.
    bad = checkUses(token, c.host());
    if (bad != null) {
      return bad;
    }
    countUse(data, token, c.host());
    Host host = HostRules.activate(data, c.host(), c.hostName());
    // A renewal changes no limits, and never promotes.
    if (known == null) {
      host = host.withGrant(token.grant());
      data.put(host);
    }
    return new Done(new HostAnswer(host));
  }

  /** Why a token, which is null if unknown, does not admit this host. */
  public static @Nullable Refused check(
      @Nullable Token token, Blob secretHash, NodeId host, long nowMillis) {
    Refused bad = checkValid(token, secretHash, nowMillis);
    return token == null || bad != null ? bad : checkUses(token, host);
  }

  private static @Nullable Refused checkValid(
      @Nullable Token token, Blob secretHash, long nowMillis) {
    // The same error for an unknown ID and a wrong secret prevents enumeration.
    if (token == null
        || !MessageDigest.isEqual(token.secretHash().toByteArray(), secretHash.toByteArray())) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "this cluster knows no such token; create one with 'weft token create' on an admin");
    }
    if (token.revoked()) {
      return new Refused(
          RefusalCode.TOKEN_REVOKED,
          "the token was revoked; create another with 'weft token create' on an admin");
    }
    if (token.expiresAtMillis() <= nowMillis) {
      return new Refused(
          RefusalCode.TOKEN_EXPIRED,
          "the token has expired; create another with 'weft token create' on an admin");
    }

    return null;
  }

  private static @Nullable Refused checkUses(Token token, NodeId host) {
    return token.usesLeft() > 0 || token.usedBy().contains(host)
        ? null
        : new Refused(
            RefusalCode.TOKEN_USED_UP,
            "this token is used up; create another with 'weft token create' on an admin, one for several hosts with --uses N");
  }

  static void countUse(RegistryData data, Token token, NodeId host) {
    SortedSet<NodeId> usedBy = new TreeSet<>(token.usedBy());
    if (usedBy.add(host)) {
      data.put(
          new Token(
              token.id(),
              token.secretHash(),
              token.expiresAtMillis(),
              token.usesAllowed(),
              usedBy,
              false,
              token.grant()));
    }
  }

  /** Revokes the tokens that a departing host has used. An admin may have created or seen any. */
  static void revokeHeldBy(RegistryData data, Host host) {
    // Not at a later ban: an upgrade must keep the tokens that were created since the host
    // departed.
    boolean all = host.state() == HostState.ACTIVE && !host.grant().isWorker();
    List.copyOf(data.tokens.values()).stream()
        .filter(token -> !token.revoked() && (all || token.usedBy().contains(host.id())))
        .forEach(token -> data.put(token.asRevoked()));
  }

  static CommandResult revoke(RegistryData data, RevokeToken c) {
    Token token = data.tokens.get(c.id());
    if (token == null) {
      return new Refused(RefusalCode.UNKNOWN, "there is no token %s".formatted(c.id()));
    }
    Token revoked = token.asRevoked();
    data.put(revoked);
    return new Done(new TokenAnswer(revoked));
  }
}
