package io.weft.identity.serve;

import io.netty.buffer.ByteBuf;
import io.netty.channel.embedded.EmbeddedChannel;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.DefaultHttp2HeadersFrame;
import io.netty.handler.codec.http2.Http2ChannelDuplexHandler;
import io.netty.handler.codec.http2.Http2FrameCodecBuilder;
import io.netty.handler.codec.http2.Http2Headers;
import io.weft.identity.core.Credential;
import io.weft.identity.core.Grants;
import io.weft.overlay.registry.Blob;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Serves one call in memory, so that the first real one does not wait for classes to load. */
final class WarmUp {
  private WarmUp() {}

  static void run() {
    var svid = new Grants.Svid("", new Credential(Blob.EMPTY, Blob.EMPTY), null);
    Offer offer = Offer.of("", List.of(Blob.EMPTY), new TreeMap<>(Map.of("", svid)));
    EmbeddedChannel server = new EmbeddedChannel();
    var _ = new Connection(server, Limits.DEFAULT, () -> offer);
    Http2Headers request =
        new DefaultHttp2Headers()
            .method("POST")
            .scheme("http")
            .path(Connection.FETCH_SVIDS)
            .set("content-type", Grpc.CONTENT_TYPE)
            .set(Connection.SECURITY_HEADER, "true");
    var streams = new Http2ChannelDuplexHandler() {};
    EmbeddedChannel client =
        new EmbeddedChannel(Http2FrameCodecBuilder.forClient().build(), streams);
    client.writeOutbound(new DefaultHttp2HeadersFrame(request, true).stream(streams.newStream()));
    for (ByteBuf bytes = client.readOutbound(); bytes != null; bytes = client.readOutbound()) {
      server.writeInbound(bytes);
    }
    client.finishAndReleaseAll();
    server.finishAndReleaseAll();
  }
}
