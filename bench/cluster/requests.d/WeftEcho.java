import io.weft.gossip.PeerAddress;
import io.weft.gossip.embed.Membership;
import io.weft.security.secret.ClusterSecret;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;

/** Weft's side of bench/cluster/requests. */
final class WeftEcho {
  public static void main(String[] args) throws Exception {
    var secret = ClusterSecret.generate("bench");
    var port = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    try (var server = Membership.builder("server", secret).bind(port).start();
        var client = Membership.builder("client", secret).bind(port).start()) {
      server.handle("echo", request -> CompletableFuture.completedFuture(request.payload()));
      client.join(server.self().address().toString());
      while (client.members().size() < 2) {
        Thread.sleep(10);
      }
      var to = server.self().id();
      EchoLoad.measure(
          "weft",
          Integer.parseInt(args[0]),
          payload -> client.request(to, "echo", payload, EchoLoad.TIMEOUT));
    }
  }
}
