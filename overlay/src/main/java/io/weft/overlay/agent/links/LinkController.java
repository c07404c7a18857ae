package io.weft.overlay.agent.links;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.link.LinkInput;
import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerAccess;
import io.weft.overlay.agent.access.PeerRule;
import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostContext;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Signal;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.state.RegistryReplica;
import io.weft.security.identity.NodeId;

/** Authorizes links, and dispatches their messages. */
public final class LinkController implements Controller {
  private final HostContext context;
  private final PeerAccess access;
  private final Links links;
  private final RegistryReplica replica;

  public LinkController(
      HostContext context, Links links, RegistryReplica replica, PeerAccess access) {
    this.access = access;
    this.context = context;
    this.links = links;
    this.replica = replica;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(HostInput.Dialed.class, this::dialed);
    bus.on(HostInput.Accepted.class, this::accepted);
    bus.on(
        HostInput.DialFailed.class,
        f -> links.step(new LinkInput.DialFailed(f.linkId(), f.cause())));
    bus.on(HostInput.Closed.class, c -> links.step(new LinkInput.Closed(c.linkId(), c.cause())));
    bus.on(HostInput.Message.class, m -> message(m.linkId(), m.channel(), m.bytes()));
    bus.on(HostInput.EngineSends.class, e -> links.send(e.to(), Channel.RAFT, e.message()));
  }

  @Override
  public void runDue() {
    links.runDue();
  }

  @Override
  public long nextDeadlineNanos() {
    return links.nextDeadlineNanos();
  }

  void dialed(HostInput.Dialed link) {
    if (replica.view().revoked(link.peer())) {
      context.out().closeLink(link.linkId());
      links.step(new LinkInput.DialFailed(link.linkId(), "the peer is revoked"));
    } else if (links.hasYielded()) {
      context.out().closeLink(link.linkId());
      links.step(new LinkInput.DialFailed(link.linkId(), Links.YIELDED));
    } else {
      links.step(new LinkInput.Dialed(link.linkId(), link.peer()));
    }
  }

  void accepted(HostInput.Accepted link) {
    if (replica.view().revoked(link.peer())) {
      context.reject("LINK_OF_REVOKED");
      LinkOutput.close(context, link.linkId());
    } else if (links.hasYielded() || exceedsHandshakes(link.peer())) {
      LinkOutput.close(context, link.linkId());
    } else {
      links.step(new LinkInput.Accepted(link.linkId(), link.peer(), link.from()));
    }
  }

  /**
   * Whether a worker exceeds its rate limit on new links. Each link costs the host's budget a
   * handshake, a sync and a key exchange.
   */
  private boolean exceedsHandshakes(NodeId peer) {
    return access.isWorker(peer) && !access.allows(peer, Budget.HANDSHAKES);
  }

  /** An unauthenticated peer may only send join requests. */
  void message(long linkId, Channel channel, byte[] bytes) {
    NodeId peer = links.peerOf(linkId);
    if (peer == null
        || access.refusal(peer, PeerRule.of(channel), channel) != null
        || channel == Channel.JOIN
        || !links.admit(linkId, channel, bytes)) {
      return;
    }
    if (channel == Channel.REGISTRY) {
      registryMessage(peer, bytes);
    } else {
      context.bus.publish(new Signal.PeerMessage(peer, channel, bytes));
    }
  }

  private void registryMessage(NodeId peer, byte[] bytes) {
    RegistryMessage message;
    try {
      message = RegistryMessage.parseFrom(bytes);
    } catch (InvalidProtocolBufferException e) {
      context.reject("MALFORMED_REGISTRY_MESSAGE");
      return;
    }
    if (access.refusal(peer, PeerRule.of(message.getBodyCase()), message.getBodyCase()) == null) {
      context.bus.deliver(peer, message);
    }
  }
}
