package io.weft.vxlan.user;

import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.NativeBuffer;
import io.weft.linux.ffi.Sockets;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.esp.Esp;
import io.weft.vxlan.esp.InboundSa;
import io.weft.vxlan.esp.OutboundSa;

/**
 * Gets the native calls of the packet path compiled before the first packet. Interpreted, their
 * method handles double a ping's round trip, and a quiet host would take hours to compile them.
 */
final class WarmUp {
  /** Past the thresholds for specializing a method handle and then for compiling it. */
  private static final int ROUNDS = 600;

  private static final int NO_DESCRIPTOR = -1;
  private static final int PAYLOAD_BYTES = 128;

  private WarmUp() {}

  /** Sends nothing: the system calls have no descriptor to work on. */
  static void run(AeadProvider crypto) {
    var sender = new OutboundSa(1, new byte[4], crypto.create(new byte[32]));
    var receiver = new InboundSa(1, new byte[4], crypto.create(new byte[32]));
    var payload = new NativeBuffer(Esp.sealedBytes(PAYLOAD_BYTES));
    var packet = new NativeBuffer(Esp.sealedBytes(PAYLOAD_BYTES));
    for (int round = 0; round < ROUNDS; round++) {
      var _ =
          receiver.open(packet, 0, sender.seal(payload, 0, PAYLOAD_BYTES, packet, 0), payload, 0);
      var _ = Descriptors.tryPoll(payload.segment(), 0, 0);
      var _ = Descriptors.tryRead(NO_DESCRIPTOR, payload.segment(), 0);
      var _ = Descriptors.tryWrite(NO_DESCRIPTOR, payload.segment(), 0);
      var _ = Sockets.trySendmsg(NO_DESCRIPTOR, payload.segment(), 0);
      var _ = Sockets.tryRecvmmsg(NO_DESCRIPTOR, payload.segment(), 0, 0);
    }
  }
}
