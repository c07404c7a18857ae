package io.weft.node.http;

import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPipeline;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpMessage;
import io.netty.handler.codec.http.HttpObjectAggregator;
import io.netty.handler.codec.http.HttpRequest;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.HttpExchange;
import io.weft.node.api.Json;
import io.weft.node.api.view.ErrorView;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Aggregates a request body, and rejects an oversized one with a JSON error. */
final class BoundedBody extends HttpObjectAggregator {
  /** The limit on this request's Content-Length. A chunked body has only the larger limit. */
  private int maxBytes = ApiServer.MAX_BODY_BYTES;

  BoundedBody() {
    super(HttpExchange.MAX_MANIFEST_BYTES);
  }

  @Override
  protected boolean isContentLengthInvalid(HttpMessage start, int maxContentLength) {
    return super.isContentLengthInvalid(start, maxBytes);
  }

  // A failed write closes the connection.
  @Override
  @SuppressWarnings("FutureReturnValueIgnored")
  protected void handleOversizedMessage(ChannelHandlerContext ctx, HttpMessage oversized) {
    ctx.writeAndFlush(tooLarge(), ctx.newPromise().addListener(ChannelFutureListener.CLOSE));
  }

  @Override
  protected @Nullable Object newContinueResponse(
      HttpMessage start, int maxContentLength, ChannelPipeline pipeline) {
    // Netty calls this first for every request.
    maxBytes =
        start instanceof HttpRequest request
                && List.of("/v1/manifests", "/v1/effects").contains(request.uri())
            ? maxContentLength
            : ApiServer.MAX_BODY_BYTES;
    Object usual = super.newContinueResponse(start, maxBytes, pipeline);
    boolean refused =
        usual instanceof FullHttpResponse response
            && response.status().equals(HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE);
    return refused ? tooLarge() : usual;
  }

  private FullHttpResponse tooLarge() {
    byte[] json =
        Json.bytes(
            new ErrorView(
                new ErrorView.Detail(
                    ErrorKind.USAGE.name(),
                    "the request body exceeds %d bytes".formatted(maxBytes))));
    FullHttpResponse response =
        new DefaultFullHttpResponse(
            HttpVersion.HTTP_1_1,
            HttpResponseStatus.REQUEST_ENTITY_TOO_LARGE,
            Unpooled.wrappedBuffer(json));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, json.length)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    return response;
  }
}
