package io.weft.overlay.registry.state;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.security.identity.NodeId;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/** Shared validation; each check returns null on success. */
public final class Refusals {
  private static final Pattern HOST_NAME = Pattern.compile("[A-Za-z0-9][A-Za-z0-9._-]{0,62}");
  private static final Pattern LABEL = Pattern.compile("[a-z0-9][a-z0-9_.-]{0,62}");
  private static final Pattern TOKEN_ID = Pattern.compile("[A-Za-z0-9_-]{1,64}");

  private Refusals() {}

  public static Refused invalid(String message) {
    return new Refused(RefusalCode.INVALID, message);
  }

  public static @Nullable Refused hostName(String name) {
    return HOST_NAME.matcher(name).matches()
        ? null
        : invalid(
            "a host's name has 1 to 63 letters, digits, '.', '_' or '-' and begins with a letter or"
                + " digit");
  }

  public static @Nullable Refused label(String what, String name) {
    return LABEL.matcher(name).matches()
        ? null
        : invalid(
            "a %s's name has 1 to 63 lowercase letters, digits, '.', '_' or '-' and begins with a"
                    .formatted(what)
                + " letter or digit");
  }

  public static @Nullable Refused tokenId(String id) {
    return TOKEN_ID.matcher(id).matches() ? null : invalid("a token's id has 1 to 64 characters");
  }

  public static @Nullable Refused blob(String what, Blob blob) {
    return blob.size() >= 1 && blob.size() <= RegistryLimits.MAX_BLOB_BYTES
        ? null
        : invalid(
            "%s has %d bytes; 1 to %d are allowed"
                .formatted(what, blob.size(), RegistryLimits.MAX_BLOB_BYTES));
  }

  /** Requires a known, unrevoked host; it may have left or be fenced. */
  public static @Nullable Refused knownHost(RegistryData data, NodeId id) {
    Host host = data.hosts.get(id);
    if (host == null) {
      return unknown(id);
    }
    if (host.state() == HostState.REVOKED) {
      return revoked(id);
    }
    return null;
  }

  /** Requires a host that may vote and hold the CA key. */
  public static @Nullable Refused knownAdmin(RegistryData data, NodeId id) {
    Host host = data.hosts.get(id);
    return host != null && host.grant().isWorker()
        ? new Refused(
            RefusalCode.FORBIDDEN,
            "voting and holding the CA key require the admin role, but host %s is a worker; run 'weft node promote' for it first"
                .formatted(host.name()))
        : knownHost(data, id);
  }

  /** Requires an active host, which may lease addresses. */
  public static @Nullable Refused activeHost(RegistryData data, NodeId id) {
    Refused bad = knownHost(data, id);
    Host host = data.hosts.get(id);
    if (bad == null && host != null && host.state() != HostState.ACTIVE) {
      return new Refused(
          RefusalCode.WRONG_PHASE,
          "host %s has left or was removed; it must re-register before leasing addresses"
              .formatted(host.name()));
    }
    return bad;
  }

  /**
   * The refusal shortly after a recovery, when resources that the registry lost may still be in
   * use.
   */
  public static Refused recovering(RegistryData data, String why) {
    return new Refused(
        RefusalCode.WRONG_PHASE,
        "the registry was recovered a short time ago, and "
            + why.formatted(Math.ceilDiv(data.recoveryUntilMillis - data.timeMillis, 1000)));
  }

  public static Refused noNetwork(RegistryData data, String name) {
    return new Refused(
        RefusalCode.UNKNOWN,
        Network.notFound(name, data.networks.all().stream().map(Network::name)));
  }

  public static Refused unknown(NodeId id) {
    return new Refused(
        RefusalCode.UNKNOWN,
        "host %s is not registered; join it with a token first".formatted(id.shortForm()));
  }

  public static Refused revoked(NodeId id) {
    return new Refused(
        RefusalCode.HOST_REVOKED,
        "host %s has left, or was removed or revoked; to readmit it, run 'weft up ADDRESS --token TOKEN --replace' on it"
            .formatted(id.shortForm()));
  }

  public static Refused leaseLimit() {
    return new Refused(
        RefusalCode.LIMIT,
        "the limit of %d leases is reached; remove unused networks or hosts"
            .formatted(RegistryLimits.MAX_LEASES));
  }
}
