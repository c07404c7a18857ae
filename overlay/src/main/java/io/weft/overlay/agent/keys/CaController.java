package io.weft.overlay.agent.keys;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.replication.LocalCa;
import io.weft.overlay.agent.replication.Proposer;
import io.weft.overlay.agent.replication.Voters;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CaRotation;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.keys.CaCommands;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.InvalidRequestException;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.Pem;
import java.security.KeyPair;
import java.security.cert.CertificateException;
import java.security.cert.X509Certificate;
import org.jspecify.annotations.Nullable;

/**
 * Performs this host's part of a {@link CaRotation}. Each step is persisted before it is reported,
 * and is never undone by a stale replica after a crash.
 */
public final class CaController implements Controller {
  static final long RETRY_MILLIS = 500;

  private final HostContext context;
  private final PeerAccess access;
  private final Links links;
  private final Topology topology;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Proposer proposer;
  private final LocalCa localCa;

  private CaRotation seen = CaRotation.NONE;

  /** The last rotation whose failure was reported. */
  private int refused = -1;

  private long retryNanos = Long.MAX_VALUE;
  private long renewNanos = Long.MIN_VALUE;
  private boolean reporting;
  private boolean retiring;
  private int turns;

  public CaController(ClusterContext cluster) {
    this.context = cluster.context();
    this.access = cluster.access();
    this.links = cluster.links();
    this.topology = cluster.topology();
    this.voters = cluster.voters();
    this.replica = cluster.replica();
    this.proposer = cluster.proposer();
    this.localCa = cluster.localCa();
  }

  @Override
  public void subscribe(Bus bus) {
    bus.onMessage(
        BodyCase.RENEWAL_REQUEST,
        (peer, m) -> onRenewalRequest(peer, m.getRenewalRequest().toByteArray()));
    bus.onMessage(BodyCase.RENEWAL, (_, m) -> renewed(m.getRenewal().toByteArray()));
  }

  /**
   * The statement that a CA signs for its successor, so that a member serving the replica cannot
   * substitute its own CA.
   */
  public static String endorsement(X509Certificate next) {
    return "weft CA is followed by " + ClusterCa.fingerprint(next);
  }

