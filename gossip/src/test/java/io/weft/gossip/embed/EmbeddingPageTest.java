package io.weft.gossip.embed;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.security.secret.ClusterSecret;
import io.weft.testing.Programs;
import java.io.IOException;
import java.io.Writer;
import java.net.DatagramSocket;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/**
 * The program in docs/guides/embedding.md is compiled and run as it stands there, twice on
 * loopback.
 */
@Timeout(120)
class EmbeddingPageTest {
  private static final Path PAGE = Path.of("..", "docs", "guides", "embedding.md");
  private static final String FENCE = "```";
  private static final InetAddress LOOPBACK = InetAddress.ofLiteral("127.0.0.1");

  /** Below what Linux gives to connections (32768 on): none takes a port that was found free. */
  private static final int FIRST_PORT = 17_940;

  @TempDir Path directory;

  private final String secret = ClusterSecret.generate("shop").format();
  private final List<Shop> started = new ArrayList<>();

  /** A running program. It writes to files: no time limit ends a wait for a line from a pipe. */
  private record Shop(Process process, Path output, Path errors) {
    List<String> said(String sign) throws IOException {
      return Files.readAllLines(output).stream().filter(line -> line.startsWith(sign)).toList();
    }

    void mustRun() throws IOException {
      if (!process.isAlive()) {
        throw new AssertionError("a program has ended: " + Files.readString(errors));
      }
    }

    /** Presses Enter, and gives the members that it printed then. */
    List<String> leave() throws IOException, InterruptedException {
      try (Writer keyboard = process.outputWriter(UTF_8)) {
        keyboard.write("\n");
      }
      assertThat(process.waitFor()).as(Files.readString(errors)).isZero();
      return said("Member[");
    }
  }

  @AfterEach
  void endAll() {
    started.forEach(shop -> shop.process().destroyForcibly());
  }

  @Test
  @Tag("slow")
  void theProgramOnThePageRunsAndSeesTheOther() throws Exception {
    Path program = program();
    assertThat(Files.readAllLines(program).stream().dropWhile(l -> !l.startsWith("void main")))
        .as("lines of the program, with its main's frame and last brace")
        .hasSizeLessThanOrEqualTo(10);
    int[] ports = freePorts();
    Shop first = run(program, "web-1", ports[0], ports[1]);
    Shop second = run(program, "web-2", ports[1], ports[0]);
    awaitLine(first, "web-2: ");
    awaitLine(second, "web-1: ");
    assertThat(second.leave()).hasSize(2);
    assertThat(first.leave())
        .hasSize(2)
        .anyMatch(l -> l.contains("name=web-2") && l.contains("state=LEFT"));
  }

  /** A program that cannot start must fail the test with its error, instead of hanging it. */
  @Test
  @Tag("slow")
  void exampleDoesNotWaitForAMemberWhosePortIsTaken() throws Exception {
    Path program = program();
    int[] ports = freePorts();
    try (var _ = new ServerSocket(ports[1], 1, LOOPBACK)) {
      Shop first = run(program, "web-1", ports[0], ports[1]);
      run(program, "web-2", ports[1], ports[0]);
      assertThatThrownBy(() -> awaitLine(first, "web-2: "))
          .hasMessageContaining("cannot listen on TCP 127.0.0.1:" + ports[1]);
    }
  }

  private Path program() throws IOException {
    String page = Files.readString(PAGE);
    int begin = page.indexOf(FENCE + "java\n") + FENCE.length() + "java\n".length();
    Path file = directory.resolve("Shop.java");
    Files.writeString(file, page.substring(begin, page.indexOf(FENCE, begin)));
    return file;
  }

  private Shop run(Path program, String name, int port, int seed) throws IOException {
    Path output = directory.resolve(name + ".out");
    Path errors = directory.resolve(name + ".err");
    ProcessBuilder builder =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                classPath(),
                program.toString(),
                name,
                "127.0.0.1:" + port,
                "127.0.0.1:" + seed)
            .redirectOutput(output.toFile())
            .redirectError(errors.toFile());
    builder.environment().put("SHOP_SECRET", secret);
    Shop shop = new Shop(builder.start(), output, errors);
    started.add(shop);
    return shop;
  }

  private static String classPath() {
    return System.getProperty(
        "surefire.test.class.path", System.getProperty("java.class.path", ""));
  }

  private void awaitLine(Shop shop, String sign) throws IOException, InterruptedException {
    while (shop.said(sign).isEmpty()) {
      for (Shop each : started) {
        each.mustRun();
      }
      Thread.sleep(50);
    }
  }

  private static int[] freePorts() {
    int first = FIRST_PORT + ThreadLocalRandom.current().nextInt(10_000); // builds side by side
    return IntStream.range(first, first + 1_000)
        .filter(EmbeddingPageTest::isFree)
        .limit(2)
        .toArray();
  }

  /** A member needs both protocols. */
  private static boolean isFree(int port) {
    try (var _ = new ServerSocket(port, 1, LOOPBACK);
        var _ = new DatagramSocket(port, LOOPBACK)) {
      return true;
    } catch (IOException taken) {
      return false;
    }
  }
}
