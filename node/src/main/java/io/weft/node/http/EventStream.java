package io.weft.node.http;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import io.netty.channel.Channel;
import io.netty.handler.codec.http.DefaultHttpContent;
import io.netty.handler.codec.http.DefaultHttpResponse;
import io.netty.handler.codec.http.HttpHeaderNames;
import io.netty.handler.codec.http.HttpHeaderValues;
import io.netty.handler.codec.http.HttpResponseStatus;
import io.netty.handler.codec.http.HttpVersion;
import io.weft.node.api.HttpExchange;
import io.weft.node.api.Json;
import io.weft.node.api.view.EventView;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.List;
import java.util.UUID;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/**
 * Streams Server-Sent Events to one client (WHATWG HTML, section 9.2) until the connection closes.
 * A client that lags by {@link ApiServer#MAX_UNSENT_BYTES} is disconnected, and may resume from its
 * last index.
 */
// A failed write closes the connection.
@SuppressWarnings("FutureReturnValueIgnored")
final class EventStream {
  static final String LAST_EVENT_ID = "Last-Event-ID";

  /** Ends every event ID, because indexes restart from 1 with each agent process. */
  private static final String RUN_SUFFIX = "@" + UUID.randomUUID();

  /** Where a stream starts, and why it cannot resume without a gap, if so. */
  record Position(long index, @Nullable String resetCause) {}

  private final Channel channel;

  EventStream(Channel channel) {
    this.channel = channel;
  }

  /**
   * Resumes after the client's last event, or else at the requested index. A bare index is assumed
   * to be from this process.
   */
  static Position from(EventSource events, long asked, @Nullable String lastSeen) {
    if (lastSeen == null || lastSeen.isEmpty()) {
      return new Position(asked, null);
    }
    long seen = RequestBinder.number(LAST_EVENT_ID, lastSeen.split("@", 2)[0]);
    List<EventView> retained = events.from(seen);
    long newest = retained.isEmpty() ? 0 : retained.getLast().index();
    if (seen > newest || (lastSeen.contains("@") && !lastSeen.endsWith(RUN_SUFFIX))) {
      return new Position(0, "the agent has restarted");
    }
    long missed = newest - seen - retained.stream().filter(event -> event.index() > seen).count();
    return new Position(seen + 1, missed == 0 ? null : "some events are no longer retained");
  }

  void start(EventSource events, Position from) {
    DefaultHttpResponse head = new DefaultHttpResponse(HttpVersion.HTTP_1_1, HttpResponseStatus.OK);
    head.headers()
        .set(HttpHeaderNames.CONTENT_TYPE, "text/event-stream")
        .set(HttpHeaderNames.CACHE_CONTROL, HttpHeaderValues.NO_CACHE)
        .set(HttpHeaderNames.CONNECTION, HttpHeaderValues.CLOSE);
    channel.write(head);
    write(": weft events\n\n");
    if (from.resetCause() != null) {
      // No ID: a client that reconnects before the next event gets the reset again.
      write(
          fields(
              new EventView(
                  0, Instant.now().toString(), "stream-reset", "events", from.resetCause(), null)));
    }
    EventSource.Subscription subscription = events.follow(from.index(), this::event);
    var heartbeat =
        channel
            .eventLoop()
            .scheduleAtFixedRate(
                () -> write(": still here\n\n"),
                HttpExchange.HEARTBEAT_SECONDS,
                HttpExchange.HEARTBEAT_SECONDS,
                TimeUnit.SECONDS);
    channel
        .closeFuture()
        .addListener(closed -> {
          heartbeat.cancel(false);
          subscription.close();
        });
  }

  private void event(EventView event) {
    write("id: " + event.index() + RUN_SUFFIX + "\n" + fields(event));
  }

  private static String fields(EventView event) {
    return "event: " + event.type() + "\ndata: " + Json.line(event) + "\n\n";
  }

  private void write(String text) {
    if (!channel.isActive()) {
      return;
    }
    if (!channel.isWritable()) {
      channel.close();
      return;
    }
    ByteBuf bytes = Unpooled.copiedBuffer(text, StandardCharsets.UTF_8);
    channel.writeAndFlush(new DefaultHttpContent(bytes));
  }
}
