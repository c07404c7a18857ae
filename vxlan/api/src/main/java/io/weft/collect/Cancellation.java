package io.weft.collect;

/**
 * Lets a request end a long computation. Unlike an interrupt, it takes effect only where the code
 * calls {@link #check}, so it cannot break a write. Other threads do not inherit it.
 */
public final class Cancellation {
  public static final Runnable NEVER = () -> {};
  private static final ScopedValue<Runnable> CHECK = ScopedValue.newInstance();

  private Cancellation() {}

  /** Runs work with a check that throws once the result is no longer wanted. */
  public static void run(Runnable check, Runnable work) {
    ScopedValue.where(CHECK, check).run(work);
  }

  public static Runnable current() {
    return CHECK.orElse(NEVER);
  }

  public static void check() {
    current().run();
  }
}
