import io.weft.overlay.registry.hosts.HostCommands;
import com.google.protobuf.ByteString;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.transport.TransportListener;
import io.weft.gossip.transport.netty.NettyTransport;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.proto.Hello;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.Submit;
import io.weft.overlay.agent.proto.SubmitReply;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.codec.ResultCodec;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.nio.file.Path;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.atomic.AtomicLong;

/** Writes as a host does that is no voter: over a link to the leader, each command with its key. */
final class WeftConnection implements Load.Connection, TransportListener {
  private static final long LINK = 2;

  private final Load load;
  private final NettyTransport transport;
  private final NodeIdentity identity;
  private final CountDownLatch open = new CountDownLatch(1);
  private final AtomicLong keys = new AtomicLong(System.nanoTime());

  WeftConnection(String leader, String directory, Load load) throws Exception {
    this.load = load;
    identity = new HostFiles(Path.of(directory)).loadIdentity();
    transport =
        new NettyTransport(
            new PeerAddress(InetAddress.getLoopbackAddress(), 0), identity, peer -> false);
    transport.start(this);
    transport.dial(LINK, PeerAddress.parse(leader), null);
    open.await();
    // A peer that sends no hello counts as level 1, and is refused.
    Hello.Builder hello = Hello.newBuilder().setSupportedLevel(FeatureLevel.SUPPORTED);
    transport.send(
        LINK, Channel.REGISTRY, RegistryMessage.newBuilder().setHello(hello).build().toByteArray());
  }

  /** What each write submits: the host has another name now, which all hosts keep and audit. */
  static byte[] command(NodeIdentity identity, long key) {
    return RegistryCodec.encode(
        ByteBuffer.allocate(16).putLong(key).array(),
        new HostCommands.RegisterHost(identity.id(), "host-%06d".formatted(key % 1_000_000)));
  }

  @Override
  public void write(int client) {
    Submit submit =
        Submit.newBuilder()
            .setRequestId(client)
            .setCommand(ByteString.copyFrom(command(identity, keys.incrementAndGet())))
            .build();
    transport.send(
        LINK,
        Channel.REGISTRY,
        RegistryMessage.newBuilder().setSubmit(submit).build().toByteArray());
  }

  @Override
  public void message(long linkId, Channel channel, byte[] payload) {
    if (channel != Channel.REGISTRY) {
      return;
    }
    try {
      RegistryMessage message = RegistryMessage.parseFrom(payload);
      if (message.getBodyCase() != RegistryMessage.BodyCase.SUBMIT_REPLY) {
        return;
      }
      SubmitReply reply = message.getSubmitReply();
      if (!reply.getError().isEmpty()
          || !(ResultCodec.decode(reply.getResult().toByteArray()) instanceof CommandResult.Done)) {
        Load.failed(reply.toString());
      }
      load.done((int) reply.getRequestId(), this);
    } catch (Exception e) {
      Load.failed(e.toString());
    }
  }

  @Override
  public void dialed(long linkId, NodeId peer) {
    open.countDown();
  }

  @Override
  public void dialFailed(long linkId, String cause) {
    Load.failed(cause);
  }

  @Override
  public void closed(long linkId, String cause) {
    Load.failed("the link was closed: " + cause);
  }

  @Override
  public void datagram(PeerAddress from, byte[] payload) {}

  @Override
  public void accepted(long linkId, NodeId peer, PeerAddress from) {}

  @Override
  public void acceptedAnonymous(long linkId, PeerAddress from) {}
}
