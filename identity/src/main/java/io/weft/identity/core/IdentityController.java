package io.weft.identity.core;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.collect.PersistentMap;
import io.weft.identity.proto.SignRequest;
import io.weft.identity.proto.SignResponse;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.extension.ExtensionSlot;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.health.ClusterProblems;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.Service;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.NodeId;
import java.security.KeyPair;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Queue;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.Function;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Keeps one certificate for each identity that this host uses, and decides which endpoint gets
 * which (docs/guides/identity.md). On a voter it also runs the {@link Issuer}.
 */
public final class IdentityController implements Controller {
  private static final int MAX_IN_FLIGHT = 4;
  private static final long TIMEOUT_MILLIS = 5_000;

  /**
   * During a backlog, publishing is delayed by 1 ms per this many identities. It visits all of
   * them, so publishing after each response would be quadratic.
   */
  private static final int IDENTITIES_PER_MILLI = 4;

  /** Certificates follow the wall clock, which can jump. */
  private static final long MAX_SLEEP_MILLIS = 60_000;

  /** What a {@link Demand} is computed from. The maps are compared by identity, which is cheap. */
  private record Inputs(
      PersistentMap<String, WorkloadIdentity> identities,
      PersistentMap<String, LocalEndpoint> endpoints,
      List<Object> others) {
    @SuppressWarnings("ReferenceEquality")
    boolean sameAs(Inputs other) {
      return identities == other.identities
          && endpoints == other.endpoints
          && others.equals(other.others);
    }
  }

  private final ExtensionSlot.Parts parts;
  private final ClusterContext cluster;
  private final HostContext context;
  private final RandomGenerator secrets;
  private final Consumer<Grants> sink;
  private final Issuer issuer;
  private final Map<String, Credential> saved;
  private final SortedMap<String, Renewal> renewals = new TreeMap<>();

  /** The identities whose certificate is due, and that wait for a request to finish. */
  private final Queue<Demand.Need> backlog = new ArrayDeque<>();

  private Inputs inputs = new Inputs(PersistentMap.empty(), PersistentMap.empty(), List.of());
  private Demand demand = new Demand(new TreeMap<>(), List.of());
  private Bundle bundle = Bundle.of(List.of());
  private @Nullable Grants grants;
  private long seenIndex = -1;
  private int inFlight;
  private boolean changed;
  private long dueNanos = Long.MAX_VALUE;

  /**
   * Creates the controller for {@link ExtensionSlot.Install}.
   *
   * @param saved the credentials of the last {@link Grants} before a restart, by identity
   * @param secrets generates private keys
   * @param sink receives the first {@link Grants} and each change, on the control thread
   */
  public IdentityController(
      ExtensionSlot.Parts parts,
      Map<String, Credential> saved,
      RandomGenerator secrets,
      Consumer<Grants> sink) {
    this(parts, saved, secrets, sink, WorkloadCa::new);
  }

  /** For simulations, which choose the root's key. */
  public IdentityController(
      ExtensionSlot.Parts parts,
      Map<String, Credential> saved,
      RandomGenerator secrets,
      Consumer<Grants> sink,
      Function<ClusterCa, WorkloadCa> derive) {
    this.parts = parts;
    this.cluster = parts.cluster();
    this.context = cluster.context();
    this.saved = new TreeMap<>(saved);
    this.secrets = secrets;
    this.sink = sink;
    issuer = new Issuer(cluster, derive);
  }

  @Override
  public void start() {
    context.bus.deliver(
        new RpcController.Serve(
            RpcTopic.SIGN_SVID,
            call ->
                issuer.sign(
                    call.peer(),
                    call.payload(),
                    response -> context.bus.deliver(new RpcController.Respond(call, response)))));
  }

  @Override
  @SuppressWarnings("ReferenceEquality") // runs in every step
  public boolean isDirty() {
    return changed
        || canRequest()
        || seenIndex != cluster.replica().index()
        || inputs.endpoints != parts.endpoints().published();
  }

  @Override
  public long nextDeadlineNanos() {
    return changed || canRequest() ? context.now() : dueNanos;
  }

  private boolean canRequest() {
    return inFlight < MAX_IN_FLIGHT && !backlog.isEmpty();
  }

  @Override
  public void runDue() {
    boolean due = changed || dueNanos <= context.now();
    if (!due && !isDirty()) {
      return;
    }
    changed = false;
    seenIndex = cluster.replica().index();
    if (refreshDemand() || due) {
      long nowMillis = cluster.localCa().now().toEpochMilli();
      dueNanos = context.inMillis(MAX_SLEEP_MILLIS);
      wakeAt(bundle.nextChangeMillis(nowMillis), nowMillis);
      backlog.clear();
      demand.permitted().forEach((name, need) -> review(need, renewal(name), nowMillis));
      publish(nowMillis);
    }
    requestBacklog();
    dueNanos = Math.min(dueNanos, issuer.publishRoot());
  }

