package io.weft.node.resource.voters;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.FreshnessView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersRequest;
import io.weft.node.api.view.VotersView;
import io.weft.node.control.CoreClient;
import io.weft.node.control.HostLookup;
import io.weft.node.http.Route;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.HostOptions;
import io.weft.overlay.agent.query.ReplicaQueries;
import io.weft.overlay.consensus.EngineStatus;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/** Serves the Raft voters and their selection policy. */
public final class VoterResource {

  private final CoreClient calls;
  private final HostOptions options;
  private final Supplier<EngineStatus> registry;

  public VoterResource(CoreClient calls, HostOptions options, Supplier<EngineStatus> registry) {
    this.calls = calls;
    this.options = options;
    this.registry = registry;
  }

  @Route(
      value = "GET /v1/voters",
      summary = "List the registry's voters",
      description = "Returns each role, the leader and the selection policy.")
  public VotersView listVoters() {
    return calls.replica(this::voters);
  }

  @Route(
      value = "POST /v1/voters",
      summary = "Set the voters",
      description = "Takes a count or a list of hosts.")
  public CompletableFuture<VoterPolicyView> setVoters(VotersRequest request) {
    Integer count = request.count();
    if (count != null && (!request.hosts().isEmpty() || count == 0)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "specify either a count of 1, 3, 5 or 7, or a list of hosts, but not both");
    }
    Long after = request.replaceAfterMillis();
    VoterPolicy policy =
        calls.cluster(core -> {
          RegistryView registry = core.registry();
          List<NodeId> hosts =
              request.hosts().stream().map(host -> HostLookup.find(core, host).id()).toList();
          long present = registry.voterPolicy().replaceAfterMillis();
          long byDefault = hosts.isEmpty() ? VoterPolicy.AUTOMATIC.replaceAfterMillis() : present;
          return new VoterPolicy(
              count == null ? 0 : count, after == null ? byDefault : after, hosts);
        });
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.SetVoterPolicy(policy, answer))
        .thenApply(answer -> view(policy));
  }

  private VotersView voters(ReplicaQueries core) {
    EngineStatus engine = registry.get();
    List<VoterView> voters = new ArrayList<>();
    core.voterRoles()
        .forEach((id, role) -> {
          EngineStatus.Voter known =
              engine.voters().stream().filter(v -> v.id().equals(id)).findFirst().orElse(null);
          boolean linked = id.equals(options.identity().id()) || core.canReach(id);
          String part = engine.leader().filter(id::equals).isPresent() ? "leader" : role;
          voters.add(
              new VoterView(id.hex(), part, known == null ? -1 : known.matchIndex(), linked));
        });
    String leader =
        voters.stream()
            .filter(v -> v.role().equals("leader"))
            .map(VoterView::id)
            .findFirst()
            .orElse(null);
    FreshnessView freshness = CoreClient.freshnessOf(core);
    return new VotersView(
        voters,
        term(engine),
        leader,
        view(core.registry().voterPolicy()),
        freshness.stale(),
        freshness.ageSeconds());
  }

  /** The Raft term, or null on a host that runs no engine. */
  public static @Nullable Long term(EngineStatus engine) {
    return engine.role() == EngineStatus.Role.STOPPED ? null : engine.term();
  }

  private static VoterPolicyView view(VoterPolicy policy) {
    return new VoterPolicyView(
        policy.pinned().stream().map(NodeId::hex).toList(),
        policy.count() == 0 ? null : policy.count(),
        policy.replaceAfterMillis());
  }
}
