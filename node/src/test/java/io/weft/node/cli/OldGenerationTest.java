package io.weft.node.cli;

import static org.assertj.core.api.Assertions.assertThat;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.condition.EnabledOnJre;

/** Found by the soak: an agent grew, hour by hour, though it kept nothing more. */
class OldGenerationTest {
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
        if (Boolean.parseBoolean(tended[0])) {
          old.look();
        }
        most = Math.max(most, Runtime.getRuntime().totalMemory());
      }
      System.out.print(most >> 20);
    }
  }

  private static int mostMebibytes(boolean tended) throws IOException {
    Process process =
        new ProcessBuilder(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:+UseSerialGC",
                "-Xms40m",
                "-Xmn24m",
                "-Xmx1g",
                "-cp",
                System.getProperty("java.class.path"),
                Ageing.class.getName(),
                Boolean.toString(tended))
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
  @EnabledOnJre(versions = 25)
  void leftAloneItDoesNot() throws IOException {
    assertThat(mostMebibytes(false))
        .as("if this Java looks after it by itself, OldGeneration can go")
        .isGreaterThan(80);
  }
}
