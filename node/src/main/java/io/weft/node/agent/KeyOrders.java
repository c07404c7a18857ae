package io.weft.node.agent;

import io.weft.node.api.view.RotationView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.agent.TunnelRotation;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.security.keyring.GossipKeys;
import java.security.SecureRandom;
import java.util.concurrent.CompletableFuture;

/** What the API's commands that rotate gossip and tunnel keys do. */
final class KeyOrders {
  private final CoreCalls calls;
  private final SecureRandom random = new SecureRandom();

  KeyOrders(CoreCalls calls) {
    this.calls = calls;
  }

  CompletableFuture<RotationView> rotateGossipKey() {
    byte[] secret = new byte[GossipKeys.SECRET_BYTES];
    random.nextBytes(secret);
    return calls
        .<Integer>ask(answer -> new HostInput.RotateGossipKey(secret, answer))
        .thenApply(RotationView::new);
  }

  CompletableFuture<TunnelRotationView> rotateTunnelKeys() {
    return calls
        .<TunnelRotation>ask(HostInput.RotateTunnelKeys::new)
        .thenApply(before -> calls.look(core -> KeyViews.rotation(core, before)));
  }

  CompletableFuture<TunnelRotationView> beginTunnelEpoch() {
    TunnelRotationView before =
        calls.look(core -> KeyViews.rotation(core, core.nextTunnelRotation()));
    return calls.submit(new RegistryCommand.BeginTunnelEpoch()).thenApply(done -> before);
  }
}