  @Override
  public void runDue() {
    CaRotation rotation = replica.view().caRotation();
    boolean unchanged = rotation.equals(seen);
    seen = rotation;
    if (unchanged && retryNanos > context.now()) {
      return;
    }
    retryNanos = Long.MAX_VALUE;
    if (rotation.unrenewed().contains(context.self)) {
      retryNanos = context.inMillis(RETRY_MILLIS);
      follow(rotation);
    } else if (!rotation.isUnderWay()) {
      retire(rotation);
    }
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // runs in every step; runDue compares the contents
  public boolean isDirty() {
    return replica.view().caRotation() != seen;
  }

  private void follow(CaRotation rotation) {
    if (isPresentCa(context.identity.caCertificate())) {
      report(rotation, true);
    } else if (isPresentCa(context.identity.otherCa()) || trust(rotation)) {
      if (rotation.unaware().contains(context.self)) {
        report(rotation, false);
      } else if (rotation.unaware().isEmpty() && renewNanos <= context.now()) {
        renewNanos = retryNanos;
        renew();
      }
    }
  }

  private boolean isPresentCa(@Nullable X509Certificate ca) {
    return is(ca, replica.view().caCertificate().orElse(Blob.EMPTY));
  }

  private static boolean is(@Nullable X509Certificate ca, Blob der) {
    return ca != null && Blob.of(Pem.der(ca)).equals(der);
  }

  private boolean trust(CaRotation rotation) {
    NodeIdentity own = context.identity;
    try {
      X509Certificate next =
          Pem.certificate(replica.view().caCertificate().orElse(Blob.EMPTY).toByteArray());
      if (ClusterCa.vouched(
          own.caCertificate(), endorsement(next), rotation.endorsement().toByteArray())) {
        return install(own.believing(next));
      }
      refuse("the new CA is not signed by this host's CA");
    } catch (CertificateException e) {
      refuse("the new CA's certificate cannot be read");
    }
    return false;
  }

  private void report(CaRotation rotation, boolean renewed) {
    if (!reporting) {
      reporting = true;
      proposer.submit(
          new CaCommands.FollowCa(rotation.number(), context.self, renewed),
          new Ignored<>(() -> reporting = false));
    }
  }

  void renew() {
    NodeIdentity own = context.identity;
    KeyPair keys = new KeyPair(own.certificate().getPublicKey(), own.privateKey());
    byte[] request = CertificateRequest.create(keys, own.name()).encoded();
    byte[] certificate = sign(context.self, request);
    NodeId voter = voters.reachableVoter(++turns);
    if (certificate != null) {
      renewed(certificate);
    } else if (voter != null) {
      send(voter, RegistryMessage.newBuilder().setRenewalRequest(ByteString.copyFrom(request)));
    }
  }

  void onRenewalRequest(NodeId from, byte[] request) {
    byte[] certificate = sign(from, request);
    if (certificate != null) {
      send(from, RegistryMessage.newBuilder().setRenewal(ByteString.copyFrom(certificate)));
    }
  }

  /** Signs a certificate request from an active host for its own key; otherwise returns null. */
  private byte @Nullable [] sign(NodeId host, byte[] request) {
    RegistryView view = replica.view();
    boolean allowed = view.caRotation().isUnderWay() ? isDue(host) : view.active(host);
    ClusterCa ca = allowed ? localCa.ca() : null;
    if (ca == null) {
      return null;
    }
    try {
      CertificateRequest parsed = CertificateRequest.parse(request);
      String name = view.host(host).map(Host::name).orElse(host.shortForm());
      return parsed.nodeId().equals(host)
          ? Pem.der(ca.signBackdated(parsed, name, localCa.now(), access.roleToCertify(host)))
          : null;
    } catch (InvalidRequestException | IllegalArgumentException e) {
      return null;
    }
  }

  private boolean isDue(NodeId host) {
    CaRotation rotation = replica.view().caRotation();
    return rotation.unaware().isEmpty() && rotation.unrenewed().contains(host);
  }

  void renewed(byte[] certificate) {
    NodeIdentity own = context.identity;
    X509Certificate next = own.otherCa();
    boolean rotating = isPresentCa(next) && isDue(context.self);
    if (!rotating && replica.view().caRotation().isUnderWay()) {
      return;
    }
    try {
      NodeIdentity made =
          NodeIdentity.of(
              own.privateKey(),
              Pem.certificate(certificate),
              rotating && next != null ? next : own.caCertificate());
      boolean newRole = access.ownCertificateIsOutdated() && roleIndex(made) > roleIndex(own);
      if ((rotating || newRole || ExpiryController.outlasts(made.certificate(), own.certificate()))
          && install(made.believing(rotating ? own.caCertificate() : next))) {
        context.event("certificate-renewed", own.name(), "by CA " + made.caFingerprint());
        retryNanos = context.now();
        if (newRole && !access.isWorker(context.self)) {
          // A peer with a stale replica learns of the promotion only from a handshake.
          links.closeAll("this host was promoted");
        }
      }
    } catch (CertificateException | IllegalArgumentException e) {
      refuse("received an invalid certificate: " + e.getMessage());
    }
  }

  private static long roleIndex(NodeIdentity identity) {
    return CertifiedRole.of(identity.certificate()).map(CertifiedRole::registryIndex).orElse(0L);
  }

  /** INV-SEC-3: stops trusting the old CA, and disconnects peers that are not active hosts. */
  private void retire(CaRotation rotation) {
    NodeIdentity own = context.identity;
    boolean trusted = is(own.otherCa(), rotation.former());
    if (trusted && install(own.believing(null))) {
      context.event(
          "ca-retired", "rotation " + rotation.number(), "all hosts have a new certificate");
      retryNanos = context.inMillis(RETRY_MILLIS); // repeat for links that are still being reported
    }
    if (trusted || retiring) {
      disconnectInactive();
    }
    retiring = trusted;
  }

  private void disconnectInactive() {
    for (NodeId peer : links.up()) {
      if (replica.view().host(peer).filter(host -> host.state() == HostState.ACTIVE).isEmpty()) {
        links.cut(peer);
      }
    }
  }

  private boolean install(NodeIdentity identity) {
    context.saveRegistry();
    if (!context.out().saveIdentity(identity)) {
      retryNanos = context.inMillis(RETRY_MILLIS);
      refuse("disk write failed; see the log");
      return false;
    }
    context.identity = identity;
    access.ownCertificateChanged();
    return true;
  }

  private void refuse(String why) {
    if (refused != seen.number()) {
      refused = seen.number();
      context.event("ca-refused", context.identity.name(), why);
    }
  }

  private void send(NodeId to, RegistryMessage.Builder message) {
    topology.send(to, Channel.REGISTRY, message.build().toByteArray());
  }

  @Override
  public long nextDeadlineNanos() {
    return retryNanos;
  }
}
