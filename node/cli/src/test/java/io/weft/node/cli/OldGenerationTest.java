package io.weft.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.io.IOException;
import java.lang.ref.WeakReference;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;

/** A process's heap must not keep growing while its live data stays the same size. */
class OldGenerationTest {
  private static final int NEVER = 1_000;

  /** Keeps 8 MiB at a time, each piece long enough to grow old; prints its largest heap in MiB. */
  static final class Ageing {
    private Ageing() {}

    public static void main(String[] tended) {
      OldGeneration old = OldGeneration.ofThisProcess().orElseThrow();
      Deque<byte[]> kept = new ArrayDeque<>();
      long most = 0;
      for (int i = 0; i < 5_000; i++) {
        kept.add(new byte[64 << 10]);
        if (kept.size() > 128) {
          kept.remove();
        }
        // Fewer than 30 looks in all, so that none collects by the clock.
        if (Boolean.parseBoolean(tended[0]) && i % 192 == 0) {
          old.poll();
        }
        most = Math.max(most, Runtime.getRuntime().totalMemory());
      }
      System.out.print(most >> 20);
    }
  }

  /** Beside the MiB that it keeps, drops one that has grown old; prints the looks it outlasts. */
  static final class Trickling {
    private static final Deque<byte[]> KEPT = new ArrayDeque<>();

    private Trickling() {}

    public static void main(String[] keptMebibytes) {
      KEPT.add(new byte[1 << 20]);
      KEPT.add(new byte[Integer.parseInt(keptMebibytes[0]) << 20]);
      System.gc();
      OldGeneration old = OldGeneration.ofThisProcess().orElseThrow();
      WeakReference<byte[]> garbage = new WeakReference<>(KEPT.remove());
      int polls = 0;
      for (; !garbage.refersTo(null) && polls < NEVER; polls++) {
        old.poll();
      }
      System.out.print(polls);
    }
  }

  /** Starts with 48 MiB of old garbage; prints the MiB in use after the first poll. */
  static final class Starting {
    private static final Deque<byte[]> KEPT = new ArrayDeque<>();

    private Starting() {}

    public static void main(String[] mebibytes) {
      KEPT.add(new byte[Integer.parseInt(mebibytes[0]) << 20]); // too large for the young space
      KEPT.clear();
      OldGeneration.ofThisProcess().orElseThrow().poll();
      Runtime heap = Runtime.getRuntime();
      System.out.print((heap.totalMemory() - heap.freeMemory()) >> 20);
    }
  }

  private static int mostMebibytes(boolean tended) throws IOException {
    return printedBy(Ageing.class, Boolean.toString(tended));
  }

  private static int printedBy(Class<?> program, String argument) throws IOException {
    Process process =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xms40m",
                "-Xmn24m",
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                program.getName(),
                argument)
            .redirectError(ProcessBuilder.Redirect.DISCARD)
            .start();
    return Integer.parseInt(
        new String(process.getInputStream().readAllBytes(), StandardCharsets.UTF_8));
  }

  @Test
  void theHeapStaysInProportionToWhatIsKept() throws IOException {
    assertThat(mostMebibytes(true)).isLessThan(80);
  }

  @Test
  void aTrickleOfGarbageIsCollectedAfterFiveMinutesOfLooks() throws IOException {
    assertThat(printedBy(Trickling.class, "28")).isEqualTo(30);
  }

  @Test
  void theGarbageOfTheStartIsCollected() throws IOException {
    assertThat(printedBy(Starting.class, "48")).isLessThan(20);
  }

  @Test
  void aLargeHeapIsNotStoppedForATrickle() throws IOException {
    assertThat(printedBy(Trickling.class, "48")).isEqualTo(NEVER);
  }

  @Test
  @EnabledOnJre(versions = 25)
  void leftAloneItDoesNot() throws IOException {
    assertThat(mostMebibytes(false))
        .as("if this Java looks after it by itself, OldGeneration can go")
        .isGreaterThan(80);
  }
}
