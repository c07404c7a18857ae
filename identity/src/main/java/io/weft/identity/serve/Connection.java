package io.weft.identity.serve;

import com.google.protobuf.ByteString;
import io.netty.buffer.ByteBuf;
import io.netty.channel.Channel;
import io.netty.channel.ChannelHandlerContext;
import io.netty.channel.ChannelInboundHandlerAdapter;
import io.netty.channel.ChannelPromise;
import io.netty.handler.codec.http2.DefaultHttp2Headers;
import io.netty.handler.codec.http2.Http2ConnectionHandler;
import io.netty.handler.codec.http2.Http2ConnectionHandlerBuilder;
import io.netty.handler.codec.http2.Http2Error;
import io.netty.handler.codec.http2.Http2EventAdapter;
import io.netty.handler.codec.http2.Http2Headers;
import io.netty.handler.codec.http2.Http2Settings;
import io.netty.handler.codec.http2.Http2Stream;
import io.netty.util.ReferenceCountUtil;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Function;
import java.util.function.Supplier;
import org.jspecify.annotations.Nullable;

/**
 * One client of the Workload API, on the event loop. Each method takes an empty request and
 * responds with a stream, so a request's body is only counted, never parsed.
 */
@SuppressWarnings("FutureReturnValueIgnored") // a failed write closes the connection
final class Connection extends Http2EventAdapter {
  static final String FETCH_SVIDS = "/SpiffeWorkloadAPI/FetchX509SVID";
  private static final Map<String, Function<Offer.Granted, ByteString>> METHODS =
      Map.ofEntries(
          Map.entry(FETCH_SVIDS, Offer.Granted::svids),
          Map.entry("/SpiffeWorkloadAPI/FetchX509Bundles", Offer.Granted::bundles),
          Map.entry("/SpiffeWorkloadAPI/FetchJWTBundles", Offer.Granted::jwtBundles));

  /** The standard requires it, so that a workload cannot be tricked into making a call (SSRF). */
  static final String SECURITY_HEADER = "workload.spiffe.io";

  static final int MAX_STREAMS = 16;
  static final int MAX_HEADER_BYTES = 8_192;
  static final int MAX_REQUEST_BYTES = 1_024;

  private final Limits limits;
  private final Supplier<Offer> offer;
  private final Http2ConnectionHandler codec;
  private final ChannelHandlerContext context;
  private final Map<Integer, Call> calls = new HashMap<>();
  private Future<?> idle;

  Connection(Channel channel, Limits limits, Supplier<Offer> offer) {
    this.limits = limits;
    this.offer = offer;
    codec =
        new Http2ConnectionHandlerBuilder()
            .server(true)
            .frameListener(this)
            .gracefulShutdownTimeoutMillis(0)
            .initialSettings(
                new Http2Settings()
                    .maxConcurrentStreams(MAX_STREAMS)
                    .maxHeaderListSize(MAX_HEADER_BYTES))
            .build();
    // The setting alone may take effect only once the client acknowledges it.
    codec.connection().remote().maxActiveStreams(MAX_STREAMS);
    codec.connection().addListener(this);
    context = channel.pipeline().addLast(new Guard(), codec).context(codec);
    idle = after(limits.idleMillis(), this::close);
    channel.closeFuture().addListener(_ -> idle.cancel(false));
  }

  /** Sends the current offer to the calls that do not have it. */
  void push() {
    List.copyOf(calls.values()).forEach(Call::respond);
    context.channel().flush();
  }

  void close() {
    context.channel().close();
  }

  private Future<?> after(long millis, Runnable task) {
    return context.executor().schedule(task, millis, TimeUnit.MILLISECONDS);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx,
      int stream,
      Http2Headers headers,
      int dependency,
      short weight,
      boolean exclusive,
      int padding,
      boolean last) {
    onHeadersRead(ctx, stream, headers, padding, last);
  }

  @Override
  public void onHeadersRead(
      ChannelHandlerContext ctx, int stream, Http2Headers headers, int padding, boolean last) {
    if (!calls.containsKey(stream)) {
      open(stream, headers, last);
    }
    received(stream, 0, last);
  }

  @Override
  public int onDataRead(
      ChannelHandlerContext ctx, int stream, ByteBuf data, int padding, boolean last) {
    int bytes = data.readableBytes() + padding;
    received(stream, bytes, last);
    return bytes;
  }

  @Override
  public void onStreamClosed(Http2Stream stream) {
    forget(stream.id());
  }

