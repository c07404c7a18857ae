package io.weft.simulator.fleet.run;

import io.weft.simulator.checker.traffic.FlowResult;
import io.weft.simulator.fleet.checks.FrameWays;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostKernel;
import io.weft.simulator.fleet.model.PacketWalk;
import io.weft.simulator.fleet.model.PacketWalk.Delivered;
import io.weft.simulator.fleet.model.PacketWalk.Packet;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;

/**
 * Sends one datagram per slot between two endpoints. An on-path attacker replays the latest packet,
 * and the first under each key.
 */
final class Flow {
  record End(FleetHost host, HostKernel.Port port) {}

  private record Captured(Packet packet, long number) {
    boolean isAccepted() {
      return PacketWalk.arrive(packet) instanceof Delivered
          && packet.to().kernel().xfrm().takes(packet.sa(), number);
    }
  }

  private final PacketWalk walk;
  private final End from;
  private final End to;
  private final List<Long> arrived = new ArrayList<>();
  private final List<Long> streamed = new ArrayList<>();
  private final List<Captured> captured = new ArrayList<>();
  private long tunnelPackets;
  private long clearPackets;
  private long duplicates;
  private long misdelivered;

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

  /** Runs one slot; returns whether both directions work, as a stream requires. */
  boolean send() {
    duplicates += captured.stream().filter(Captured::isAccepted).count();
    from.host().kernel().paths().carried(from.host().vtepOf(to.host()));
    boolean there = false;
    switch (walk.walk(from.host(), from.port(), to.port())) {
      case Delivered delivered -> there = receive(delivered);
      case PacketWalk.InClear _ -> clearPackets++;
      case PacketWalk.Lost _ -> {}
    }
    boolean back = there && walk.walk(to.host(), to.port(), from.port()) instanceof Delivered;
    arrived.add(there ? 1L : 0L);
    streamed.add(back ? 1L : 0L);
    return back;
  }

  private boolean receive(Delivered delivered) {
    Packet packet = delivered.packet();
    Captured sent = new Captured(packet, from.host().kernel().xfrm().number(packet.sa()));
    tunnelPackets++;
    if (captured.size() > 1
        && captured.get(captured.size() - 2).packet().equals(captured.getLast().packet())) {
      captured.removeLast();
    }
    captured.add(sent);
    if (!delivered.endpointId().equals(to.port().endpointId())) {
      misdelivered++;
    }
    return sent.isAccepted();
  }

  /** The results of one round. */
  record Told(FlowResult talk, long tunnelPackets, long clearPackets) {}

  /** Returns and resets the results, keeping the packets captured for replay. */
  Told drain(long beganNanos) {
    FlowResult talk =
        new FlowResult(
            from.host().spec.name(),
            to.host().spec.name(),
            beganNanos,
            Collections.nCopies(arrived.size(), 1L),
            List.copyOf(arrived),
            List.copyOf(streamed),
            duplicates,
            misdelivered,
            List.of());
    Told told = new Told(talk, tunnelPackets, clearPackets);
    arrived.clear();
    streamed.clear();
    duplicates = misdelivered = tunnelPackets = clearPackets = 0;
    return told;
  }
}
