package io.weft.simulator.scenario;

/** The kinds of faults by the names that scenario files use. */
public enum FaultKind {
  PARTITION("partition"),
  ISOLATE("isolate"),
  RING("ring"),
  FLAP("flap"),
  LOSS("loss"),
  DUPLICATE("duplicate"),
  REORDER("reorder"),
  DELAY("delay"),
  BLOCK("block"),
  CRASH("crash"),
  PAUSE("pause"),
  CLOCK_JUMP("clockJump"),
  CLOCK_DRIFT("clockDrift"),
  SLOW_DISK("slowDisk"),
  FULL_DISK("fullDisk"),
  CORRUPT_FILE("corruptFile"),
  LEAVE("leave"),
  JOIN("join"),
  WIPE("wipe"),
  UPGRADE("upgrade"),
  ADDRESS("address"),
  SNAPSHOT("snapshot"),
  RESTORE("restore"),
  CLONE("clone"),
  MIGRATE("migrate"),
  MTU("mtu"),
  REBIND("rebind"),
  CPU("cpu"),
  RANDOM("random");

  private final String key;

  FaultKind(String key) {
    this.key = key;
  }

  /** Whether it blocks paths, which {@link Cuts} names. */
  public boolean cuts() {
    return switch (this) {
      case PARTITION, ISOLATE, RING, FLAP, BLOCK -> true;
      default -> false;
    };
  }

  /** Whether it has no duration, and nothing to heal. */
  public boolean isInstantaneous() {
    return switch (this) {
      case CLOCK_JUMP, CORRUPT_FILE, LEAVE, JOIN, WIPE, UPGRADE, ADDRESS -> true;
      case SNAPSHOT, RESTORE, CLONE, MIGRATE, REBIND -> true;
      case PARTITION, ISOLATE, RING, FLAP, LOSS, DUPLICATE, REORDER, DELAY, MTU, BLOCK -> false;
      case CRASH, PAUSE, CPU, CLOCK_DRIFT, SLOW_DISK, FULL_DISK, RANDOM -> false;
    };
  }

  /** The name in scenario files. */
  public String key() {
    return key;
  }
}
