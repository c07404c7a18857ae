package io.weft.overlay.agent.hosts;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.proto.AdminRequest;
import io.weft.overlay.agent.proto.AdminResponse;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Answer;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.overlay.registry.hosts.HostCommands;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.voters.VoterCommands;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.Comparator;
import java.util.List;
import org.jspecify.annotations.Nullable;

/**
 * Lets any admin run the commands that only a voter can check and propose. A non-voter sends the
 * request to one voter, once: that voter neither forwards it again nor recognizes a repeat.
 */
public final class AdminForwarder implements Controller {
  /** Covers a demotion's wait for another voter, and then its proposal. */
  private static final long TIMEOUT_MILLIS = 50_000;

  /** The voter generates the new CA, so that its key never exists on a non-voter. */
  private static final AdminRequest ROTATE_CA = AdminRequest.newBuilder().setRotateCa(true).build();

  private final ClusterContext cluster;
  private final HostContext context;
  private final RpcController rpc;
  private final HostAdminController admin;
  private final RoleController roles;

  public AdminForwarder(
      ClusterContext cluster, RpcController rpc, HostAdminController admin, RoleController roles) {
    this.cluster = cluster;
    this.context = cluster.context();
    this.rpc = rpc;
    this.admin = admin;
    this.roles = roles;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(
        HostInput.SetVoterPolicy.class,
        r -> route(new VoterCommands.SetVoterPolicy(r.policy()), null, r.reply()));
    bus.on(
        HostInput.RevokeHost.class,
        r -> route(new HostCommands.RevokeHost(r.host()), r.host(), r.reply()));
    bus.on(HostInput.RemoveHost.class, this::remove);
    bus.on(HostInput.SetGrant.class, this::setGrant);
    bus.on(HostInput.RotateCa.class, this::rotateCa);
  }

  @Override
  public void start() {
    context.bus.deliver(new RpcController.Serve(RpcTopic.ADMIN_COMMAND, this::serve));
  }

  /** A worker's commands take the local path, which refuses and audits them. */
  private boolean needsVoter() {
    RegistryView view = cluster.replica().view();
    return view.isAdmin(context.self) && !view.wantedVoters().contains(context.self);
  }

  private void route(RegistryCommand command, @Nullable NodeId target, Reply<Answer> reply) {
    if (needsVoter() && !context.self.equals(target)) {
      forward(request(command), target, reply);
    } else {
      run(command, reply);
    }
  }

  private void remove(HostInput.RemoveHost request) {
    if (admin.isAlive(request.host())) {
      admin.remove(request.host(), request.reply()); // refuses
    } else {
      route(new HostCommands.FenceHost(request.host()), request.host(), request.reply());
    }
  }

  /** Any admin can change roles itself, but only a sole voter or its standby can move the vote. */
  private void setGrant(HostInput.SetGrant request) {
    RegistryView view = cluster.replica().view();
    var command = new HostCommands.SetGrant(request.host(), request.grant());
    if (needsVoter()
        && request.grant().isWorker()
        && view.wantedVoters().equals(List.of(request.host()))
        && !view.isStandby(context.self)) {
      forward(request(command), null, request.reply());
    } else {
      run(command, request.reply());
    }
  }

  private void rotateCa(HostInput.RotateCa request) {
    if (needsVoter()) {
      forward(ROTATE_CA, null, request.reply());
    } else {
      admin.rotateCa(request.next(), request.reply());
    }
  }

  private void run(RegistryCommand command, Reply<Answer> reply) {
    switch (command) {
      case VoterCommands.SetVoterPolicy c -> admin.setVoterPolicy(c.policy(), reply);
      case HostCommands.RevokeHost c -> admin.revoke(c.host(), reply);
      case HostCommands.FenceHost c -> admin.remove(c.host(), reply);
      case HostCommands.SetGrant c ->
          roles.setGrant(new HostInput.SetGrant(c.host(), c.grant(), reply));
      default -> reply.refused(new Refusal(Refusal.Kind.INVALID, "it does not run this command"));
    }
  }

  private static AdminRequest request(RegistryCommand command) {
    byte[] unusedKey = new byte[RegistryLimits.IDEMPOTENCY_KEY_BYTES];
    return AdminRequest.newBuilder()
        .setCommand(ByteString.copyFrom(RegistryCodec.encode(unusedKey, command)))
        .build();
  }

