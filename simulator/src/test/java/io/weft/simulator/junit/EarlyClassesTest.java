package io.weft.simulator.junit;

import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Programs;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.Random;
import java.util.concurrent.ThreadLocalRandom;
import java.util.function.LongSupplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Code that ran before the agent attached, which takes a new JVM to show. */
@Tag("ci")
class EarlyClassesTest {
  static final class Program {
    static final LongSupplier BOUND = System::nanoTime;
    static final Random RANDOM = new Random();

    static long[] read() {
      return new long[] {
        System.nanoTime(),
        System.currentTimeMillis(),
        RANDOM.nextLong(),
        ThreadLocalRandom.current().nextLong()
      };
    }

    public static void main(String[] arguments) {
      for (int i = 0; i < 50_000; i++) {
        read(); // the JIT replaces the clock calls with intrinsics
      }
      Simulation.members(1)
          .run(cluster -> {
            cluster.advance(ofSeconds(7));
            long[] values = cluster.deploy(_ -> read()).on(1);
            System.out.printf("read %d %d, %d %d%n", values[0], values[1], values[2], values[3]);
          });
    }
  }

  @Test
  void compiledCodeIsRedirectedAndABoundMethodReferenceIsReported() throws Exception {
    Process jvm =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+EnableDynamicAgentLoading",
                "-XX:CompileCommand=quiet",
                "-XX:CompileCommand=BackgroundCompilation,*Program::read,false",
                "-cp",
                System.getProperty("java.class.path"),
                Program.class.getName())
            .redirectErrorStream(true)
            .start();
    String output = new String(jvm.getInputStream().readAllBytes(), StandardCharsets.UTF_8);
    assertThat(jvm.waitFor()).as(output).isZero();
    assertThat(output).containsPattern("at EarlyClassesTest.java:\\d+: System::nanoTime keeps");
    var runs = output.lines().filter(line -> line.startsWith("read ")).toList();
    assertThat(runs).hasSize(2).containsOnly(runs.getFirst());
    assertThat(runs.getFirst()).startsWith("read 7000000000 1893456007000,");
  }
}
