package io.weft.node.http;

import io.netty.buffer.ByteBufUtil;
import io.netty.buffer.Unpooled;
import io.netty.channel.ChannelFutureListener;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelPromise;
import io.netty.channel.SimpleChannelInboundHandler;
import io.netty.handler.codec.http.DefaultFullHttpResponse;
import io.netty.handler.codec.http.FullHttpRequest;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpUtil;
import io.netty.handler.codec.http.HttpVersion;
import io.netty.handler.codec.http.QueryStringDecoder;
import io.netty.handler.timeout.IdleStateEvent;
import io.weft.collect.Cancellation;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.Json;
import io.weft.node.api.view.ErrorView;
import java.util.Map;
import java.util.TreeMap;
import java.util.concurrent.CompletionException;
import java.util.concurrent.Executor;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.locks.LockSupport;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Serves one connection, one request at a time, off the event loop. */
// A failed write closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
final class ApiHandler extends SimpleChannelInboundHandler<FullHttpRequest> {
  private static final Logger LOG = LoggerFactory.getLogger(ApiHandler.class);
  private static final long SLICE_NANOS = 10_000_000;

  private final Router router;
  private final Executor workers;
  private boolean busy;
  private long pausedNanos = System.nanoTime();

  ApiHandler(Router router, Executor workers) {
    this.router = router;
    this.workers = workers;
  }

  @Override
  protected void channelRead0(ChannelHandlerContext ctx, FullHttpRequest request) {
    if (busy) {
      // Pipelining could reorder responses and queue unbounded work.
      ctx.close();
      return;
    }
    if (!request.decoderResult().isSuccess()) {
      fail(ctx, false, new ApiException(ErrorKind.USAGE, "this is not an HTTP/1.1 request"));
      return;
    }
    boolean keepAlive = HttpUtil.isKeepAlive(request);
    QueryStringDecoder uri = new QueryStringDecoder(request.uri());
    Map<String, String> query = new TreeMap<>();
    String path;
    try {
      path = uri.path();
      uri.parameters().forEach((key, values) -> query.put(key, values.getFirst()));
    } catch (IllegalArgumentException e) {
      fail(ctx, keepAlive, new ApiException(ErrorKind.USAGE, "not a URI: " + e.getMessage(), e));
      return;
    }
    busy = true;
    byte[] body = ByteBufUtil.getBytes(request.content());
    String method = request.method().name();
    String accept = request.headers().get(HttpHeaderNames.ACCEPT, "");
    String lastEventId = request.headers().get(EventStream.LAST_EVENT_ID);
    Runnable check = router.isCancellable(method, path) ? () -> check(ctx) : Cancellation.NEVER;
    Runnable work =
        () -> {
          try {
            if (isStream(method, path, query, accept)) {
              long index = RequestBinder.number("from", query.getOrDefault("from", "0"));
              EventStream.Position from = EventStream.from(router.events(), index, lastEventId);
              new EventStream(ctx.channel()).start(router.events(), from);
            } else {
              Object answer = router.dispatch(method, path, query, body);
              send(
                  ctx,
                  keepAlive,
                  HttpResponseStatus.OK,
                  answer instanceof byte[] raw ? raw : Json.bytes(answer));
            }
          } catch (RuntimeException | Error e) {
            fail(ctx, keepAlive, e);
          }
        };
    workers.execute(() -> Cancellation.run(check, work));
  }

  private void check(ChannelHandlerContext ctx) {
    if (!ctx.channel().isActive()) {
      throw new ApiException(ErrorKind.REFUSED, "the client has disconnected");
    }
    // Virtual threads are not preempted, and backends' health checks share their carriers.
    if (Thread.currentThread().isVirtual() && System.nanoTime() - pausedNanos > SLICE_NANOS) {
      LockSupport.parkNanos(1);
      pausedNanos = System.nanoTime();
    }
  }

  private boolean isStream(String method, String path, Map<String, String> query, String accept) {
    return "GET".equals(method)
        && router.streamsEvents(path)
        && (accept.contains("text/event-stream")
            || (query.containsKey("follow") && !"false".equals(query.get("follow"))));
  }

  private void fail(ChannelHandlerContext ctx, boolean keepAlive, Throwable thrown) {
    Throwable cause = unwrap(thrown);
    switch (cause) {
      case ApiException refused ->
          send(ctx, keepAlive, status(refused.kind()), error(refused.kind(), refused.line()));
      case WrongMethodException wrong -> {
        DefaultFullHttpResponse response =
            response(
                keepAlive,
                HttpResponseStatus.METHOD_NOT_ALLOWED,
                error(ErrorKind.USAGE, String.valueOf(wrong.getMessage())));
        response.headers().set(HttpHeaderNames.ALLOW, wrong.allowed());
        send(ctx, keepAlive, response);
      }
      default -> {
        LOG.error("internal error while handling a request", cause);
        send(
            ctx,
            keepAlive,
            status(ErrorKind.REFUSED),
            error(ErrorKind.REFUSED, "internal error; see the agent's log"));
      }
    }
  }

  private static HttpResponseStatus status(ErrorKind kind) {
    return HttpResponseStatus.valueOf(kind.httpStatus());
  }

  private static byte[] error(ErrorKind kind, String message) {
    return Json.bytes(new ErrorView(new ErrorView.Detail(kind.name(), message)));
  }

  private static Throwable unwrap(Throwable thrown) {
    Throwable cause = thrown;
    while (cause instanceof CompletionException && cause.getCause() != null) {
      cause = cause.getCause();
    }
    return cause;
  }

  private void send(
      ChannelHandlerContext ctx, boolean keepAlive, HttpResponseStatus status, byte[] json) {
    send(ctx, keepAlive, response(keepAlive, status, json));
  }

  private static DefaultFullHttpResponse response(
      boolean keepAlive, HttpResponseStatus status, byte[] json) {
    DefaultFullHttpResponse response =
        new DefaultFullHttpResponse(HttpVersion.HTTP_1_1, status, Unpooled.wrappedBuffer(json));
    response
        .headers()
        .set(HttpHeaderNames.CONTENT_TYPE, HttpHeaderValues.APPLICATION_JSON)
        .setInt(HttpHeaderNames.CONTENT_LENGTH, json.length);
    HttpUtil.setKeepAlive(response, keepAlive);
    return response;
  }

  /** Sends a response. The codec omits the body of a response to HEAD. */
  private void send(
      ChannelHandlerContext ctx, boolean keepAlive, DefaultFullHttpResponse response) {
    try {
      ctx.channel().eventLoop().execute(() -> write(ctx, keepAlive, response));
    } catch (RejectedExecutionException e) {
      // The agent is stopping and has closed the connection.
    }
  }

  private void write(
      ChannelHandlerContext ctx, boolean keepAlive, DefaultFullHttpResponse response) {
    busy = false;
    ChannelPromise sent = ctx.newPromise();
    if (!keepAlive) {
      sent.addListener(ChannelFutureListener.CLOSE);
    }
    ctx.writeAndFlush(response, sent);
  }

  @Override
  public void userEventTriggered(ChannelHandlerContext ctx, @Nullable Object event)
      throws Exception {
    if (event instanceof IdleStateEvent && !busy) {
      ctx.close();
      return;
    }
    super.userEventTriggered(ctx, event);
  }

  @Override
  public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
    LOG.debug("connection dropped", cause);
    ctx.close();
  }
}
