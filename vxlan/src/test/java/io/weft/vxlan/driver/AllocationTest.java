package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;

import com.sun.management.ThreadMXBean;
import io.weft.vxlan.esp.AeadProvider;
import io.weft.vxlan.user.Offloads;
import io.weft.vxlan.user.Tuning;
import java.io.IOException;
import java.lang.management.ManagementFactory;
import java.net.DatagramPacket;
import java.net.DatagramSocket;
import java.util.List;
import org.junit.jupiter.api.Assumptions;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** What the JVM has counted for the encryptors' own threads, while real traffic passes. */
@Tag("ci")
class AllocationTest {
  /** The JDK makes an object for each system call's errno, until its best compiler has seen it. */
  private static final int MOST_ROUNDS = 300;

  private static final int DATAGRAMS = 1_000;

  static List<String> libraries() {
    return AeadProvider.available().stream()
        .map(AeadProvider::id)
        .filter(id -> !id.equals("jdk"))
        .toList();
  }

  @ParameterizedTest(allowZeroInvocations = true)
  @MethodSource("libraries")
  void packetsPassWithoutAnObjectMade(String crypto) throws Exception {
    Assumptions.assumeFalse(
        ManagementFactory.getRuntimeMXBean()
            .getInputArguments()
            .contains("-XX:TieredStopAtLevel=1"),
        "the optimising compiler is switched off");
    try (TwoHosts hosts = new TwoHosts(false)) {
      hosts.one.tuning = new Tuning(crypto, Offloads.ALL, 1);
      hosts.two.tuning = hosts.one.tuning;
      hosts.up(DriverChoice.USER);
      byte[] content = UserDriverTest.content(1 << 19);
      long bytes = -1;
      for (int round = 0; round < MOST_ROUNDS && bytes != 0; round++) {
        long before = allocatedBytes();
        for (boolean six : new boolean[] {false, true}) {
          assertThat(hosts.tcp(six, content)).hasSameSizeAs(content);
        }
        datagrams(hosts);
        bytes = allocatedBytes() - before;
      }
      assertThat(bytes).isZero();
    }
  }

  /** One by one, so that each costs all system calls. */
  private static void datagrams(TwoHosts hosts) throws IOException {
    try (DatagramSocket to =
            hosts.two.endpoint.call(() -> new DatagramSocket(0, hosts.two.inner(false)));
        DatagramSocket from = hosts.one.endpoint.call(() -> new DatagramSocket())) {
      for (int i = 0; i < DATAGRAMS; i++) {
        DatagramPacket packet = new DatagramPacket(new byte[999], 999, to.getLocalSocketAddress());
        from.send(packet);
        to.receive(packet);
      }
    }
  }

  private static long allocatedBytes() {
    ThreadMXBean threads = ManagementFactory.getPlatformMXBean(ThreadMXBean.class);
    long sum =
        Thread.getAllStackTraces().keySet().stream()
            .filter(thread -> thread.getName().startsWith("weft-encryptor"))
            .mapToLong(thread -> threads.getThreadAllocatedBytes(thread.threadId()))
            .sum();
    assertThat(sum).as("they are found, and counted").isPositive();
    return sum;
  }
}
