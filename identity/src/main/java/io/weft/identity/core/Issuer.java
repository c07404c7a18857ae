package io.weft.identity.core;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.budget.TokenBucket;
import io.weft.identity.proto.SignRequest;
import io.weft.identity.proto.SignResponse;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Ignored;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.overlay.registry.identities.IdentityCommands;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.Pem;
import java.security.InvalidKeyException;
import java.security.PublicKey;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.Map;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A voter's part: it publishes the root, and signs for the hosts that an identity names. */
final class Issuer {
  private static final int MAX_REQUEST_BYTES = 32 << 10;
  private static final long RETRY_MILLIS = 1_000;
  private static final int WORKER_BURST = 64;

  private final ClusterContext cluster;
  private final HostContext context;
  private final Function<ClusterCa, WorkloadCa> derive;
  private final Map<NodeId, TokenBucket> budgets = new HashMap<>();
  private @Nullable ClusterCa source;
  private @Nullable WorkloadCa derived;
  private NameIndex index = NameIndex.EMPTY;
  private boolean publishing;
  private long retryNanos = Long.MIN_VALUE;

  /** Refusals are audited once a second, so that a worker cannot flush the log with them. */
  private long auditNanos = Long.MIN_VALUE;

  Issuer(ClusterContext cluster, Function<ClusterCa, WorkloadCa> derive) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.derive = derive;
  }

  private RegistryView view() {
    return cluster.replica().view();
  }

  boolean canSign() {
    return cluster.voters().engineServes() && ca() != null;
  }

  @SuppressWarnings("ReferenceEquality") // LocalCa keeps one instance per key
  private @Nullable WorkloadCa ca() {
    ClusterCa current = cluster.localCa().ca();
    if (current != source) {
      source = current;
      derived = current == null ? null : derive.apply(current);
    }
    return derived;
  }

  /** Whether the registry lacks the root that this host would publish. */
  private boolean lacksRoot() {
    return view().wantedVoters().contains(context.self)
        && !view().identities().isEmpty()
        && view().workloadRoots().stream().noneMatch(root -> root.isCurrent(view()));
  }

  /** Publishes the root if it is missing, and returns when to check again. */
  long publishRoot() {
    if (!lacksRoot()) {
      return Long.MAX_VALUE;
    }
    if (retryNanos <= context.now()) {
      retryNanos = context.inMillis(RETRY_MILLIS);
      WorkloadCa ca = publishing ? null : ca();
      if (ca != null && source != null) {
        publishing = true;
        var root =
            new WorkloadRoot(
                ca.certificate(),
                Blob.sha256(Pem.der(source.certificate())),
                cluster.localCa().now().toEpochMilli());
        cluster
            .proposer()
            .submit(
                new IdentityCommands.PublishRoot(root), new Ignored<>(() -> publishing = false));
      }
    }
    return retryNanos;
  }

  /** Responds to a host's encoded {@link SignRequest} with an encoded {@link SignResponse}. */
  void sign(NodeId host, byte[] payload, Consumer<byte[]> respond) {
    Consumer<SignResponse> send = response -> respond.accept(response.toByteArray());
    try {
      if (payload.length > MAX_REQUEST_BYTES) {
        send.accept(refusal("the request is too large"));
        return;
      }
      SignRequest request = SignRequest.parseFrom(payload);
      PublicKey key = KeyPairs.publicKey(request.getPublicKey().toByteArray());
      // Without a read barrier, a voter that is cut off would go on signing for a revoked host.
      cluster
          .proposer()
          .probe(
              () -> send.accept(decide(host, request, key)),
              late -> send.accept(refusal(late.message())));
    } catch (InvalidProtocolBufferException | InvalidKeyException _) {
      send.accept(refusal("the request is malformed"));
    }
  }

  private SignResponse decide(NodeId host, SignRequest request, PublicKey key) {
    WorkloadIdentity identity = view().identities().get(request.getIdentity());
    if (identity == null) {
      return refusal("there is no such identity");
    }
    String holder =
        "host %s (%s)".formatted(view().host(host).map(Host::name).orElse("?"), host.shortForm());
    if (!identity.permits(view(), host)) {
      if (auditNanos <= context.now()) {
        auditNanos = context.inMillis(RETRY_MILLIS);
        context.event("svid-refused", identity.name(), "it does not name " + holder);
      }
      return refusal("the identity does not name this host");
    }
    WorkloadCa ca = ca();
    if (ca == null) {
      return refusal("the voter does not have the CA's key yet");
    }
    if (!affords(host)) {
      return refusal("this worker requests more than a certificate a second");
    }
    Instant now = cluster.localCa().now();
    index = index.updated(view().services());
    DnsNames dns = index.names(view(), identity, host, request.getContainerNamesList());
    Blob certificate = ca.issue(identity, key, dns.names, now);
    context.event(
        "svid-issued",
        identity.name(),
        "to %s, until %s"
            .formatted(
                holder, now.plusMillis(identity.lifetimeMillis()).truncatedTo(ChronoUnit.SECONDS)));
    return SignResponse.newBuilder()
        .setCertificate(ByteString.copyFrom(certificate.toByteArray()))
        .build();
  }

  /** Each certificate is audited, so a worker could otherwise flush the log with its own. */
  private boolean affords(NodeId host) {
    if (!view().grant(host).orElseThrow().isWorker()) {
      return true;
    }
    budgets.values().removeIf(unused -> unused.tokens(context.now()) == WORKER_BURST);
    TokenBucket budget =
        budgets.computeIfAbsent(host, _ -> new TokenBucket(WORKER_BURST, 1_000_000_000));
    if (budget.tokens(context.now()) < 1) {
      return false;
    }
    budget.charge(context.now(), 1);
    return true;
  }

  private static SignResponse refusal(String cause) {
    return SignResponse.newBuilder().setRefusal(cause).build();
  }
}
