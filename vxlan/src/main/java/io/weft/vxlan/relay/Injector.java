package io.weft.vxlan.relay;

import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.SocketAddresses;
import io.weft.vxlan.esp.Esp;
import java.lang.foreign.Arena;
import java.net.InetSocketAddress;

/**
 * Puts the agent's probes, and packets from TLS links, on the packet path. For one thread at a
 * time.
 */
public final class Injector {
  /** Delivers a packet to this host's own tunnels. */
  @FunctionalInterface
  public interface LocalDelivery {
    void deliver(NativeBuffer buffer, int at, int length);
  }

  private final NativeBuffer buffer = new NativeBuffer(SidebandMessage.Frames.MAX_BYTES);
  private final Forwarder forwarder;
  private final LocalDelivery local;

  public Injector(Forwarder forwarder, LocalDelivery local) {
    this.forwarder = forwarder;
    this.local = local;
  }

  /** Drops what is malformed. */
  public void inject(SidebandMessage message) {
    switch (message) {
      case SidebandMessage.Probe probe -> probe(probe.remote(), probe.payload());
      case SidebandMessage.Frames frames -> frames(frames.node(), frames.batch());
      case SidebandMessage.Demand _, SidebandMessage.Sources _ -> {}
    }
  }

  private void probe(InetSocketAddress to, byte[] payload) {
    int length = Esp.SPI_BYTES + payload.length;
    buffer.put32(0, 0);
    buffer.put(Esp.SPI_BYTES, payload);
    try (Arena arena = Arena.ofConfined()) {
      forwarder.send(
          SocketAddresses.encode(arena, to.getAddress(), to.getPort()), buffer, 0, length, length);
    }
  }

  private void frames(String node, byte[] batch) {
    if (batch.length > buffer.size()) {
      return;
    }
    buffer.put(0, batch);
    int packetBytes = buffer.u16(0);
    for (int at = Character.BYTES; at < batch.length; at += packetBytes) {
      int length = Math.min(packetBytes, batch.length - at);
      if (length < Esp.MIN_BYTES || buffer.u32(at) == 0) {
        break;
      }
      if (!forwarder.offerFromLink(node, buffer, at, length)) {
        local.deliver(buffer, at, length);
      }
    }
    forwarder.flush();
  }
}
