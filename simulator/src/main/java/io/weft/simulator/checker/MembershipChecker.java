package io.weft.simulator.checker;

import io.weft.simulator.history.Fault;
import io.weft.simulator.history.MembersRead;
import io.weft.simulator.history.Operation;
import io.weft.simulator.history.OperationType;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Checks the completeness and accuracy of membership.
 *
 * <p>Nemesis operations divide the run into phases. Each phase's reads are checked once the time
 * bound has passed:
 *
 * <ul>
 *   <li>INV-MEM-1: a stopped or unreachable host is failed, left or unknown;
 *   <li>INV-MEM-2: a reachable, running host is never failed or left;
 *   <li>INV-MEM-5: in a fault-free phase, each host's last read shows all hosts alive.
 * </ul>
 *
 * <p>If a long enough phase has no read of a running host, the verdict is unknown.
 */
public final class MembershipChecker implements Checker {
  private static final String ALIVE = "alive";
  private static final String SUSPECT = "suspect";

  private final long boundNanos;
  private final long readEveryNanos;

  /** Views may lag a fault or heal by {@code boundNanos}. */
  public MembershipChecker(long boundNanos) {
    this(boundNanos, 0);
  }

  /**
   * Allows phases of any length.
   *
   * @param boundNanos how long views may lag a fault or heal
   * @param readEveryNanos a phase needs a read only if it exceeds the bound by more than this
   */
  public MembershipChecker(long boundNanos, long readEveryNanos) {
    this.readEveryNanos = readEveryNanos;
    if (boundNanos < 0) {
      throw new IllegalArgumentException("the bound must be 0 or more, not " + boundNanos);
    }
    this.boundNanos = boundNanos;
  }

  @Override
  public String name() {
    return "membership";
  }

  @Override
  public Verdict check(List<Operation> history) {
    Pass pass = new Pass();
    Map<String, Operation> invocations = new TreeMap<>();
    for (Operation operation : history) {
      if (operation.process().equals(Operation.NEMESIS)) {
        nemesis(pass, operation);
      } else if (operation.type() == OperationType.INVOKE) {
        invocations.put(operation.process(), operation);
      } else if (operation.type() == OperationType.OK && operation.f().equals(MembersRead.F)) {
        Operation invoked = invocations.get(operation.process());
        Optional<MembersRead> read = MembersRead.of(operation.value());
        if (invoked != null && read.isPresent()) {
          pass.read(invoked.timeNanos(), operation.timeNanos(), read.get());
        }
      }
    }
    long end = history.isEmpty() ? 0 : history.getLast().timeNanos();
    pass.endPhase(end);
    return Verdict.of(name(), pass.violations(), pass.gaps, pass.checked);
  }

  private static void nemesis(Pass pass, Operation operation) {
    switch (operation.type()) {
      case INVOKE -> pass.endPhase(operation.timeNanos());
      case OK -> Fault.of(operation).ifPresent(f -> pass.beginPhase(operation.timeNanos(), f));
      case FAIL -> pass.resumePhase(operation.timeNanos());
      // The fault's state is unknown, so skip checks until the next operation.
      case INFO -> pass.unknown(operation);
    }
  }

  /** The state of one pass over the history. */
  private final class Pass {
    private final List<Verdict.Violation> violations = new ArrayList<>();
    final List<String> gaps = new ArrayList<>();
    long checked;

    private Reachability world = Reachability.none();
    private boolean inPhase;
    private long settledNanos;
    private long beganNanos;
    private final Map<String, Read> lastReads = new TreeMap<>();

    List<Verdict.Violation> violations() {
      List<Verdict.Violation> sorted = new ArrayList<>(violations);
      Collections.sort(sorted, (a, b) -> Long.compare(a.timeNanos(), b.timeNanos()));
      return sorted;
    }

    void beginPhase(long timeNanos, Fault fault) {
      world = world.after(fault);
      resumePhase(timeNanos);
    }

    void resumePhase(long timeNanos) {
      inPhase = true;
      beganNanos = timeNanos;
      settledNanos = timeNanos + boundNanos;
      lastReads.clear();
    }

    void unknown(Operation operation) {
      inPhase = false;
      gaps.add(
          "unknown whether '"
              + operation.f()
              + "' at "
              + operation.timeNanos()
              + " ns took effect");
    }

    void read(long invokedNanos, long completedNanos, MembersRead read) {
      if (!inPhase || invokedNanos < settledNanos || !world.runs(read.observer())) {
        return;
      }
      lastReads.put(read.observer(), new Read(completedNanos, read));
      for (String subject : world.hosts()) {
        @Nullable String state = read.states().get(subject);
        boolean heldAlive = ALIVE.equals(state) || SUSPECT.equals(state);
        switch (world.expected(read.observer(), subject)) {
          case ALIVE -> require(heldAlive, "INV-MEM-2", completedNanos, read, subject, "is live");
          // A suspicion must also have been resolved within the bound.
          case GONE -> require(!heldAlive, "INV-MEM-1", completedNanos, read, subject, "is gone");
          case EITHER -> {}
        }
      }
    }

    void endPhase(long timeNanos) {
      if (inPhase && timeNanos > settledNanos + readEveryNanos) {
        for (String host : world.hosts()) {
          if (world.runs(host)) {
            closeObserver(host, lastReads.get(host));
          }
        }
      }
      inPhase = false;
    }

    private void closeObserver(String host, @Nullable Read last) {
      if (last == null) {
        gaps.add(
            host
                + " was not read after the bound in the phase that began at "
                + beganNanos
                + " ns");
      } else if (world.whole()) {
        for (String subject : world.hosts()) {
          boolean alive = ALIVE.equals(last.read().states().get(subject));
          require(alive, "INV-MEM-5", last.timeNanos(), last.read(), subject, "is healed");
        }
      }
    }

    private void require(
        boolean holds,
        String invariant,
        long timeNanos,
        MembersRead read,
        String subject,
        String truth) {
      checked++;
      if (!holds) {
        @Nullable String state = read.states().get(subject);
        String view = state == null ? "does not know" : "holds " + state;
        violations.add(
            new Verdict.Violation(
                invariant,
                timeNanos,
                read.observer() + " " + view + ": " + subject + ", which " + truth));
      }
    }
  }

  private record Read(long timeNanos, MembersRead read) {}
}
