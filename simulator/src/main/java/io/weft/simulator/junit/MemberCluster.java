package io.weft.simulator.junit;

import io.weft.gossip.embed.Membership;
import io.weft.simulator.application.Stepper;
import io.weft.simulator.checker.linear.KeyHistory;
import io.weft.simulator.disk.DiskFault;
import io.weft.simulator.script.FaultInjector;
import io.weft.simulator.script.MemberTestbed;
import io.weft.simulator.script.ScriptRun;

/** Simulated hosts for applications that embed {@link Membership}. They are idle until deployed. */
public final class MemberCluster extends Cluster {
  /**
   * An application's entry point.
   *
   * @param <A> the object through which the test uses the application
   */
  @FunctionalInterface
  public interface Application<A> {
    /** Starts an instance without blocking. Called again at every restart. */
    A start(Host host) throws Exception;
  }

  private final MemberTestbed testbed;
  private final FaultInjector faults;

  MemberCluster(ScriptRun<MemberTestbed> run) {
    super(run);
    testbed = run.testbed();
    faults = run.faults();
  }

  /**
   * Makes each of these hosts {@linkplain #crash crash} when one of its tasks next syncs a file or
   * directory, before the sync takes effect. An {@code Error} unwinds that task without failing the
   * test.
   *
   * <p>{@link #heal} or another crash cancels this.
   */
  public void crashAtSync(int... hosts) {
    targets(hosts).forEach(faults::crashAtSync);
  }

  /**
   * Fills these hosts' {@linkplain Host#disk disks} until {@link #repairDisk}. Creating or growing
   * a file throws an {@code IOException} (ENOSPC), but the first such write may be short instead.
   * Overwriting, renaming and deleting still work, and free no space.
   */
  public void fillDisk(int... hosts) {
    targets(hosts).forEach(host -> faults.failDisk(host, DiskFault.FULL));
  }

  /**
   * Makes every change to these hosts' files and directories throw an {@code IOException} (EIO),
   * until {@link #repairDisk}. The first write may be short instead.
   */
  public void failWrites(int... hosts) {
    targets(hosts).forEach(host -> faults.failDisk(host, DiskFault.WRITES));
  }

  /**
   * Makes every sync on these hosts throw an {@code IOException} (EIO), until {@link #repairDisk}.
   * As on Linux, the writes that a failed sync covered stay readable, but a crash may lose them
   * even after a later sync succeeds.
   */
  public void failSyncs(int... hosts) {
    targets(hosts).forEach(host -> faults.failDisk(host, DiskFault.SYNCS));
  }

  /** Ends these hosts' disk faults. {@link #heal} does too, but a restart does not. */
  public void repairDisk(int... hosts) {
    targets(hosts).forEach(faults::repairDisk);
  }

  /** Returns an empty history of operations on keys that each start with this value. */
  public <S> History<S> history(S initial) {
    return new History<>(initial, hosts().size(), this::newKey);
  }

  private <S> KeyHistory<S> newKey(String key, S initial) {
    Stepper stepper = testbed.stepper();
    KeyHistory<S> history = new KeyHistory<>(key, initial, stepper::nowNanos, stepper::currentHost);
    testbed.environment().observer().history(history);
    return history;
  }

  /**
   * Sets how the report of a failure shows payloads. The decoder is called only after the last run
   * of a failing seed, so it cannot change a run or slow a passing one.
   */
  public void decodePayloads(PayloadDecoder decoder) {
    testbed.environment().observer().decoder(decoder::decode);
  }

  /**
   * Starts an application. It replaces whatever these hosts ran before, which crashes.
   *
   * @param hosts none for all hosts
   */
  public <A> Deployment<A> deploy(Application<A> application, int... hosts) {
    Deployment<A> deployment = new Deployment<>();
    for (int host : hosts.length == 0 ? hosts() : targets(hosts)) {
      testbed.install(
          host,
          runtime -> {
            try {
              deployment.add(runtime.process(), application.start(new Host(runtime)));
            } catch (Exception e) {
              testbed.stepper().fail(e);
            }
          });
      restart(host);
    }
    return deployment;
  }
}
