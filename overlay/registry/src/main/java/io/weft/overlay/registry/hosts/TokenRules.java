package io.weft.overlay.registry.hosts;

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
import java.util.SortedSet;
import java.util.TreeSet;

/** The rules for join tokens. */
final class TokenRules {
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
    // The same error for an unknown ID and a wrong secret prevents enumeration.
    if (token == null
        || !MessageDigest.isEqual(token.secretHash().toByteArray(), c.secretHash().toByteArray())) {
      return new Refused(
          RefusalCode.UNKNOWN,
          "this cluster knows no such token; create one with 'weft token create' on an admin");
    }
    if (token.revoked()) {
      return new Refused(
          RefusalCode.TOKEN_REVOKED,
          "the token was revoked; create another with 'weft token create' on an admin");
    }
    if (token.expiresAtMillis() <= data.timeMillis) {
      return new Refused(
          RefusalCode.TOKEN_EXPIRED,
          "the token has expired; create another with 'weft token create' on an admin");
    }
    Refused bad = HostRules.mayRegister(data, c.host(), c.hostName());
    if (bad != null) {
      return bad;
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
            .anyMatch(
                h ->
                    h.name().equals(c.hostName())
                        && h.state() == HostState.ACTIVE
                        && !h.grant().isWorker())) {
      return new Refused(
          RefusalCode.EXISTS,
          "an admin is already named %s; choose another name with --set name=NAME"
              .formatted(c.hostName()));
    }
    if (!token.usedBy().contains(c.host())) {
      if (token.usesLeft() == 0) {
        return new Refused(
            RefusalCode.TOKEN_USED_UP,
            "this token is used up; create another with 'weft token create' on an admin, one for"
                + " several hosts with --uses N");
      }
      SortedSet<NodeId> usedBy = new TreeSet<>(token.usedBy());
      usedBy.add(c.host());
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

    Host host = HostRules.activate(data, c.host(), c.hostName());
    // A renewal changes no limits, and never promotes.
    if (known == null) {
      host = host.withGrant(token.grant());
      data.put(host);
    }
    return new Done(new HostAnswer(host));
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
