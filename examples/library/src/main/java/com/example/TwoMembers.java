package com.example;

import io.weft.gossip.PeerAddress;
import io.weft.gossip.core.GossipEvent;
import io.weft.gossip.embed.Membership;
import io.weft.security.secret.ClusterSecret;
import java.net.InetAddress;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;

/** Starts two members on loopback and replicates a record. */
public final class TwoMembers {
  private TwoMembers() {}

  public static void main(String[] args) throws Exception {
    var secret = ClusterSecret.generate("shop");
    var anyPort = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    try (var first = Membership.builder("web-1", secret).bind(anyPort).start();
        var second = Membership.builder("web-2", secret).bind(anyPort).start()) {
      var received = new CompletableFuture<byte[]>();
      second.listen(event -> {
        if (event instanceof GossipEvent.RecordChanged change && change.key().equals("catalog")) {
          received.complete(change.value());
        }
      });
      second.join(first.self().address().toString());
      first.put("catalog", new byte[5000]); // too large for a datagram, so it travels over TLS
      System.out.println("web-2 received " + received.get(2, TimeUnit.MINUTES).length + " bytes");
      second.leave();
    }
  }
}
