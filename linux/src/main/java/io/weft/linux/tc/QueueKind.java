package io.weft.linux.tc;

import io.weft.linux.netlink.MessageWriter;
import java.nio.ByteBuffer;

/** A qdisc that can hold the packets that wait for a {@link TokenBucket}, with its settings. */
public sealed interface QueueKind {
  /** The name that tc(8) uses. */
  String name();

  /** Writes the payload of {@code TCA_OPTIONS}. */
  void write(MessageWriter options);

  /** Whether a qdisc of this kind, as the kernel lists it, has these settings. */
  boolean matches(TrafficControl.Qdisc qdisc);

  /**
   * The settings of tc-fq_codel(8).
   *
   * @param memoryBytes the limit of all flows together, including the kernel's overhead
   */
  record FqCodel(int targetMicros, int intervalMicros, int memoryBytes, int quantumBytes)
      implements QueueKind {
    private static final int TCA_FQ_CODEL_TARGET = 1;
    private static final int TCA_FQ_CODEL_LIMIT = 2;
    private static final int TCA_FQ_CODEL_INTERVAL = 3;
    private static final int TCA_FQ_CODEL_QUANTUM = 6;
    private static final int TCA_FQ_CODEL_MEMORY_LIMIT = 9;

    /** No packet takes less memory, so the memory limit is reached before the packet limit. */
    private static final int MIN_PACKET_MEMORY = 256;

    /** The kernel stores times in units of 1,024 ns. */
    private static final int ROUNDING_MICROS = 2;

    @Override
    public String name() {
      return "fq_codel";
    }

    @Override
    public void write(MessageWriter options) {
      options
          .attributeU32(TCA_FQ_CODEL_TARGET, targetMicros)
          .attributeU32(TCA_FQ_CODEL_LIMIT, memoryBytes / MIN_PACKET_MEMORY)
          .attributeU32(TCA_FQ_CODEL_INTERVAL, intervalMicros)
          .attributeU32(TCA_FQ_CODEL_QUANTUM, quantumBytes)
          .attributeU32(TCA_FQ_CODEL_MEMORY_LIMIT, memoryBytes);
    }

    @Override
    public boolean matches(TrafficControl.Qdisc qdisc) {
      var found = qdisc.options();
      return Math.abs(found.u32(TCA_FQ_CODEL_TARGET, 0) - targetMicros) <= ROUNDING_MICROS
          && Math.abs(found.u32(TCA_FQ_CODEL_INTERVAL, 0) - intervalMicros) <= ROUNDING_MICROS
          && found.u32(TCA_FQ_CODEL_LIMIT, 0) == memoryBytes / MIN_PACKET_MEMORY
          && found.u32(TCA_FQ_CODEL_MEMORY_LIMIT, 0) == memoryBytes;
    }
  }

  /** The settings of tc-htb(8), which cannot change once the qdisc exists. */
  record Htb(int defaultClass) implements QueueKind {
    private static final int TCA_HTB_INIT = 2;
    private static final int VERSION = 3;
    private static final int RATE_TO_QUANTUM = 10;

    @Override
    public String name() {
      return "htb";
    }

    @Override
    public void write(MessageWriter options) {
      int settings = options.begin(TCA_HTB_INIT); // struct tc_htb_glob
      options.u32(VERSION).u32(RATE_TO_QUANTUM).u32(defaultClass).zeros(8).end(settings);
    }

    @Override
    public boolean matches(TrafficControl.Qdisc qdisc) {
      ByteBuffer settings = qdisc.options().find(TCA_HTB_INIT);
      return settings != null && settings.getInt(8) == defaultClass;
    }
  }

  /** The settings of tc-bfifo(8). */
  record Fifo(int limitBytes) implements QueueKind {
    @Override
    public String name() {
      return "bfifo";
    }

    @Override
    public void write(MessageWriter options) {
      options.u32(limitBytes);
    }

    @Override
    public boolean matches(TrafficControl.Qdisc qdisc) {
      ByteBuffer settings = qdisc.attributes().find(TrafficControl.TCA_OPTIONS);
      return settings != null && settings.getInt(0) == limitBytes;
    }
  }
}
