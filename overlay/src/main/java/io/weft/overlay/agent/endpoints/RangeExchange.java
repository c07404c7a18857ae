package io.weft.overlay.agent.endpoints;

import com.google.protobuf.ByteString;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.RangeRequest;
import io.weft.overlay.agent.proto.RangeResponse;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.request.Reply;
import io.weft.security.identity.NodeId;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** Asks other hosts to return unused addresses, and receives their requests. */
public final class RangeExchange implements Controller {
  private static final long TIMEOUT_MILLIS = 4_000;

  enum Outcome {
    RETURNED,
    NONE_FREE,
    BUSY,
    NO_RESPONSE
  }

  /**
   * A peer wants one address, or any part of one of the subnets.
   *
   * @param mayMoveGateway false for a worker, since a move ends the connections that the gateway
   *     translates
   */
  record Requested(Network network, IpPrefix wanted, boolean mayMoveGateway, Reply<Boolean> reply)
      implements Signal {}

  /** Creates a load-balanced service, asking hosts for its address if that is leased. */
  public record ClaimForService(
      ServiceCommands.CreateService command, Reply<CommandResult.Answer> reply)
      implements HostInput {}

  private final ClusterContext cluster;
  private final RpcController rpc;

  public RangeExchange(ClusterContext cluster, RpcController rpc) {
    this.rpc = rpc;
    this.cluster = cluster;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(ClaimForService.class, this::claim);
    bus.onMessage(BodyCase.RANGE_REQUEST, (peer, m) -> requested(peer, m.getRangeRequest()));
    bus.onMessage(
        BodyCase.RANGE_RESPONSE, (peer, m) -> rpc.complete(peer, m.getRangeResponse().getId(), m));
  }

  private void claim(ClaimForService c) {
    cluster
        .replica()
        .view()
        .network(c.command().network())
        .ifPresentOrElse(
            network -> new LeaseAttempt(cluster, this, network, c.command(), c.reply()).propose(),
            () -> cluster.proposer().submit(c.command(), c.reply()));
  }

  void ask(NodeId holder, Network network, IpPrefix wanted, Consumer<Outcome> then) {
    if (holder.equals(cluster.context().self)) {
      Reply<Boolean> reply =
          Reply.of(
              returned -> then.accept(returned ? Outcome.RETURNED : Outcome.NONE_FREE),
              _ -> then.accept(Outcome.BUSY));
      cluster.context().bus.publish(new Requested(network, wanted, true, reply));
      return;
    }
    var request = RangeRequest.newBuilder().setNetworkId(network.id());
    if (network.subnets().contains(wanted)) {
      request.setIpv6(wanted.isIpv6());
    } else {
      request.setIp(ByteString.copyFrom(wanted.ip().toBytes()));
    }
    rpc.call(
        holder,
        TIMEOUT_MILLIS,
        id -> RegistryMessage.newBuilder().setRangeRequest(request.setId(id)),
        Reply.of(
            response -> then.accept(outcome(response.getRangeResponse())),
            _ -> then.accept(Outcome.NO_RESPONSE)));
  }

  private static Outcome outcome(RangeResponse response) {
    Outcome declined = response.getBusy() ? Outcome.BUSY : Outcome.NONE_FREE;
    return response.getReturned() ? Outcome.RETURNED : declined;
  }

  private void requested(NodeId peer, RangeRequest request) {
    RegistryView view = cluster.replica().view();
    Network network = view.networkById(request.getNetworkId()).orElse(null);
    IpPrefix wanted = network == null ? null : wanted(network, request);
    if (network == null
        || wanted == null
        || view.host(peer).filter(host -> host.state() == HostState.ACTIVE).isEmpty()) {
      cluster.context().reject("INVALID_RANGE_REQUEST");
      return;
    }
    if (!cluster.access().mayUse(peer, network.id())) {
      cluster.access().refuse(peer, "requesting addresses outside the worker's networks");
      return;
    }
    var response = RangeResponse.newBuilder().setId(request.getId());
    Reply<Boolean> reply =
        Reply.of(
            returned ->
                rpc.send(
                    peer,
                    RegistryMessage.newBuilder().setRangeResponse(response.setReturned(returned))),
            _ ->
                rpc.send(
                    peer, RegistryMessage.newBuilder().setRangeResponse(response.setBusy(true))));
    cluster.context().bus.publish(new Requested(network, wanted, view.isAdmin(peer), reply));
  }

  /** What the request is for, or null if it is malformed. */
  private static @Nullable IpPrefix wanted(Network network, RangeRequest request) {
    int bits = request.getIp().size() * Byte.SIZE;
    if (bits == 0) {
      return request.getIpv6() ? network.subnet6() : network.subnet();
    }
    return network.subnets().stream()
            .anyMatch(s -> s.ip().bits() == bits && network.splitsBlocks(s.isIpv6()))
        ? new IpPrefix(IpAddress.ofBytes(request.getIp().toByteArray()), bits)
        : null;
  }
}