  /** The request never goes to {@code target}, the host that it would remove. */
  private void forward(AdminRequest request, @Nullable NodeId target, Reply<Answer> reply) {
    List<NodeId> others =
        cluster.replica().view().wantedVoters().stream().filter(id -> !id.equals(target)).toList();
    NodeId voter =
        others.stream()
            .filter(id -> admin.isReachable(id) && cluster.voters().votes(id))
            .min(Comparator.comparing(id -> !"leader".equals(cluster.voters().roles().get(id))))
            .orElse(null);
    if (voter == null) {
      reply.refused(noVoter(others));
      return;
    }
    Reply<byte[]> response =
        Reply.of(
            payload -> responded(voter, request, payload, reply),
            failure ->
                reply.refused(
                    failure.kind() == Refusal.Kind.FAILED
                        ? unknownOutcome(voter, failure.message())
                        : from(voter, failure.kind(), failure.message())));
    rpc.call(
        new RpcController.Call(voter, RpcTopic.ADMIN_COMMAND, request.toByteArray(), response),
        TIMEOUT_MILLIS);
  }

  private Refusal noVoter(List<NodeId> others) {
    if (others.isEmpty()) {
      return new Refusal(
          Refusal.Kind.REFUSED,
          "that host is the only voter: select others with 'weft voters set', or see 'weft registry recover --help' if it is lost");
    }
    return new Refusal(
        Refusal.Kind.NO_QUORUM,
        "nothing was changed: no voter can be reached (%s); retry when quorum returns"
            .formatted(admin.names(others)));
  }

  private void responded(NodeId voter, AdminRequest request, byte[] payload, Reply<Answer> reply) {
    try {
      AdminResponse response = AdminResponse.parseFrom(payload);
      if (!response.getRefusalKind().isEmpty()) {
        reply.refused(
            from(voter, Refusal.Kind.valueOf(response.getRefusalKind()), response.getRefusal()));
      } else if (ResultCodec.decode(response.getResult().toByteArray())
          instanceof CommandResult.Done(Answer answer)) {
        awaitReplica(request, answer, reply);
      } else {
        reply.refused(unknownOutcome(voter, "its response is malformed"));
      }
    } catch (InvalidProtocolBufferException
        | MalformedRegistryException
        | IllegalArgumentException _) {
      reply.refused(unknownOutcome(voter, "its response is malformed"));
    }
  }

  /** Lets the caller read its own write. A rotation's caller must, to learn the new CA. */
  private void awaitReplica(AdminRequest request, Answer answer, Reply<Answer> reply) {
    cluster
        .proposer()
        .probe(
            () -> reply.done(answer),
            late -> {
              if (request.getRotateCa()) {
                reply.refused(
                    new Refusal(
                        late.kind(),
                        "the rotation has begun, but %s; follow it with 'weft keys'"
                            .formatted(late.message())));
              } else {
                reply.done(answer);
              }
            });
  }

  private Refusal from(NodeId voter, Refusal.Kind kind, String message) {
    return new Refusal(kind, "on the voter %s: %s".formatted(admin.name(voter), message));
  }

  private Refusal unknownOutcome(NodeId voter, String cause) {
    return new Refusal(
        Refusal.Kind.NO_QUORUM,
        "the outcome is unknown: the voter %s did not confirm this (%s); check 'weft events' before you retry"
            .formatted(admin.name(voter), cause));
  }

  private void serve(RpcController.Request call) {
    Reply<Answer> reply =
        Reply.of(
            answer ->
                respond(
                    call,
                    AdminResponse.newBuilder()
                        .setResult(
                            ByteString.copyFrom(
                                ResultCodec.encode(new CommandResult.Done(answer))))),
            refusal ->
                respond(
                    call,
                    AdminResponse.newBuilder()
                        .setRefusalKind(refusal.kind().name())
                        .setRefusal(refusal.message())));
    RegistryView view = cluster.replica().view();
    if (!view.active(call.peer()) || !view.isAdmin(call.peer())) {
      reply.refused(new Refusal(Refusal.Kind.FORBIDDEN, "the sender is not an active admin"));
      return;
    }
    try {
      AdminRequest request = AdminRequest.parseFrom(call.payload());
      if (request.getRotateCa()) {
        audit(call, "RotateCa");
        admin.rotateToNewCa(reply);
      } else {
        RegistryCommand command =
            RegistryCodec.decode(request.getCommand().toByteArray()).command();
        audit(call, command.getClass().getSimpleName());
        run(command, reply);
      }
    } catch (InvalidProtocolBufferException | MalformedRegistryException _) {
      reply.refused(new Refusal(Refusal.Kind.INVALID, "the request is malformed"));
    }
  }

  /** The registry sees the voter as the command's origin, so this records who asked. */
  private void audit(RpcController.Request call, String command) {
    context.event("command-forwarded", admin.name(call.peer()), command);
  }

  private void respond(RpcController.Request call, AdminResponse.Builder response) {
    context.bus.deliver(new RpcController.Respond(call, response.build().toByteArray()));
  }
}