  private boolean refreshDemand() {
    RegistryView view = cluster.replica().view();
    List<Service> services = view.services();
    Inputs now =
        new Inputs(
            view.identities(),
            parts.endpoints().published(),
            List.of(services, view.workloadRoots(), view.host(context.self), view.featureLevel()));
    if (now.sameAs(inputs)) {
      return false;
    }
    inputs = now;
    Demand before = demand;
    demand = Demand.of(view, context.self, services, now.endpoints.values());
    if (!bundle.roots().equals(view.workloadRoots())) {
      bundle = Bundle.of(view.workloadRoots());
    }
    renewals.keySet().removeIf(name -> !demand.continues(before, name));
    demand
        .permitted()
        .forEach((name, need) ->
            renewals.computeIfAbsent(
                name, _ -> new Renewal(context, parse(saved.remove(name), need.identity()))));
    return true;
  }

  private @Nullable Held parse(@Nullable Credential credential, WorkloadIdentity identity) {
    return credential == null ? null : Held.of(credential, spiffeId(identity)).orElse(null);
  }

  private String spiffeId(WorkloadIdentity identity) {
    return identity.spiffeId(cluster.replica().view().cluster());
  }

  private Renewal renewal(String name) {
    return Objects.requireNonNull(renewals.get(name));
  }

  private void review(Demand.Need need, Renewal renewal, long nowMillis) {
    Held held = renewal.held;
    if (held != null) {
      wakeAt(bundle.renewalMillis(held), nowMillis);
      wakeAt(bundle.endMillis(held), nowMillis);
    }
    boolean due =
        need.used()
            && (held == null
                || bundle.renewalMillis(held) <= nowMillis
                || !held.hasLifetime(need.identity().lifetimeMillis())
                || !held.names().equals(need.dns().names));
    if (renewal.review(due) && !bundle.roots().isEmpty()) {
      backlog.add(need);
    }
    dueNanos = Math.min(dueNanos, renewal.nextDeadlineNanos());
  }

  private void requestBacklog() {
    while (canRequest()) {
      Demand.Need need = backlog.remove();
      Renewal renewal = renewal(need.identity().name());
      request(need, renewal);
      dueNanos = Math.min(dueNanos, renewal.nextDeadlineNanos());
    }
  }

  private void finished(String identity, Renewal renewal, String outcome) {
    renewal.finished(outcome);
    inFlight--;
    if (renewal.equals(renewals.get(identity))) {
      Demand.Need need = Objects.requireNonNull(demand.permitted().get(identity));
      review(need, renewal, cluster.localCa().now().toEpochMilli());
    }
    changed |= backlog.isEmpty();
    dueNanos = Math.min(dueNanos, context.inMillis(renewals.size() / IDENTITIES_PER_MILLI));
  }

  private void wakeAt(long millis, long nowMillis) {
    if (millis > nowMillis) {
      dueNanos =
          Math.min(dueNanos, context.inMillis(Math.min(MAX_SLEEP_MILLIS, millis - nowMillis)));
    }
  }

  private void request(Demand.Need need, Renewal renewal) {
    boolean local = issuer.canSign();
    NodeId voter = local ? context.self : cluster.voters().reachableVoter(++renewal.attempts);
    if (voter == null) {
      renewal.finished("no voter can be reached");
      return;
    }
    byte[] seed = new byte[KeyPairs.SEED_BYTES];
    secrets.nextBytes(seed);
    KeyPair keys = KeyPairs.derive(seed);
    byte[] payload =
        SignRequest.newBuilder()
            .setIdentity(need.identity().name())
            .setPublicKey(ByteString.copyFrom(keys.getPublic().getEncoded()))
            .addAllContainerNames(need.dns().containerNames)
            .build()
            .toByteArray();
    Consumer<String> finish = outcome -> finished(need.identity().name(), renewal, outcome);
    Reply<byte[]> reply =
        Reply.of(
            response -> finish.accept(accept(need.identity(), renewal, keys, response)),
            refusal -> finish.accept("the request to a voter failed: " + refusal.message()));
    renewal.requesting = true;
    inFlight++;
    if (local) {
      issuer.sign(voter, payload, reply::done);
    } else {
      parts
          .rpc()
          .call(
              new RpcController.Call(voter, RpcTopic.SIGN_SVID, payload, reply),
              TIMEOUT_MILLIS * context.budget.stretch());
    }
  }

