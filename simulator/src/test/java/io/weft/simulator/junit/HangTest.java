package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.embed.Membership;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.ClosedByInterruptException;
import java.nio.channels.Pipe;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/** A run that never ends names its seed. Each hangs in a JVM of its own, which the test ends. */
@Tag("ci")
@Timeout(value = 2, unit = TimeUnit.MINUTES, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
class HangTest {
  private static final String SEED = "Seed 42 of HangTest-Hanging.main ";

  private final List<Process> children = new ArrayList<>();

  /** Hangs in the second seed, in the way that the argument names. */
  static final class Hanging {
    private static volatile boolean spinning = true;
    private static boolean started;

    public static void main(String[] args) {
      Thread test = Thread.currentThread();
      if (!args[0].equals("until input")) {
        Thread.ofPlatform().daemon().start(() -> interruptOnInput(test));
      }
      Simulation.members(1)
          .seed(41)
          .seeds(2)
          .run(cluster -> {
            if (test.getName().endsWith("(seed 42)")) {
              switch (args[0]) {
                case "until input" -> awaitInput();
                case "on a pipe" -> readPipe();
                case "in a handler" -> cluster.deploy(Hanging::callHandler);
                default ->
                    cluster.deploy(host ->
                        host.scheduler().schedule(() -> hang(args[0]), 0, TimeUnit.SECONDS));
              }
            } else if (args[0].equals("until input") && !started) {
              started = true;
              startSlowly();
            }
            cluster.advance(Duration.ofSeconds(1));
          });
    }

    private static CompletableFuture<byte[]> callHandler(Host host) throws IOException {
      Membership member = host.membership().start();
      member.handle(
          "spin",
          _ -> {
            new CompletableFuture<>().completeOnTimeout(1, 1, TimeUnit.MILLISECONDS).join();
            hang("forever");
            return new CompletableFuture<>();
          });
      return member.request(member.self().id(), "spin", new byte[0], Duration.ofSeconds(1));
    }

    /** As JUnit's timeout does. */
    private static void interruptOnInput(Thread test) {
      try {
        if (System.in.read() >= 0) {
          test.interrupt();
        }
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }

    /** Outlasts the watchdog's limit in real time, as a framework's first start may. */
    private static void startSlowly() {
      long start = System.nanoTime();
      System.out.println("hanging");
      while (System.nanoTime() - start < TimeUnit.SECONDS.toNanos(6)) {
        Thread.onSpinWait();
      }
    }

    private static void awaitInput() throws IOException {
      System.out.println("hanging");
      var _ = System.in.read();
    }

    private static void readPipe() throws IOException {
      try (Pipe.SourceChannel source = Pipe.open().source()) {
        System.out.println("hanging");
        source.read(ByteBuffer.allocate(1));
      } catch (ClosedByInterruptException e) {
        // A careless service carries on.
      }
    }

    private static void hang(String how) {
      System.out.println("hanging");
      while (spinning) {
        if (how.equals("interruptibly") && Thread.interrupted()) {
          throw new IllegalStateException(new InterruptedException());
        }
      }
    }
  }

  private Process start(String how) throws IOException {
    String java = Path.of(System.getProperty("java.home"), "bin", "java").toString();
    List<String> command =
        List.of(
            java,
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Hanging.class.getName(),
            how);
    Process child = Programs.command(command).redirectErrorStream(true).start();
    children.add(child);
    awaitLine(child, "hanging");
    return child;
  }

  private static String awaitLine(Process child, String text) {
    return child
        .inputReader(UTF_8)
        .lines()
        .filter(line -> line.contains(text))
        .findFirst()
        .orElseThrow();
  }

  private static void interrupt(Process child) throws IOException {
    child.getOutputStream().write(0);
    child.getOutputStream().flush();
  }

  @AfterEach
  void endChildren() {
    children.forEach(Process::destroyForcibly);
  }

  @Test
  void aSpinningTaskNamesItsSeedUnaskedAtATimeoutAndAtExit() throws IOException {
    Process child = start("forever");
    assertThat(awaitLine(child, SEED + "may hang")).endsWith("Replay: -Dweft.seed=42");
    awaitLine(child, "HangTest$Hanging.hang(HangTest.java:");
    interrupt(child);
    awaitLine(child, SEED + "was interrupted, and is still running");
    child.toHandle().destroy();
    awaitLine(child, SEED + "was running when the JVM exited");
  }

  @Test
  void aSpinningHandlerShowsTheStackOfItsVirtualThread() throws IOException {
    Process child = start("in a handler");
    interrupt(child);
    awaitLine(child, SEED);
    awaitLine(child, "HangTest$Hanging.hang(HangTest.java:");
  }

  @Test
  void aSlowScriptPassesAndIsNamedUnlessItIsTheFirst() throws Exception {
    Process child = start("until input");
    assertThat(awaitLine(child, "may hang")).startsWith(SEED);
    child.getOutputStream().close();
    assertThat(child.waitFor()).isZero();
  }

  @Test
  void aScriptThatSwallowsTheTimeoutStillNamesItsSeed() throws IOException {
    Process child = start("on a pipe");
    interrupt(child);
    assertThat(awaitLine(child, SEED + "was interrupted")).endsWith("Replay: -Dweft.seed=42");
  }

  @Test
  void aSeedThatATimeoutEndedIsNotReplayed() throws Exception {
    Process child = start("interruptibly");
    awaitLine(child, SEED + "may hang");
    interrupt(child);
    awaitLine(child, "AssertionError: " + SEED + "was interrupted. Replay: -Dweft.seed=42");
    assertThat(child.waitFor()).isEqualTo(1);
  }
}
