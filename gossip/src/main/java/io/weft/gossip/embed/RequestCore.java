package io.weft.gossip.embed;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.gossip.Request;
import io.weft.gossip.RequestException.Reason;
import io.weft.gossip.embed.RequestStream.Message;
import io.weft.gossip.wire.proto.RequestPart.Kind;
import io.weft.security.identity.NodeId;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.SequencedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * Matches direct requests with responses, and enforces their timeouts and limits. The caller
 * supplies time and I/O, and calls {@link #flush} after a batch of inputs.
 *
 * <p>A request is sent at most once, and only on a link whose peer has sent its hello. Until its
 * last byte is sent it can be withdrawn, so a failure before then means that it was not delivered.
 */
final class RequestCore {
  /** Limits the open requests to one peer, and those from one link. */
  static final int MAX_OPEN = 4_096;

  /** Limits the total payload of the open requests to one peer, and of those from one link. */
  static final long MAX_OPEN_BYTES = 64L * 1024 * 1024;

  /** Limits the requests and responses that are queued for one link's flow-control window. */
  static final long MAX_QUEUED_BYTES = 2 * MAX_OPEN_BYTES;

  private static final long NANOS_PER_MILLI = 1_000_000;

  /** The I/O that the core needs. No method may call back into the core. */
  interface Effects {
    /** Asks for a link to the peer, soon. Returns false if the peer is not a member. */
    boolean connect(NodeId peer);

    void send(long linkId, byte[] frame);

    /** Reports that the peer is closing the link, so that later requests need another. */
    void retired(long linkId);

    void close(long linkId);

    void dropped(String cause);
  }

  /** How a request ended. */
  sealed interface Outcome {}

  @SuppressWarnings("ArrayRecordComponent") // never compared
  record Response(byte[] payload) implements Outcome {}

  record Failure(Reason reason, boolean mayHaveBeenDelivered, String detail) implements Outcome {}

  /**
   * Starts handling a request, and later calls {@link #respond}. Returns false instead if it is
   * overloaded.
   */
  interface Handler {
    boolean start(Request request, Inbound inbound);
  }

  /** An open request in either direction, ordered by deadline. */
  abstract static sealed class Open implements Comparable<Open> {
    final long number;
    final long deadlineNanos;
    final Message request;

    Open(long number, long nowNanos, Message request) {
      this.number = number;
      this.deadlineNanos = nowNanos + request.timeoutMillis * NANOS_PER_MILLI;
      this.request = request;
    }

    @Override
    public int compareTo(Open other) {
      int order = Long.compare(deadlineNanos, other.deadlineNanos);
      return order != 0 ? order : Long.compare(number, other.number);
    }
  }

  private static final class Outbound extends Open {
    final Peer peer;
    final Consumer<Outcome> done;

    /** Null while the request waits for a link. */
    @Nullable Link link;

    Outbound(long nowNanos, Message request, Peer peer, Consumer<Outcome> done) {
      super(request.id, nowNanos, request);
      this.peer = peer;
      this.done = done;
    }
  }

  /** A request that awaits its handler's response. */
  static final class Inbound extends Open {
    private final Link link;

    private Inbound(long number, long nowNanos, Message request, Link link) {
      super(number, nowNanos, request);
      this.link = link;
    }

    boolean oneWay() {
      return request.oneWay;
    }
  }

  private static final class Peer {
    final NodeId id;
    final Map<Long, Outbound> open = new LinkedHashMap<>();
    long openBytes;

    Peer(NodeId id) {
      this.id = id;
    }
  }

  private enum State {
    UNUSED,
    HELLO_SENT,
    READY,
    CLOSED
  }

  private static final class Link {
    final long id;
    final NodeId peer;
    final RequestStream stream = new RequestStream();
    State state = State.UNUSED;

    /** Whether the link takes no new outbound requests, and closes once both sides are done. */
    boolean draining;

    /** Whether this side has told the peer that its last request on a draining link has ended. */
    boolean finished;

    /** Whether a handler has been started for a request on this link. */
    boolean served;

    /** The number of this side's requests that await a response. */
    int outbound;

    /** The number of the peer's requests that await a handler's result. */
    int inbound;

    /** The total payload of the inbound requests. */
    long inboundBytes;

    Link(long id, NodeId peer) {
      this.id = id;
      this.peer = peer;
    }
  }

  private final Effects out;
  private final Map<String, Handler> handlers = new TreeMap<>();
  private final Map<Long, Link> links = new TreeMap<>();

  /** The link for new requests to each peer. */
  private final Map<NodeId, Link> active = new LinkedHashMap<>();

  /** The peers with open outbound requests. */
  private final Map<NodeId, Peer> peers = new LinkedHashMap<>();

  private final TreeSet<Open> deadlines = new TreeSet<>();
  private final SequencedSet<Link> dirty = new LinkedHashSet<>();
  private long numbers;
  private int oneWayMessages;
  private boolean leaving;

  RequestCore(Effects out) {
    this.out = out;
  }

  void handle(String name, Handler handler) {
    handlers.put(name, handler);
  }

  /** Starts a request; {@code done} receives exactly one outcome. */
  void request(
      long now, NodeId to, String name, byte[] payload, int timeoutMillis, Consumer<Outcome> done) {
    start(now, to, new Message(Kind.REQUEST, ++numbers, name, timeoutMillis, payload), done);
  }

  /** Starts a request that the peer acknowledges without waiting for its handler. */
  void send(
      long now, NodeId to, String name, byte[] payload, int timeoutMillis, Consumer<Outcome> done) {
    Message message = new Message(Kind.REQUEST, ++numbers, name, timeoutMillis, payload);
    message.oneWay = true;
    oneWayMessages++;
    start(
        now,
        to,
        message,
        outcome -> {
          oneWayMessages--;
          if (outcome instanceof Failure) {
            out.dropped("SEND_FAILED");
          }
          done.accept(outcome);
        });
  }

  boolean hasOneWayMessages() {
    return oneWayMessages > 0;
  }

  /** Refuses all later requests, because this member is leaving. */
  void refuseInbound() {
    leaving = true;
  }

  /** Whether every inbound request, but for the ignored ones, has had its response sent. */
  boolean responded(Predicate<Inbound> ignored) {
    return deadlines.stream().noneMatch(open -> open instanceof Inbound in && !ignored.test(in))
        && links.values().stream().allMatch(link -> !link.served || link.stream.flushed());
  }

  private void start(long now, NodeId to, Message message, Consumer<Outcome> done) {
    byte[] payload = message.payload;
    Peer peer = peers.computeIfAbsent(to, Peer::new);
    if (peer.open.size() >= MAX_OPEN || peer.openBytes + payload.length > MAX_OPEN_BYTES) {
      done.accept(
          new Failure(Reason.OVERLOADED, false, "too many requests to it are open; retry later"));
      return;
    }
    Outbound call = new Outbound(now, message, peer, done);
    peer.open.put(call.number, call);
    peer.openBytes += payload.length;
    deadlines.add(call);
    route(call);
  }

  private void route(Outbound call) {
    Link link = active.get(call.peer.id);
    if (link == null || link.state == State.UNUSED) {
      if (!out.connect(call.peer.id)) {
        fail(call, Reason.UNREACHABLE, "it is not a member, or has left");
      } else if (link != null) {
        link.state = State.HELLO_SENT;
        out.send(link.id, new byte[0]);
      }
    } else if (link.state == State.READY) {
      call.link = link;
      link.outbound++;
      link.stream.add(call.request);
      dirty.add(link);
    }
  }

  /** Returns a copy of the peer's requests on a link, or of those without one. */
  private List<Outbound> calls(NodeId id, @Nullable Link link) {
    Peer peer = peers.get(id);
    return peer == null
        ? List.of()
        : peer.open.values().stream().filter(call -> call.link == link).toList();
  }

  private void routeWaiting(NodeId peer) {
    calls(peer, null).forEach(this::route);
  }

  /** Registers an authenticated link. */
  void opened(long linkId, NodeId peer) {
    links.put(linkId, new Link(linkId, peer));
  }

  /** Sends later requests to the link's peer on this link. */
  void activate(long linkId) {
    Link link = links.get(linkId);
    if (link != null) {
      active.put(link.peer, link);
      routeWaiting(link.peer);
    }
  }

  /**
   * Closes a link once both sides have finished with it. The peer may still be sending requests,
   * since the ends of two concurrent links can each retire a different one.
   */
  void drain(long linkId) {
    Link link = links.get(linkId);
    if (link == null || link.state != State.READY) {
      out.close(linkId);
      closed(linkId, "no longer needed");
    } else {
      active.remove(link.peer, link);
      link.draining = true;
      dirty.add(link);
    }
  }

  void closed(long linkId, String cause) {
    Link link = links.remove(linkId);
    if (link != null) {
      link.state = State.CLOSED;
      active.remove(link.peer, link);
      calls(link.peer, link)
          .forEach(call -> fail(call, Reason.LINK_LOST, "the link closed: " + cause));
      routeWaiting(link.peer);
    }
  }

  /** Fails the requests that wait for a link to the peer. */
  void unreachable(NodeId peer, String cause) {
    calls(peer, null).forEach(call -> fail(call, Reason.UNREACHABLE, cause));
  }

  void receive(long now, long linkId, byte[] frame) {
    Link link = links.get(linkId);
    if (link == null) {
      return; // this side has closed the link, which fails the peer's requests
    }
    if (link.state == State.UNUSED) {
      out.send(linkId, new byte[0]);
    }
    if (link.state != State.READY) {
      link.state = State.READY;
      routeWaiting(link.peer);
    }
    dirty.add(link);
    try {
      for (Message message : link.stream.receive(frame)) {
        if (message.kind == Kind.REQUEST) {
          serve(now, link, message);
        } else {
          complete(link, message);
        }
      }
      if (link.stream.peerFinished() && !link.draining) {
        drain(linkId);
        out.retired(linkId);
      }
    } catch (InvalidProtocolBufferException e) {
      out.dropped("MALFORMED_REQUEST");
      close(link, "invalid frame: " + e.getMessage());
    }
  }

  private void serve(long now, Link link, Message message) {
    if (leaving) {
      reject(link, message, Kind.OVERLOADED, "it is leaving; retry on another member").leaving =
          true;
      return;
    }
    Handler handler = handlers.get(message.name);
    if (handler == null) {
      reject(link, message, Kind.NO_HANDLER, "it has no such handler; register one with handle()");
      return;
    }
    Inbound inbound = new Inbound(++numbers, now, message, link);
    Request request = new Request(link.peer, message.name, message.payload, message.timeoutMillis);
    if (link.inbound >= MAX_OPEN
        || link.inboundBytes + message.payload.length > MAX_OPEN_BYTES
        || link.stream.queuedBytes() >= MAX_QUEUED_BYTES
        || !handler.start(request, inbound)) {
      reject(link, message, Kind.OVERLOADED, "it is handling too many requests; retry later");
      return;
    }
    link.inbound++;
    link.inboundBytes += message.payload.length;
    link.served = true;
    deadlines.add(inbound);
    if (message.oneWay) {
      link.stream.add(new Message(Kind.RESPONSE, message.id, "", 0, new byte[0]));
    }
  }

  /** Sends a handler's outcome, unless the requester has stopped waiting. */
  void respond(Inbound inbound, Outcome outcome) {
    Link link = inbound.link;
    if (inbound.oneWay() && outcome instanceof Failure) {
      out.dropped("ONE_WAY_HANDLER_FAILED");
    }
    if (!release(inbound) || link.state == State.CLOSED || inbound.oneWay()) {
      return;
    }
    switch (outcome) {
      case Failure failure -> reject(link, inbound.request, Kind.HANDLER_FAILED, failure.detail());
      case Response response -> {
        if (link.stream.queuedBytes() >= MAX_QUEUED_BYTES) {
          String why = "its queue of responses is full; keep fewer requests open";
          reject(link, inbound.request, Kind.HANDLER_FAILED, why);
        } else {
          Message message =
              new Message(Kind.RESPONSE, inbound.request.id, "", 0, response.payload());
          message.expiresNanos = inbound.deadlineNanos;
          link.stream.add(message);
        }
      }
    }
  }

  private static Message reject(Link link, Message request, Kind kind, String why) {
    Message rejection = new Message(kind, request.id, "", 0, why.getBytes(UTF_8));
    link.stream.add(rejection);
    return rejection;
  }

  private boolean release(Inbound inbound) {
    if (!deadlines.remove(inbound)) {
      return false;
    }
    inbound.link.inbound--;
    inbound.link.inboundBytes -= inbound.request.payload.length;
    dirty.add(inbound.link);
    return true;
  }

  private void complete(Link link, Message response) {
    Peer peer = peers.get(link.peer);
    Outbound call = peer == null ? null : peer.open.get(response.id);
    if (call == null || call.link != link) {
      return; // the request has timed out
    }
    if (response.kind == Kind.RESPONSE) {
      finish(call, new Response(response.payload));
      return;
    }
    Reason reason =
        switch (response.kind) {
          case NO_HANDLER -> Reason.NO_HANDLER;
          case OVERLOADED -> response.leaving ? Reason.UNREACHABLE : Reason.OVERLOADED;
          default -> Reason.HANDLER_FAILED; // also a newer peer's kind
        };
    String detail = new String(response.payload, UTF_8);
    finish(call, new Failure(reason, reason == Reason.HANDLER_FAILED, detail));
  }

  private void fail(Outbound call, Reason reason, String detail) {
    boolean sent = call.link != null && !call.link.stream.remove(call.request);
    finish(call, new Failure(reason, sent, detail));
  }

  private void finish(Outbound call, Outcome outcome) {
    deadlines.remove(call);
    call.peer.open.remove(call.number);
    call.peer.openBytes -= call.request.payload.length;
    if (call.peer.open.isEmpty()) {
      peers.remove(call.peer.id);
    }
    if (call.link != null) {
      call.link.outbound--;
      dirty.add(call.link);
    }
    call.done.accept(outcome);
  }

  long nextDeadlineNanos() {
    return deadlines.isEmpty() ? Long.MAX_VALUE : deadlines.first().deadlineNanos;
  }

  void runDue(long now) {
    while (nextDeadlineNanos() <= now) {
      switch (deadlines.first()) {
        case Inbound inbound -> release(inbound);
        case Outbound call -> {
          String missing = call.link == null ? "no link" : "no response";
          fail(call, Reason.TIMEOUT, missing + " within " + call.request.timeoutMillis + " ms");
        }
      }
    }
  }

  /** Sends what the windows allow, and closes the links that have drained. */
  void flush(long now) {
    while (!dirty.isEmpty()) {
      Link link = dirty.removeFirst();
      if (link.state == State.CLOSED) {
        continue;
      }
      for (byte[] frame = link.stream.poll(now); frame != null; frame = link.stream.poll(now)) {
        out.send(link.id, frame);
      }
      long queued = link.stream.queuedBytes();
      if (queued > 2 * MAX_QUEUED_BYTES) { // only rejections can grow the queue this far
        close(link, "the peer is reading too slowly");
      } else if (link.draining && link.outbound == 0) {
        finishDraining(link);
      }
    }
  }

  private void finishDraining(Link link) {
    if (!link.finished) {
      link.finished = true;
      out.send(link.id, RequestStream.finishedFrame());
    }
    if (link.stream.peerFinished()) {
      close(link, "no longer needed");
    }
  }

  private void close(Link link, String cause) {
    out.close(link.id);
    closed(link.id, cause);
  }
}