  /** Takes a response, and returns what to report if a certificate is still due afterwards. */
  private String accept(WorkloadIdentity identity, Renewal renewal, KeyPair keys, byte[] payload) {
    SignResponse response;
    try {
      response = SignResponse.parseFrom(payload);
    } catch (InvalidProtocolBufferException _) {
      return "the voter's response is malformed";
    }
    if (!response.getRefusal().isEmpty()) {
      return response.getRefusal();
    }
    Held next =
        parse(
            new Credential(
                Blob.of(response.getCertificate().toByteArray()),
                Blob.of(keys.getPrivate().getEncoded())),
            identity);
    if (next == null || !bundle.names().contains(next.issuer())) {
      return "the certificate's root is not in this host's replica";
    }
    renewal.held = next;
    context.saveRegistry(); // after a restart, the saved credential is useless without it
    return "a new certificate is already due, so this host's clock or the voter's is wrong";
  }

  private void publish(long nowMillis) {
    SortedMap<String, Grants.Svid> svids = new TreeMap<>();
    demand
        .permitted()
        .forEach((name, need) -> {
          Held held = renewal(name).held;
          if (held != null && bundle.endMillis(held) > nowMillis) {
            WorkloadIdentity identity = need.identity();
            svids.put(
                name, new Grants.Svid(spiffeId(identity), held.credential(), identity.files()));
          }
        });
    SortedMap<String, Grants.Endpoint> endpoints = new TreeMap<>();
    demand.endpoints().forEach(c -> endpoints.put(c.endpoint().record().id(), grant(c, svids)));
    Grants next =
        new Grants(
            WorkloadIdentity.trustDomain(cluster.replica().view().cluster()),
            bundle.certificates(nowMillis),
            svids,
            endpoints);
    if (!next.equals(grants)) {
      grants = next;
      sink.accept(next);
    }
  }

  private Grants.Endpoint grant(Demand.Claim claim, Map<String, Grants.Svid> svids) {
    LocalEndpoint endpoint = claim.endpoint();
    Grants.Endpoint before = grants == null ? null : grants.endpoints().get(endpoint.record().id());
    List<String> served =
        claim.identities().stream()
            .filter(svids::containsKey)
            .filter(
                name -> (before != null && before.identities().contains(name)) || !lacksNames(name))
            .toList();
    return new Grants.Endpoint(
        endpoint.netns(),
        endpoint.record().mac(),
        served,
        claim.identities(),
        served.size() < claim.identities().size() || claim.awaitsLabels(),
        claim.identities().isEmpty()
            ? claim.reason()
            : "this host has no certificate for the identity yet; see 'weft status'");
  }

  /** Whether a certificate with further names, perhaps the new container's, is about to arrive. */
  private boolean lacksNames(String identity) {
    Renewal renewal = renewal(identity);
    Held held = renewal.held;
    return held != null
        && renewal.isImminent()
        && !held.names()
            .containsAll(Objects.requireNonNull(demand.permitted().get(identity)).dns().names);
  }

  /** The latest decision; empty before the first. */
  public Optional<Grants> grants() {
    return Optional.ofNullable(grants);
  }

  @Override
  public void problems(Consumer<Problem> report) {
    renewals.entrySet().stream()
        .flatMap(e -> e.getValue().failure().map(cause -> problem(e.getKey(), cause)).stream())
        .max(Comparator.comparing(Problem::severity))
        .ifPresent(report);
    for (DnsNames.Omission omission : DnsNames.Omission.values()) {
      reportOmitted(omission, report);
    }
    List<String> lacking =
        demand.endpoints().stream()
            .flatMap(claim ->
                claim.withheld().stream()
                    .map(name -> claim.endpoint().record().name() + " (identity " + name + ")"))
            .toList();
    if (!lacking.isEmpty()) {
      report.accept(
          Problem.warn(
              "identity-withheld",
              "no certificate for "
                  + ClusterProblems.names(lacking)
                  + ": the identity selects the container, but does not name this host, or names an earlier host of its name",
              "add this host with 'weft identity create --replace' on an admin, or take the earlier host's place with 'weft up --replace'"));
    }
  }

  private void reportOmitted(DnsNames.Omission omission, Consumer<Problem> report) {
    List<String> names =
        demand.permitted().values().stream()
            .filter(Demand.Need::used)
            .flatMap(need ->
                need.dns().omitted.entrySet().stream()
                    .filter(entry -> entry.getValue() == omission)
                    .map(entry -> entry.getKey() + " (identity " + need.identity().name() + ")"))
            .toList();
    if (!names.isEmpty()) {
      report.accept(
          Problem.warn(
              "svid-names-omitted",
              "certificates lack " + ClusterProblems.names(names) + ": " + omission.cause,
              omission.remedy));
    }
  }

  private Problem problem(String identity, String cause) {
    boolean valid = grants != null && grants.svids().containsKey(identity);
    return new Problem(
        valid ? Problem.Severity.WARN : Problem.Severity.FAIL,
        "svid-unavailable",
        (valid
                ? "cannot renew the certificate of identity "
                : "there is no valid certificate for identity ")
            + identity
            + ": "
            + cause,
        "check the quorum with 'weft voters', and this host's clock");
  }
}
