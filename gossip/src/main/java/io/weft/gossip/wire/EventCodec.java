package io.weft.gossip.wire;

import io.weft.gossip.wire.FromProto.BadFieldException;
import io.weft.gossip.wire.proto.EventBatch;
import io.weft.gossip.wire.proto.EventCursor;
import io.weft.gossip.wire.proto.Holdings;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** Encodes event replication as fields of Holdings. */
final class EventCodec {
  private EventCodec() {}

  static Holdings encode(Body.OfEvents body) {
    Holdings.Builder out = Holdings.newBuilder();
    switch (body) {
      case Body.EventOffer offer -> offer.heads().forEach(head -> out.addHeads(write(head)));
      case Body.EventRequest request -> out.setRequest(write(request.head()));
      case Body.EventBatch batch ->
          out.setBatch(
              EventBatch.newBuilder()
                  .setFloor(write(batch.floor()))
                  .setFloorAgeMillis((int) batch.floorAgeMillis())
                  .setBase(batch.base())
                  .setEnd(batch.end())
                  .addAllEvents(batch.events().stream().map(ToProto::user).toList()));
    }
    return out.build();
  }

  /** Returns null if the message has none of these fields. */
  static @Nullable Body decode(Holdings in) throws BadFieldException {
    if (in.hasBatch()) {
      return batch(in.getBatch());
    }
    if (in.hasRequest()) {
      return new Body.EventRequest(read(in.getRequest()));
    }
    if (in.getHeadsCount() > Body.EventOffer.MAX_HEADS) {
      throw new BadFieldException();
    }
    List<Body.EventCursor> heads = new ArrayList<>();
    for (EventCursor head : in.getHeadsList()) {
      heads.add(read(head));
    }
    return heads.isEmpty() ? null : new Body.EventOffer(heads);
  }

  private static Body batch(EventBatch in) throws BadFieldException {
    Body.EventCursor floor = read(in.getFloor());
    long ageMillis = Integer.toUnsignedLong(in.getFloorAgeMillis());
    long base = FromProto.counter(in.getBase());
    long end = FromProto.counter(in.getEnd());
    if (ageMillis > UserItem.MAX_AGE_MILLIS || base + in.getEventsCount() > end) {
      throw new BadFieldException();
    }
    List<UserItem> events = new ArrayList<>();
    for (var encoded : in.getEventsList()) {
      UserItem event = FromProto.user(encoded);
      if (event.asking() != null
          || !event.owner().equals(floor.owner())
          || event.generation() != floor.generation()) {
        throw new BadFieldException();
      }
      events.add(event);
    }
    return new Body.EventBatch(floor, ageMillis, base, end, events);
  }

  private static EventCursor write(Body.EventCursor cursor) {
    return EventCursor.newBuilder()
        .setOwner(ToProto.bytes(cursor.owner()))
        .setGeneration(cursor.generation())
        .setPosition(cursor.position())
        .setNumber(cursor.number())
        .build();
  }

  private static Body.EventCursor read(EventCursor in) throws BadFieldException {
    return new Body.EventCursor(
        FromProto.id(in.getOwner()),
        FromProto.counter(in.getGeneration()),
        FromProto.counter(in.getPosition()),
        FromProto.counter(in.getNumber()));
  }
}
