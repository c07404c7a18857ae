package io.weft.overlay.agent.replication;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.links.Links;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.Submit;
import io.weft.overlay.agent.proto.SubmitReply;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.security.identity.NodeId;
import java.util.TreeMap;
import java.util.function.LongSupplier;

/** On a voter, submits other hosts' commands to the Raft engine and returns the results. */
final class ForwardedCommands {
  private static final int MAX_FORWARDED = 4096;
  private static final int MAX_FORWARDED_PER_WORKER = 32;

  private record Forwarded(NodeId from, long requestId) {}

  private final HostContext context;
  private final Links links;
  private final Voters voters;
  private final RegistryReplica replica;
  private final Permission permission;
  private final TreeMap<Long, Forwarded> forwarded = new TreeMap<>();

  ForwardedCommands(
      HostContext context, Links links, Voters voters, RegistryReplica replica, PeerAccess access) {
    this.context = context;
    this.links = links;
    this.voters = voters;
    this.replica = replica;
    this.permission = new Permission(replica, access);
  }

  /** The engine's request IDs are shared with the {@link Proposer}. */
  void submit(NodeId from, Submit submit, LongSupplier requestIds) {
    String refusal = null;
    if (!voters.engineServes()) {
      refusal = "this host is not a voter";
    } else if (forwarded.size() >= MAX_FORWARDED) {
      refusal = MAX_FORWARDED + " requests are in flight";
    } else if (replica.view().isWorker(from)
        && forwarded.values().stream().filter(f -> f.from().equals(from)).count()
            >= MAX_FORWARDED_PER_WORKER) {
      refusal = MAX_FORWARDED_PER_WORKER + " of this worker's requests are in flight";
    } else {
      refusal = permission.check(from, submit.getCommand().toByteArray());
    }
    if (refusal != null) {
      respond(from, submit.getRequestId(), ByteString.EMPTY, refusal);
      return;
    }
    long id = requestIds.getAsLong();
    forwarded.put(id, new Forwarded(from, submit.getRequestId()));
    byte[] command = submit.getCommand().toByteArray();
    context.out().engineSubmit(id, RegistryCodec.withOrigin(command, from));
  }

  void committed(long requestId, byte[] result) {
    Forwarded request = forwarded.remove(requestId);
    if (request != null) {
      permission.committed(request.from(), result);
      respond(request.from(), request.requestId(), ByteString.copyFrom(result), "");
    }
  }

  void failed(long requestId, String cause) {
    Forwarded request = forwarded.remove(requestId);
    if (request != null) {
      respond(request.from(), request.requestId(), ByteString.EMPTY, cause);
    }
  }

  private void respond(NodeId to, long requestId, ByteString result, String error) {
    links.send(
        to,
        Channel.REGISTRY,
        RegistryMessage.newBuilder()
            .setSubmitReply(
                SubmitReply.newBuilder().setRequestId(requestId).setResult(result).setError(error))
            .build()
            .toByteArray());
  }
}
