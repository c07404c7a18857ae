import io.scalecube.cluster.transport.api.Message;
import io.scalecube.cluster.transport.api.MessageCodec;
import io.scalecube.cluster.transport.api.Transport;
import io.scalecube.cluster.transport.api.TransportConfig;
import io.scalecube.transport.netty.tcp.TcpTransportFactory;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.util.concurrent.atomic.AtomicLong;

/** ScaleCube's side of bench/cluster/requests. */
final class ScaleCubeEcho {
  /** Measures the transport without the cost of its default codec, Java serialization. */
  private static final class BinaryCodec implements MessageCodec {
    @Override
    public Message deserialize(InputStream stream) throws IOException {
      var in = new DataInputStream(stream);
      String id = in.readUTF();
      byte[] data = new byte[in.readInt()];
      in.readFully(data);
      return Message.withData(data).correlationId(id).build();
    }

    @Override
    public void serialize(Message message, OutputStream stream) throws IOException {
      var out = new DataOutputStream(stream);
      byte[] data = message.data();
      out.writeUTF(message.correlationId());
      out.writeInt(data.length);
      out.write(data);
    }
  }

  public static void main(String[] args) {
    var config =
        TransportConfig.defaultConfig()
            .transportFactory(new TcpTransportFactory())
            .messageCodec(args[1].equals("binary") ? new BinaryCodec() : MessageCodec.INSTANCE);
    Transport server = Transport.bindAwait(config);
    Transport client = Transport.bindAwait(config);
    String serverAddress = "127.0.0.1:" + Transport.parsePort(server.address());
    String clientAddress = "127.0.0.1:" + Transport.parsePort(client.address());
    server.listen().subscribe(request -> server.send(clientAddress, request).subscribe());
    var ids = new AtomicLong();
    try {
      EchoLoad.measure(
          "scalecube " + args[1],
          Integer.parseInt(args[0]),
          payload -> {
            String id = Long.toString(ids.incrementAndGet());
            return client
                .requestResponse(serverAddress, Message.withData(payload).correlationId(id).build())
                .timeout(EchoLoad.TIMEOUT)
                .map(Message::<byte[]>data)
                .toFuture();
          });
    } finally {
      client.stop().then(server.stop()).block();
    }
  }
}
