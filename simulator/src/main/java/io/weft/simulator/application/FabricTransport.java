package io.weft.simulator.application;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.Transport;
import io.weft.gossip.transport.TransportListener;
import io.weft.security.identity.NodeId;
import io.weft.simulator.fleet.model.Environment;
import io.weft.simulator.network.Fabric;
import io.weft.simulator.network.FabricHost;
import java.util.Arrays;
import java.util.Objects;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/** A member's port on the simulated network. It refuses connections until it is started. */
public final class FabricTransport implements Transport, FabricHost {
  private final Fabric fabric;
  private final Journal journal;
  private final int host;
  private final NodeId id;
  private @Nullable TransportListener listener;
  private @Nullable VirtualProcess process;

  public FabricTransport(Environment environment, Journal journal, int host) {
    this.fabric = environment.fabric();
    this.journal = journal;
    this.host = host;
    this.id = identityOf(environment, host);
  }

  static NodeId identityOf(Environment environment, int host) {
    // IDs decide the order of members, so they vary with the seed.
    byte[] bytes = new byte[NodeId.BYTES];
    environment.world().random().stream("identity", host).nextBytes(bytes);
    return NodeId.ofBytes(bytes);
  }

  @Override
  public void start(TransportListener receiver) {
    listener = receiver;
    fabric.attach(host, this);
    fabric.links().started(host);
  }

  @Override
  public void sendDatagram(PeerAddress to, byte[] payload) {
    record(payload);
    fabric.datagram(host, localAddress().port(), to, payload);
  }

  @Override
  public void dial(long linkId, PeerAddress to, @Nullable NodeId expected) {
    fabric.links().dial(host, linkId, to, expected);
  }

  @Override
  public void send(long linkId, Channel channel, byte[] payload) {
    record(payload);
    fabric.links().send(host, linkId, channel, payload, payload.length);
  }

  private void record(byte[] payload) {
    journal.add(
        host, "sent a message with checksum", Integer.toUnsignedLong(Arrays.hashCode(payload)));
  }

  @Override
  public PeerAddress localAddress() {
    return fabric.addressing().address(host);
  }

  @Override
  public void close(long linkId) {
    fabric.links().close(host, linkId);
  }

  @Override
  public void close() {
    if (listener != null) {
      listener = null;
      fabric.links().stopped(host, false);
    }
  }

  @Override
  public Door door() {
    if (listener == null) {
      return Door.CLOSED;
    }
    return process != null && process.paused() ? Door.FROZEN : Door.OPEN;
  }

  @Override
  public NodeId identity() {
    return id;
  }

  /** Makes input wait while this process is paused. */
  void pauseWith(VirtualProcess owner) {
    process = owner;
  }

  private void deliver(Consumer<TransportListener> input) {
    Objects.requireNonNull(process)
        .whenRunning(() -> {
          if (listener != null) {
            input.accept(listener);
          }
        });
  }

  @Override
  public void datagram(PeerAddress from, int port, byte[] bytes) {
    deliver(receiver -> receiver.datagram(from, bytes));
  }

  @Override
  public void handshake(Runnable done) {
    done.run();
  }

  @Override
  public void dialed(long linkId, NodeId peer) {
    deliver(receiver -> receiver.dialed(linkId, peer));
  }

  @Override
  public void dialFailed(long linkId, String cause) {
    deliver(receiver -> receiver.dialFailed(linkId, cause));
  }

  @Override
  public void accepted(long linkId, NodeId peer, PeerAddress from) {
    deliver(receiver -> receiver.accepted(linkId, peer, from));
  }

  @Override
  public void joinerAccepted(long linkId, PeerAddress from) {
    deliver(receiver -> receiver.acceptedAnonymous(linkId, from));
  }

  @Override
  public void message(long linkId, Channel channel, byte[] bytes) {
    deliver(receiver -> receiver.message(linkId, channel, bytes));
  }

  @Override
  public void closed(long linkId, String cause) {
    deliver(receiver -> receiver.closed(linkId, cause));
  }
}
