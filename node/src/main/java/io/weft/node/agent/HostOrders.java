package io.weft.node.agent;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.CaRotationView;
import io.weft.node.api.view.LeaveRequest;
import io.weft.node.api.view.LeftView;
import io.weft.node.api.view.RemovedView;
import io.weft.node.api.view.RevokedView;
import io.weft.node.api.view.TokenRequest;
import io.weft.node.api.view.TokenStatusView;
import io.weft.node.api.view.TokenView;
import io.weft.node.api.view.VoterPolicyView;
import io.weft.node.api.view.VotersRequest;
import io.weft.overlay.agent.HostCore;
import io.weft.overlay.agent.HostInput;
import io.weft.overlay.agent.HostOptions;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.RegistryCommand;
import io.weft.overlay.registry.Token;
import io.weft.overlay.registry.VoterPolicy;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.token.JoinToken;
import java.security.SecureRandom;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.concurrent.CompletableFuture;

/** What the API's commands about hosts do: who may join, who is out, who votes. */
final class HostOrders {
  private static final Duration MAX_TTL = Duration.ofDays(365);

  private final HostOptions options;
  private final CoreCalls calls;
  private final Runnable purge;
  private final SecureRandom random = new SecureRandom();

  /**
   * Orders of one agent.
   *
   * @param purge has the agent's files removed when it ends
   */
  HostOrders(HostOptions options, CoreCalls calls, Runnable purge) {
    this.options = options;
    this.calls = calls;
    this.purge = purge;
  }

  /** Makes a token by which hosts can join. */
  CompletableFuture<TokenView> createToken(TokenRequest request) {
    if (request.ttlMillis() < 1_000 || request.ttlMillis() > MAX_TTL.toMillis()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "token lifetime must be 1 second to %d days".formatted(MAX_TTL.toDays()));
    }
    JoinToken token = JoinToken.create(calls.look(HostCore::identity).caFingerprint(), random);
    Instant expires = Instant.now().plusMillis(request.ttlMillis());
    return calls
        .submit(
            new RegistryCommand.CreateToken(
                token.id(), Blob.of(token.secretHash()), expires.toEpochMilli(), request.uses()))
        .thenApply(answer -> new TokenView(token.format(), expires.toString(), request.uses()));
  }

  List<TokenStatusView> tokens() {
    return calls.look(core -> core.registry().tokens()).stream().map(HostOrders::status).toList();
  }

  CompletableFuture<TokenStatusView> revokeToken(String id) {
    // Checked here so that a pasted secret reaches neither the Raft log nor an error message.
    if (!id.matches("[a-z0-9]{" + JoinToken.ID_CHARACTERS + "}")) {
      throw new ApiException(ErrorKind.USAGE, "invalid token ID: use one from 'weft token ls'");
    }
    return calls
        .submit(new RegistryCommand.RevokeToken(id))
        .thenApply(answer -> status(((CommandResult.TokenAnswer) answer).token()));
  }

  private static TokenStatusView status(Token token) {
    Instant expires = Instant.ofEpochMilli(token.expiresAtMillis());
    String state = "valid";
    if (token.revoked()) {
      state = "revoked";
    } else if (token.usesLeft() == 0) {
      state = "used";
    } else if (!expires.isAfter(Instant.now())) {
      state = "expired";
    }
    return new TokenStatusView(
        token.id(),
        state,
        expires.toString(),
        token.usesAllowed(),
        token.usedBy().stream().map(node -> node.hex()).toList());
  }

  /** Shuts a host out for good; asked of a voter. */
  CompletableFuture<RevokedView> revokeNode(String node) {
    Host host = calls.look(core -> HostNames.find(core.registry(), node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RevokeHost(host.id(), answer))
        .thenApply(
            answer -> new RevokedView(host.id().hex(), host.name(), "revoked", fenced(answer)));
  }

  /** Begins to replace the CA; asked of a voter. */
  CompletableFuture<CaRotationView> rotateCa() {
    ClusterCa next = ClusterCa.create(options.identity().cluster(), Instant.now());
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RotateCa(next, answer))
        .thenApply(answer -> calls.look(core -> core.registry().hosts()))
        .thenApply(
            hosts ->
                hosts.stream()
                    .filter(host -> host.state() == HostState.ACTIVE)
                    .map(Host::name)
                    .sorted()
                    .toList())
        .thenApply(names -> new CaRotationView(next.fingerprint(), names));
  }

  /** Gives back what a host holds that has failed for good. */
  CompletableFuture<RemovedView> removeNode(String node) {
    Host host = calls.look(core -> HostNames.find(core.registry(), node));
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.RemoveHost(host.id(), answer))
        .thenApply(
            answer ->
                new RemovedView(
                    host.id().hex(),
                    host.name(),
                    "removed",
                    fenced(answer),
                    calls.look(core -> core.registry().quarantineMillis())));
  }

  private static int fenced(CommandResult.Answer answer) {
    return answer instanceof CommandResult.LeaseAnswer fenced ? fenced.leases().size() : 0;
  }

  /** Says who votes, or how the cluster chooses. */
  CompletableFuture<VoterPolicyView> setVoters(VotersRequest request) {
    Integer count = request.count();
    if (count != null && (!request.hosts().isEmpty() || count == 0)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "specify either a count of 1, 3, 5 or 7, or a list of hosts, but not both");
    }
    Long after = request.replaceAfterMillis();
    VoterPolicy policy =
        calls.look(
            core -> {
              List<NodeId> hosts =
                  request.hosts().stream()
                      .map(host -> HostNames.find(core.registry(), host).id())
                      .toList();
              long present = core.registry().voterPolicy().replaceAfterMillis();
              long byDefault =
                  hosts.isEmpty() ? VoterPolicy.AUTOMATIC.replaceAfterMillis() : present;
              return new VoterPolicy(
                  count == null ? 0 : count, after == null ? byDefault : after, hosts);
            });
    return calls
        .<CommandResult.Answer>ask(answer -> new HostInput.SetVoterPolicy(policy, answer))
        .thenApply(answer -> AgentViews.view(policy));
  }

  /** This host leaves the cluster. */
  CompletableFuture<LeftView> leave(LeaveRequest request) {
    return calls
        .<NodeId>ask(answer -> new HostInput.Leave(request.purge() ? purgingFirst(answer) : answer))
        .thenApply(id -> new LeftView(id.hex(), "left", request.purge()));
  }

  private Reply<NodeId> purgingFirst(Reply<NodeId> answer) {
    return new Reply<>() {
      @Override
      public void done(NodeId id) {
        purge.run();
        answer.done(id);
      }

      @Override
      public void refused(Refusal refusal) {
        answer.refused(refusal);
      }
    };
  }
}
