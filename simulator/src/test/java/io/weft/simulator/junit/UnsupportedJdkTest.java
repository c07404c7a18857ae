package io.weft.simulator.junit;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static java.util.concurrent.CompletableFuture.completedFuture;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.gossip.embed.Membership;
import io.weft.testing.Programs;
import java.io.File;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** On a JDK that lacks a private class of JDK 25, only a handler that blocks fails. */
@Tag("ci")
class UnsupportedJdkTest {
  private static final String MISSING = "jdk.internal.vm.ThreadSnapshot";

  /** Loads the simulator so that it cannot see that class. Its hooks stay, so it needs a JVM. */
  static final class Launcher {
    public static void main(String[] args) throws Exception {
      List<URL> path = new ArrayList<>();
      for (String entry : System.getProperty("java.class.path").split(File.pathSeparator, -1)) {
        path.add(Path.of(entry).toUri().toURL());
      }
      ClassLoader loader =
          new URLClassLoader(path.toArray(URL[]::new), ClassLoader.getPlatformClassLoader()) {
            @Override
            protected Class<?> loadClass(String name, boolean resolve)
                throws ClassNotFoundException {
              if (name.equals(MISSING)) {
                throw new ClassNotFoundException(name);
              }
              return super.loadClass(name, resolve);
            }
          };
      Thread.currentThread().setContextClassLoader(loader);
      loader
          .loadClass(Handlers.class.getName())
          .getMethod("run", Path.class)
          .invoke(null, Path.of(args[0]));
    }
  }

  public static final class Handlers {
    public static void run(Path reports) {
      Consumer<String> call =
          name -> Simulation.members(1).reports(reports).run(cluster -> call(cluster, name));
      call.accept("echo");
      System.out.println("a prompt handler passed");
      call.accept("forward");
    }

    private static void call(MemberCluster cluster, String name) {
      Membership member = cluster.deploy(host -> host.membership().start()).on(1);
      member.handle("echo", request -> completedFuture(request.payload()));
      member.handle(
          "forward",
          r -> completedFuture(member.request(r.from(), "echo", r.payload(), ofSeconds(1)).join()));
      member.request(member.self().id(), name, new byte[1], ofSeconds(2)).join();
    }
  }

  @Test
  void aBlockingHandlerFailsWithTheReasonAndItsLine(@TempDir Path reports) throws Exception {
    List<String> command =
        List.of(
            Path.of(System.getProperty("java.home"), "bin", "java").toString(),
            "-XX:TieredStopAtLevel=1",
            "-cp",
            System.getProperty("java.class.path"),
            Launcher.class.getName(),
            reports.toString());
    Process child = Programs.command(command).redirectErrorStream(true).start();
    try {
      assertThat(new String(child.getInputStream().readAllBytes(), UTF_8))
          .contains(
              "a prompt handler passed",
              "cannot schedule this JDK's virtual threads; use JDK 25",
              MISSING,
              "at UnsupportedJdkTest.java:");
      assertThat(child.waitFor()).isOne();
    } finally {
      child.destroyForcibly();
    }
  }
}
