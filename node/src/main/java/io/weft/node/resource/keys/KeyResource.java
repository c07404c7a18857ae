package io.weft.node.resource.keys;

import io.weft.node.api.view.CaRotationView;
import io.weft.node.api.view.KeysView;
import io.weft.node.api.view.PendingRotationsView;
import io.weft.node.api.view.RotationView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.TunnelRotation;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.keys.KeyCommands;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.Pem;
import io.weft.security.keyring.GossipKeys;
import java.security.cert.CertificateException;
import java.time.Instant;
import java.util.concurrent.CompletableFuture;

/** Serves key status and rotation. */
public final class KeyResource {
  private final CoreClient calls;

  public KeyResource(CoreClient calls) {
    this.calls = calls;
  }

  @Route(
      value = "GET /v1/keys",
      summary = "Get key status and rotation progress",
      description = "Covers the gossip key, tunnel keys and CA. No secrets are returned.")
  public KeysView getKeys() {
    return calls.keys(KeyViews::keys);
  }

  @Route(
      value = "GET /v1/keys/pending",
      summary = "Get the rotations that revocations still need",
      description = "The leader performs them automatically.")
  public PendingRotationsView getPendingRotations() {
    return calls.keys(core -> {
      boolean ca = core.caRotationPending();
      return new PendingRotationsView(
          ca, core.gossipRotationPending(), ca ? core.caRotationBlocker() : null);
    });
  }

  @Route(
      value = "POST /v1/ca/rotate",
      summary = "Rotate the CA",
      description = "Returns once started; GET /v1/keys shows the progress.")
  public CompletableFuture<CaRotationView> rotateCa() {
    ClusterCa next = ClusterCa.successor(calls.identity().caCertificate(), Instant.now());
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RotateCa(next, answer))
        .thenApply(answer -> calls.registry(RegistryView::hosts))
        .thenApply(hosts ->
            hosts.stream()
                .filter(host -> host.state() == HostState.ACTIVE)
                .map(Host::name)
                .sorted()
                .toList())
        .thenApply(names -> new CaRotationView(newestCaFingerprint(), names));
  }

  /** Read from the registry, because a forwarded rotation uses a CA that the voter generates. */
  private String newestCaFingerprint() {
    byte[] der = calls.registry(RegistryView::caCertificate).orElseThrow().toByteArray();
    try {
      return ClusterCa.fingerprint(Pem.certificate(der));
    } catch (CertificateException e) {
      throw new IllegalStateException("the registry's CA certificate is malformed", e);
    }
  }

  @Route(
      value = "POST /v1/keys/gossip/rotate",
      summary = "Rotate the gossip key",
      description = "Returns once started; GET /v1/keys shows the progress.")
  public CompletableFuture<RotationView> rotateGossipKey() {
    byte[] secret = GossipKeys.newSecret();
    return calls
        .<Integer>ask(answer -> new HostInput.RotateGossipKey(secret, answer))
        .thenApply(RotationView::new);
  }

  @Route(
      value = "POST /v1/keys/tunnels/rotate",
      summary = "Rotate the tunnel keys",
      description = "Returns once started; GET /v1/keys shows the progress.")
  public CompletableFuture<TunnelRotationView> rotateTunnelKeys() {
    return calls
        .<TunnelRotation>ask(HostInput.RotateTunnelKeys::new)
        .thenApply(before -> calls.cluster(core -> KeyViews.rotation(core, before)));
  }

  @Route(
      value = "POST /v1/keys/tunnels/epoch",
      summary = "Rotate the tunnel keys of all hosts",
      description = "Returns once started; GET /v1/keys shows the progress.")
  public CompletableFuture<TunnelRotationView> beginTunnelEpoch() {
    TunnelRotationView before =
        calls.keys(core -> KeyViews.rotation(core, core.nextTunnelRotation()));
    return calls.submit(new KeyCommands.BeginTunnelEpoch()).thenApply(done -> before);
  }
}