  private void open(int stream, Http2Headers request, boolean last) {
    String method = String.valueOf(request.path());
    Call call = new Call(stream, METHODS.getOrDefault(method, _ -> ByteString.EMPTY));
    call.requested = last;
    calls.put(stream, call);
    idle.cancel(false);
    if (!Grpc.isCall(request)) {
      call.end(new DefaultHttp2Headers().status("415"));
    } else if (!request.contains(SECURITY_HEADER, "true")) {
      call.end(Status.INVALID_ARGUMENT, "send the header '" + SECURITY_HEADER + ": true'");
    } else if (!METHODS.containsKey(method)) {
      call.end(Status.UNIMPLEMENTED, "Weft issues only X.509-SVIDs; call FetchX509SVID");
    }
  }

  private void received(int stream, int bytes, boolean last) {
    Call call = calls.get(stream);
    if (call == null) {
      return;
    }
    call.requestBytes += bytes;
    call.requested = last;
    if (call.requestBytes > MAX_REQUEST_BYTES) {
      call.end(Status.RESOURCE_EXHAUSTED, "the request is too large; send an empty one");
    } else {
      call.respond();
    }
  }

  private void forget(int stream) {
    Call call = calls.remove(stream);
    if (call != null) {
      call.deadline.cancel(false);
      if (calls.isEmpty() && context.channel().isOpen()) {
        idle = after(limits.idleMillis(), this::close);
      }
    }
  }

  private final class Call {
    final int stream;
    final Function<Offer.Granted, ByteString> response;
    final Future<?> deadline = after(limits.waitMillis(), this::expire);
    int requestBytes;
    boolean requested;
    @Nullable ByteString sent;
    Future<?> write = context.newSucceededFuture();

    Call(int stream, Function<Offer.Granted, ByteString> response) {
      this.stream = stream;
      this.response = response;
    }

    void respond() {
      switch (offer.get()) {
        case Offer.Granted granted -> {
          ByteString message = response.apply(granted);
          if (requested && !message.equals(sent) && keepsUp()) {
            send(message);
          }
        }
        case Offer.Refused refused -> {
          if (sent != null && keepsUp()) {
            end(refused.status(), refused.reason());
          }
        }
      }
    }

    /**
     * Closes the connection if the last response is still queued, so that no more can pile up.
     * Clients reconnect after that, whereas they never repeat a call that was cancelled.
     */
    boolean keepsUp() {
      if (write.isDone()) {
        return true;
      }
      close();
      return false;
    }

    void send(ByteString message) {
      if (sent == null) {
        deadline.cancel(false);
        codec.encoder().writeHeaders(context, stream, Grpc.headers(), 0, false, promise());
      }
      sent = message;
      write = codec.encoder().writeData(context, stream, Grpc.frame(message), 0, false, promise());
    }

    void expire() {
      if (requested && offer.get() instanceof Offer.Refused refused) {
        end(refused.status(), refused.reason());
      } else {
        end(Status.INVALID_ARGUMENT, "the request did not end; half-close the stream");
      }
      context.channel().flush();
    }

    void end(Status status, String reason) {
      Http2Headers trailers = sent == null ? Grpc.headers() : new DefaultHttp2Headers();
      end(Grpc.withStatus(trailers, status, reason));
    }

    void end(Http2Headers trailers) {
      forget(stream);
      codec.encoder().writeHeaders(context, stream, trailers, 0, true, promise());
      if (!requested) {
        codec.resetStream(context, stream, Http2Error.NO_ERROR.code(), promise());
      }
    }

    ChannelPromise promise() {
      return context.newPromise();
    }
  }

  /** Drops a client that keeps sending, such as pings, without reading the responses. */
  private static final class Guard extends ChannelInboundHandlerAdapter {
    /** More than a large response queues, since Netty holds its data back while unwritable. */
    private static final int MAX_BACKLOG_BYTES = 96 * 1_024;

    @Override
    public void channelRead(ChannelHandlerContext ctx, Object bytes) {
      if (ctx.channel().bytesBeforeWritable() < MAX_BACKLOG_BYTES) {
        ctx.fireChannelRead(bytes);
      } else {
        ReferenceCountUtil.release(bytes);
        ctx.close();
      }
    }

    @Override
    public void exceptionCaught(ChannelHandlerContext ctx, Throwable cause) {
      ctx.close(); // not logged, since any workload can reset its connection
    }
  }
}
