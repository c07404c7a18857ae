package io.weft.node.bootstrap;

import io.netty.handler.ssl.SslContext;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.gossip.transport.netty.JoinClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MembershipView;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.identity.Sighting;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.overlay.agent.proto.JoinRequest;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tls.TlsContexts;
import io.weft.security.token.JoinToken;
import java.io.IOException;
import java.security.KeyPair;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/** Asks a token's cluster about the identity that this host already has. It changes no file. */
public final class Standing {
  private static final long QUERY_MILLIS = 3_000;

  private final WeftConfig settings;
  private final List<String> seeds;
  private final JoinToken token;
  private final NodeIdentity identity;
  private final boolean replace;
  private final @Nullable JoinReply seen;

  /**
   * Sends the query.
   *
   * @throws ApiException if the identity is out, and the token would not admit a new one
   */
  public Standing(WeftConfig settings, List<String> seeds, JoinToken token, boolean replace)
      throws IOException {
    this.settings = settings;
    this.seeds = seeds;
    this.token = token;
    this.replace = replace;
    identity = new HostFiles(settings.dataDir()).loadIdentity();
    seen = query();
    if (seen != null && isOut() && !seen.getError().isEmpty()) {
      throw new ApiException(
          ErrorKind.REFUSED, "this host was removed from its cluster, and " + seen.getError());
    }
  }

  private @Nullable JoinReply query() {
    byte[] request =
        request()
            .setSighting(
                Sighting.request(identity.id(), new IdentitySigner(identity)).getSighting())
            .build()
            .toByteArray();
    for (String seed : seeds) {
      try {
        PeerAddress address = HostBootstrap.addresses(List.of(seed), settings).getFirst();
        return JoinReply.parseFrom(JoinClient.ask(address, tls(), request, QUERY_MILLIS));
      } catch (IOException | ApiException _) {
        // A member must come up while its seeds are down, or have a later CA than the token.
      }
    }
    return null;
  }

  private SslContext tls() {
    return TlsContexts.joiner(token.caFingerprint(), identity.cluster());
  }

  private JoinRequest.Builder request() {
    KeyPair keys = new KeyPair(identity.certificate().getPublicKey(), identity.privateKey());
    return HostBootstrap.message(
            token, CertificateRequest.create(keys, identity.name()), identity.name(), settings)
        .setReplace(replace);
  }

  /** Whether an admin has said that the identity can never return. */
  public boolean isOut() {
    return seen != null && seen.getSighting().getOut();
  }

  /**
   * Replaces this host's namesake, if that was asked for and is still to do. Empty if no admin
   * responded.
   */
  public Optional<Admission> admission() {
    MembershipView view = HostBootstrap.view(identity, settings);
    return Optional.ofNullable(seen)
        .map(answer ->
            !replace || answer.getNamesake().isEmpty()
                ? answer
                : HostBootstrap.requestJoin(
                        HostBootstrap.addresses(seeds, settings), tls(), request().setRenewal(true))
                    .reply())
        .map(reply -> Admission.of(view, reply));
  }
}
