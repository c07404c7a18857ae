package io.weft.node.resource.policies;

import io.weft.hostnet.policy.DropCounters;
import io.weft.hostnet.policy.KernelSupport;
import io.weft.hostnet.policy.PolicyEnforcer;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.PoliciesView;
import io.weft.node.api.view.PolicyBatchView;
import io.weft.node.api.view.PolicyStatusView;
import io.weft.node.api.view.PolicyVerdictView;
import io.weft.node.api.view.PolicyView;
import io.weft.node.api.view.ReachView;
import io.weft.node.api.view.RemovedPolicyView;
import io.weft.node.control.CoreClient;
import io.weft.node.http.Param;
import io.weft.node.http.Route;
import io.weft.node.input.PolicyViews;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.query.PolicyQueries;
import io.weft.overlay.input.InputText;
import io.weft.overlay.policy.PolicyEvaluator;
import io.weft.overlay.policy.Reach;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.policies.PolicyAdmission;
import io.weft.overlay.registry.policies.PolicyCommands;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.function.Function;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** Serves network policies. */
public final class PolicyResource {

  private final CoreClient calls;
  private final PolicyEnforcer enforcer;

  /**
   * The policies after the control thread's last step. Reading them there would split its batch of
   * writes.
   */
  private volatile PolicyIndex latest = PolicyIndex.EMPTY;

  public PolicyResource(CoreClient calls, PolicyEnforcer enforcer) {
    this.enforcer = enforcer;
    this.calls = calls;
  }

  /** Follows the core's state. Call it on the control thread after each step. */
  public void observe(PolicyQueries core) {
    latest = core.policies();
  }

  public PolicyContext context() {
    return PolicyContext.read(calls, enforcer);
  }

  public PolicyTests tests() {
    return new PolicyTests(this::context, () -> latest);
  }

  @Route(
      value = "GET /v1/policies",
      summary = "List network policies",
      description = "Ordered by name.")
  public PoliciesView listPolicies(
      @Param(name = "local", description = Param.LOCAL) boolean local,
      @Param(
              name = "registry",
              description =
                  "List the registry's policies, not those that a Kubernetes node enforces.")
          boolean registry) {
    FreshnessView freshness = calls.freshness(local);
    return new PoliciesView(
        calls
            .policies(core -> registry ? core.registry().policyIndex() : core.policies())
            .all()
            .map(PolicyViews::view)
            .toList(),
        freshness.stale(),
        freshness.ageSeconds(),
        getPolicyStatus().denied());
  }

  @Route(
      value = "GET /v1/policy-status",
      summary = "Show how this host enforces policy",
      description = "Counts start again with the agent.")
  public PolicyStatusView getPolicyStatus() {

    DropCounters counters = DropCounters.read(enforcer.kernel());
    SortedMap<String, Long> denied = new TreeMap<>();
    if (enforcer.hostSide()) {
      calls
          .policies(PolicyQueries::policies)
          .byId()
          .keySet()
          .forEach(id -> denied.put(id, counters.denied(id)));
    }
    return new PolicyStatusView(
        enforcer.hostSide() ? "host" : "endpoint",
        enforcer.weakness().map(KernelSupport.Weakness::detail).orElse(null),
        enforcer.unenforced(),
        denied,
        counters.spoofed());
  }

  @Route(
      value = "GET /v1/policy-verdict",
      summary = "Explain whether policy allows a connection",
      description = "Evaluates the policies without sending a packet.")
  public PolicyVerdictView explainPolicy(
      @Param(
              name = "from",
              description = "The source: an endpoint's name or ID, a service, an address, or host.")
          String from,
      @Param(name = "to", description = "The destination, in the same form, or a domain name.")
          String to,
      @Param(name = "port", description = "Such as tcp/443 or icmp.") String port,
      @Param(name = "network", description = "Where to look for the names.")
          @Nullable String network) {
    var _ = calls.freshness(false); // catches up with a policy just applied on another host
    String in = network == null ? "" : calls.network(network).name();
    try {
      return calls.policies(Explanations::of).explain(from, to, port, in, context());
    } catch (IllegalArgumentException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  @Route(
      value = "GET /v1/reach",
      summary = "List who can reach an endpoint or a network, and what it can reach",
      description = "Evaluates the policies without sending a packet.")
  public ReachView reportReach(
      @Param(name = "name", description = "An endpoint's name, ID or address, or a service.")
          @Nullable String name,
      @Param(
              name = "network",
              description = "Where to look for the name; without one, the network to report on.")
          @Nullable String network) {
    if (name == null && network == null) {
      throw new ApiException(ErrorKind.USAGE, "name a container, or a network with --network");
    }
    var _ = calls.freshness(false);
    Explanations known = calls.policies(Explanations::of);
    String in = network == null ? "" : calls.network(network).name();
    List<EndpointRecord> named = name == null ? List.of() : known.find(name, in);
    if (name != null && named.isEmpty()) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          InputText.excerpt("'" + name + "' is no endpoint; see 'weft endpoints'"));
    }
    Set<String> ids = named.stream().map(EndpointRecord::id).collect(Collectors.toSet());
    PolicyEvaluator evaluator = context().evaluator();
    return new ReachView(
        Objects.requireNonNullElse(name, in),
        (name == null ? Stream.of(in) : named.stream().map(known::networkOf).distinct().sorted())
            .flatMap(each ->
                new Reach(evaluator, each)
                    .of(e -> name == null || ids.contains(e.id())).stream()
                        .map(access -> view(each, access)))
            .toList());
  }

