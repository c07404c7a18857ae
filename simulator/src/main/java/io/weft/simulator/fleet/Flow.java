package io.weft.simulator.fleet;

import io.weft.simulator.checker.traffic.Talk;
import io.weft.simulator.fleet.PacketWalk.Delivered;
import io.weft.simulator.fleet.PacketWalk.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * The datagrams of one endpoint to another, one a slot, and somebody on the wire between them who
 * sends again the last packet and the first under each key.
 */
final class Flow {
  /** An endpoint on its host. */
  record End(FleetHost host, HostKernel.Port port) {}

  private record Heard(Packet packet, long number) {
    boolean isTaken() {
      return PacketWalk.arrive(packet) instanceof Delivered
          && packet.to().kernel().xfrm().takes(packet.sa(), number);
    }
  }

  private final PacketWalk walk;
  private final End from;
  private final End to;
  private final List<Long> arrived = new ArrayList<>();
  private final List<Long> streamed = new ArrayList<>();
  private final List<Heard> heard = new ArrayList<>();
  private long tunnelPackets;
  private long clearPackets;
  private long duplicates;
  private long astray;

  Flow(PacketWalk walk, End from, End to) {
    this.walk = walk;
    this.from = from;
    this.to = to;
  }

  FrameWays.Way way() {
    return new FrameWays.Way(
        from.host(),
        from.host().address().ip(),
        from.port(),
        to.host(),
        to.host().address().ip(),
        to.port());
  }

  List<End> ends() {
    return List.of(from, to);
  }

  /** One more slot; whether the datagram arrived and an answer would, which a stream needs. */
  boolean send() {
    duplicates += heard.stream().filter(Heard::isTaken).count();
    from.host().kernel().paths().carried(from.host().vtepOf(to.host()));
    boolean there = false;
    switch (walk.walk(from.host(), from.port(), to.port())) {
      case Delivered delivered -> there = take(delivered);
      case PacketWalk.InClear _ -> clearPackets++;
      case PacketWalk.Lost _ -> {}
    }
    boolean back = there && walk.walk(to.host(), to.port(), from.port()) instanceof Delivered;
    arrived.add(there ? 1L : 0L);
    streamed.add(back ? 1L : 0L);
    return back;
  }

  private boolean take(Delivered delivered) {
    Packet packet = delivered.packet();
    Heard sent = new Heard(packet, from.host().kernel().xfrm().number(packet.sa()));
    tunnelPackets++;
    if (heard.size() > 1 && heard.get(heard.size() - 2).packet().equals(heard.getLast().packet())) {
      heard.removeLast();
    }
    heard.add(sent);
    if (!delivered.endpointId().equals(to.port().endpointId())) {
      astray++;
    }
    return sent.isTaken();
  }

  /** What came of a round's slots. */
  record Told(Talk talk, long tunnelPackets, long clearPackets) {}

  /** Hands over what came of the slots since it was last asked; what was overheard is kept. */
  Told drain(long beganNanos) {
    Talk talk =
        new Talk(
            from.host().spec.name(),
            to.host().spec.name(),
            beganNanos,
            Collections.nCopies(arrived.size(), 1L),
            List.copyOf(arrived),
            List.copyOf(streamed),
            duplicates,
            astray,
            List.of());
    Told told = new Told(talk, tunnelPackets, clearPackets);
    arrived.clear();
    streamed.clear();
    duplicates = astray = tunnelPackets = clearPackets = 0;
    return told;
  }
}
