package io.weft.overlay.agent.replication;

import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.state.Directory;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.Blob;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeId;
import java.security.GeneralSecurityException;
import java.security.InvalidKeyException;
import java.security.PublicKey;
import java.time.Instant;
import org.jspecify.annotations.Nullable;

/** The cluster's CA, on a host that holds its key. */
public final class LocalCa {
  private final HostContext context;
  private final Directory directory;
  private final RegistryReplica replica;
  private @Nullable ClusterCa ca;
  private Blob opened = Blob.EMPTY;

  LocalCa(HostContext context, Directory directory, RegistryReplica replica) {
    this.context = context;
    this.directory = directory;
    this.replica = replica;
  }

  /**
   * The time for certificates. The log's time stands still when idle and lags after a clock jump.
   */
  public Instant now() {
    return Instant.ofEpochMilli(Math.max(context.out().wallMillis(), replica.view().timeMillis()));
  }

  /** The signing CA, or null if this host has no CA key or holds it only as a standby. */
  public @Nullable ClusterCa ca() {
    Blob wrapped =
        replica.view().isStandby(context.self)
            ? null
            : replica.view().wrappedCaKey(context.self).orElse(null);
    if (wrapped == null || !wrapped.equals(opened)) {
      ca = null; // another votes in this host's place and signs, or the CA was replaced
    }
    if (wrapped != null && ca == null) {
      try {
        ca = CaCustody.unwrap(wrapped.toByteArray(), context.identity);
        opened = wrapped;
      } catch (GeneralSecurityException e) {
        context.event("ca-refused", context.self.shortForm(), String.valueOf(e.getMessage()));
      }
    }
    return ca;
  }

  /** Encrypts a CA's key for a voter; null while the voter's public key is unknown. */
  public @Nullable Blob sealed(ClusterCa shared, NodeId voter) {
    byte[] key =
        voter.equals(context.self)
            ? context.identity.certificate().getPublicKey().getEncoded()
            : directory.publicKey(voter);
    if (key == null) {
      return null;
    }
    try {
      PublicKey publicKey = KeyPairs.publicKey(key);
      return NodeId.of(publicKey).equals(voter) ? Blob.of(CaCustody.wrap(shared, publicKey)) : null;
    } catch (InvalidKeyException | IllegalArgumentException e) {
      context.event(
          "ca-refused", directory.nameOf(voter), "its public key is unusable: " + e.getMessage());
      return null;
    }
  }
}