  private static ReachView.ReachAccess view(String network, Reach.Access access) {
    Function<Reach.Peers, ReachView.ReachPeers> end =
        peers ->
            new ReachView.ReachPeers(
                peers.kind().name().toLowerCase(Locale.ROOT), peers.names(), peers.except());
    return new ReachView.ReachAccess(
        network,
        end.apply(access.from()),
        end.apply(access.to()),
        access.family() == 0 ? null : "ipv" + access.family(),
        access.ports().texts());
  }

  @Route(
      value = "POST /v1/policies",
      summary = "Create or replace a policy",
      description = "Nulls and duplicate keys are refused.",
      cancellable = true,
      exactBody = true)
  public CompletableFuture<PolicyView> applyPolicy(PolicyView request) {
    Policy policy = PolicyViews.policy(request);
    // Reading the admission waits for the control thread, and splits its batch of writes.
    if (PolicyAdmission.concerns(policy)) {
      admit(admission(), policy);
    }
    return apply(List.of(policy)).thenApply(done -> PolicyViews.view(policy));
  }

  @Route(
      value = "POST /v1/policy-batches",
      summary = "Create or replace several policies atomically",
      description = "Takes 16 KiB in the registry's encoding, about 100 policies.",
      cancellable = true,
      exactBody = true)
  public CompletableFuture<PolicyBatchView> applyPolicies(PolicyBatchView request) {
    PolicyAdmission admission = admission();
    List<Policy> policies =
        PolicyViews.given(request.policies(), "the key 'policies'").stream()
            .map(view -> PolicyViews.policy(PolicyViews.given(view, "a policy")))
            .toList();
    policies.forEach(policy -> admit(admission, policy));
    int fitting =
        PolicyCommands.ApplyPolicies.batches(policies).stream()
            .mapToInt(List::size)
            .findFirst()
            .orElse(0);
    if (fitting < policies.size()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "only the first %d of these policies fit one batch; send the rest separately"
              .formatted(fitting));
    }
    return apply(policies)
        .thenApply(done -> new PolicyBatchView(policies.stream().map(PolicyViews::view).toList()));
  }

  @Route(
      value = "DELETE /v1/policies/{policy}",
      summary = "Remove a policy",
      description = "Endpoints that no other policy selects accept all traffic again.")
  public CompletableFuture<RemovedPolicyView> removePolicy(
      @Param(name = "policy", description = "The policy name.") String name,
      @Param(
              name = "network",
              description = "Required if several networks have a policy of this name.")
          @Nullable String network) {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    PolicyIndex index = calls.registry(RegistryView::policyIndex);
    List<Policy> found =
        (network == null ? index.networksWithAudited() : Set.of(network))
            .stream().flatMap(candidate -> index.named(candidate, name).stream()).toList();
    PolicyIndex enforced = calls.policies(PolicyQueries::policies);
    if (found.isEmpty()
        && (network == null ? enforced.networks() : Set.of(network))
            .stream().anyMatch(candidate -> enforced.named(candidate, name).isPresent())) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "policy '%s' comes from Kubernetes; delete it with kubectl".formatted(name));
    }
    if (found.size() > 1) {
      throw new ApiException(
          ErrorKind.USAGE,
          "networks %s each have a policy '%s'; choose one with --network"
              .formatted(String.join(", ", found.stream().map(Policy::network).toList()), name));
    }
    if (found.isEmpty() && network != null) {
      throw new ApiException(
          ErrorKind.NOT_FOUND_OR_FALSE,
          "network '%s' has no policy '%s'; see 'weft policy ls'"
              .formatted(calls.network(network).name(), name));
    }
    tests().require(List.of(), found.stream().map(Policy::id).toList(), _ -> "");
    return calls
        .submit(new PolicyCommands.RemovePolicy(found.isEmpty() ? name : found.getFirst().id()))
        .thenApply(done -> new RemovedPolicyView(name));
  }

  /**
   * Running the latest tests takes a read barrier, which costs as much as the write. A host that
   * knows of no test therefore lets the registry confirm that there is none.
   */
  private CompletableFuture<CommandResult.Answer> apply(List<Policy> policies) {
    if (tests().concern(policies)) {
      return testAndApply(policies);
    }
    return calls
        .submit(new PolicyCommands.ApplyPolicies(policies, true))
        .exceptionallyComposeAsync(
            refusal ->
                calls.registry(RegistryView::policyIndex).tested().isEmpty()
                    ? CompletableFuture.failedFuture(refusal)
                    : testAndApply(policies),
            Thread::startVirtualThread);
  }

  private CompletableFuture<CommandResult.Answer> testAndApply(List<Policy> policies) {
    var _ = calls.<Long>await(HostInput.Confirm::new);
    tests().require(policies, List.of(), _ -> "");
    return calls.submit(new PolicyCommands.ApplyPolicies(policies));
  }

  private PolicyAdmission admission() {
    return calls.policies(PolicyQueries::policyAdmission);
  }

  private static void admit(PolicyAdmission admission, Policy policy) {
    Optional<String> refusal = admission.refusal(policy);
    if (refusal.isPresent()) {
      throw new ApiException(ErrorKind.REFUSED, refusal.get());
    }
  }
}
