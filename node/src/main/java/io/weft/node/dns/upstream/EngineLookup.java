package io.weft.node.dns.upstream;

import io.netty.buffer.ByteBuf;
import io.weft.node.dns.pipeline.Request;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Forwarder;
import io.weft.node.dns.wire.Query;
import java.util.List;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Looks up one name in Docker's resolver without waiting for its upstream servers, which get every
 * name that Docker lacks and may be unreachable.
 *
 * <p>A timeout alone would mistake a stalled engine for one that lacks the name, and the client
 * could get another container's address. So silence counts only after the resolver has responded to
 * a later probe. Runs on the event loop.
 */
public final class EngineLookup {
  /** The wait before the probe, and again after its response. */
  private static final int WAIT_MILLIS = 500;

  private final DnsLoop loop;
  private final Forwarder forwarder;
  private final List<Upstream> engine;
  private @Nullable Future<?> timer;
  private boolean done;

  public EngineLookup(DnsLoop loop, Forwarder forwarder, List<Upstream> engine) {
    this.loop = loop;
    this.forwarder = forwarder;
    this.engine = engine;
  }

  /** Calls exactly one of the callbacks. The response is released when its callback returns. */
  public void start(Request request, Consumer<ByteBuf> responded, Runnable absent) {
    afterWait(() -> probe(absent));
    forwarder.forward(
        request.query(),
        request.tcp(),
        engine,
        response -> {
          finish(() -> responded.accept(response));
          response.release();
        });
  }

  private void probe(Runnable absent) {
    forwarder.forward(
        Query.empty(loop.nextQueryId()),
        false,
        engine,
        response -> {
          response.release();
          afterWait(() -> finish(absent));
        });
  }

  private void afterWait(Runnable next) {
    if (!done) {
      timer = loop.eventLoop().schedule(next, WAIT_MILLIS, TimeUnit.MILLISECONDS);
    }
  }

  private void finish(Runnable callback) {
    if (!done) {
      done = true;
      if (timer != null) {
        timer.cancel(false);
      }
      callback.run();
    }
  }
}
