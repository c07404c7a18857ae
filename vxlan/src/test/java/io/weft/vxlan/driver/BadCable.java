package io.weft.vxlan.driver;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.concurrent.locks.LockSupport;

/**
 * Carries frames between the cables of {@link TwoHosts}; loses some ESP, and has some overtaken.
 */
final class BadCable implements AutoCloseable {
  private static final long PAUSE_NANOS = 500_000;

  final AtomicInteger lost = new AtomicInteger();
  final AtomicInteger overtaken = new AtomicInteger();
  private final Random random = new Random(1);
  private final int lossPercent;
  private final int latePercent;
  private final RawLink one;
  private final RawLink two;
  private final Thread thread;
  private volatile boolean closed;

  BadCable(NetworkNamespace between, int lossPercent, int latePercent) {
    this.lossPercent = lossPercent;
    this.latePercent = latePercent;
    try (LinuxKernel kernel = LinuxKernel.open(between)) {
      kernel.change(new KernelChange.SetUp("to1", true));
      kernel.change(new KernelChange.SetUp("to2", true));
    }
    one = RawLink.open(between, "to1");
    two = RawLink.open(between, "to2");
    thread = Thread.ofPlatform().daemon(true).start(this::work);
  }

  private void work() {
    while (!closed) {
      carry(one, two);
      carry(two, one);
      LockSupport.parkNanos(PAUSE_NANOS);
    }
  }

  private void carry(RawLink from, RawLink to) {
    List<byte[]> late = new ArrayList<>();
    for (byte[] frame : from.drain()) {
      if (UserDriverTest.udp(frame) < 0) {
        to.send(frame);
        continue;
      }
      UserDriverTest.checksum(frame);
      int lot = random.nextInt(100);
      if (lot < lossPercent) {
        lost.incrementAndGet();
      } else if (lot < lossPercent + latePercent) {
        late.add(frame);
      } else {
        to.send(frame);
        overtaken.addAndGet(late.size());
      }
    }
    late.forEach(to::send);
  }

  @Override
  public void close() {
    closed = true;
    try {
      thread.join();
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
    one.close();
    two.close();
  }
}
