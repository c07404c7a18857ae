package io.weft.overlay.agent.rpc;

import com.google.protobuf.ByteString;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.access.PeerRule;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.Rpc;
import io.weft.overlay.agent.topology.Topology;
import io.weft.overlay.request.Refusal;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;
import java.util.function.LongFunction;
import java.util.function.Predicate;

/** Matches requests to responses. Payloads are opaque here. */
@SuppressWarnings("ArrayRecordComponent") // payloads are never compared
public final class RpcController implements Controller {
  public static final int MAX_PENDING = 256;
  public static final long TIMEOUT_MILLIS = 20_000;

  private static final Refusal UNKNOWN_TOPIC =
      new Refusal(Refusal.Kind.NOT_FOUND, "it runs an older version");

  /** Sends a request. It is refused as NOT_FOUND if the peer's release lacks the topic. */
  public record Call(NodeId peer, RpcTopic topic, byte[] payload, Reply<byte[]> reply)
      implements HostInput {
    public Call(NodeId peer, byte[] payload, Reply<byte[]> reply) {
      this(peer, RpcTopic.EXPLAIN, payload, reply);
    }
  }

  /** Sets a topic's handler. It must not block, and responds with {@link Respond}. */
  public record Serve(RpcTopic topic, Consumer<Request> handler) implements HostInput {
    public Serve(Consumer<Request> handler) {
      this(RpcTopic.EXPLAIN, handler);
    }
  }

  /** A peer's request. */
  public record Request(NodeId peer, long id, RpcTopic topic, byte[] payload) {}

  /** Completes a peer's request. */
  public record Respond(Request request, byte[] payload) implements HostInput {}

  private record Pending(NodeId peer, long deadlineNanos, Reply<RegistryMessage> reply) {}

  private final HostContext context;
  private final PeerAccess access;

  private final Topology topology;

  private final Map<Long, Pending> pending = new LinkedHashMap<>();

  private final Map<RpcTopic, Consumer<Request>> handlers = new TreeMap<>();

  public RpcController(HostContext context, Topology topology, PeerAccess access) {
    this.access = access;
    this.context = context;
    this.topology = topology;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Call.class, call -> call(call, TIMEOUT_MILLIS));
    bus.on(Serve.class, serve -> handlers.put(serve.topic(), serve.handler()));
    bus.on(Respond.class, r -> respond(r.request(), r.payload()));
    bus.on(
        Signal.LinkDown.class,
        down -> fail(call -> call.peer().equals(down.peer()), "the link closed"));
    bus.onMessage(RegistryMessage.BodyCase.RPC, this::receive);
  }

  public void call(Call call, long timeoutMillis) {
    var rpc =
        Rpc.newBuilder()
            .setTopic(call.topic().wireName())
            .setPayload(ByteString.copyFrom(call.payload()));
    call(
        call.peer(),
        timeoutMillis,
        id -> RegistryMessage.newBuilder().setRpc(rpc.setId(id)),
        Reply.of(
            response -> {
              if (!response.getRpc().getRefusal().isEmpty()) {
                call.reply()
                    .refused(new Refusal(Refusal.Kind.FORBIDDEN, response.getRpc().getRefusal()));
              } else if (response.hasRpc()
                  && response.getRpc().getTopic().equals(call.topic().wireName())) {
                call.reply().done(response.getRpc().getPayload().toByteArray());
              } else {
                call.reply().refused(UNKNOWN_TOPIC);
              }
            },
            call.reply()::refused));
  }

  /** Sends a request that has a message type of its own. Pass its response to {@link #complete}. */
  public void call(
      NodeId peer,
      long timeoutMillis,
      LongFunction<RegistryMessage.Builder> request,
      Reply<RegistryMessage> reply) {
    // Random, so that a response to this agent's predecessor matches nothing.
    long id = context.random.nextLong();
    if (pending.size() >= MAX_PENDING) {
      reply.refused(new Refusal(Refusal.Kind.REFUSED, "too many requests in progress"));
    } else if (send(peer, request.apply(id))) {
      pending.put(id, new Pending(peer, context.inMillis(timeoutMillis), reply));
    } else {
      reply.refused(new Refusal(Refusal.Kind.FAILED, "there is no link to it"));
    }
  }

  /** Ignores a response that is late, or comes from another peer than was called. */
  public void complete(NodeId peer, long id, RegistryMessage response) {
    Pending call = pending.get(id);
    if (call != null && call.peer().equals(peer)) {
      pending.remove(id);
      call.reply().done(response);
    }
  }

  /** Returns false if the peer is unreachable. */
  public boolean send(NodeId peer, RegistryMessage.Builder message) {
    return topology.send(peer, Channel.REGISTRY, message.build().toByteArray());
  }

  private void respond(Request request, byte[] payload) {
    var rpc =
        Rpc.newBuilder().setId(request.id()).setTopic(request.topic().wireName()).setResponse(true);
    send(
        request.peer(),
        RegistryMessage.newBuilder().setRpc(rpc.setPayload(ByteString.copyFrom(payload))));
  }

  private void receive(NodeId peer, RegistryMessage message) {
    Rpc rpc = message.getRpc();
    if (rpc.getResponse()) {
      complete(peer, rpc.getId(), message);
    } else {
      RpcTopic.named(rpc.getTopic()).ifPresent(topic -> serve(peer, topic, rpc));
    }
  }

  private void serve(NodeId peer, RpcTopic topic, Rpc rpc) {
    String refusal = access.refusal(peer, PeerRule.of(topic), topic);
    if (refusal == null) {
      handlers
          .getOrDefault(topic, _ -> {})
          .accept(new Request(peer, rpc.getId(), topic, rpc.getPayload().toByteArray()));
    } else {
      send(
          peer,
          RegistryMessage.newBuilder()
              .setRpc(rpc.toBuilder().clearPayload().setResponse(true).setRefusal(refusal)));
    }
  }

  @Override
  public void runDue() {
    if (nextDeadlineNanos() <= context.now()) {
      fail(call -> call.deadlineNanos() <= context.now(), "the request timed out");
    }
  }

  @Override
  public long nextDeadlineNanos() {
    return pending.isEmpty()
        ? Long.MAX_VALUE
        : pending.values().stream().mapToLong(Pending::deadlineNanos).min().orElseThrow();
  }

  private void fail(Predicate<Pending> which, String cause) {
    List<Pending> failed = pending.values().stream().filter(which).toList();
    pending.values().removeIf(which);
    failed.forEach(call -> call.reply().refused(new Refusal(Refusal.Kind.FAILED, cause)));
  }
}
