package com.example.races;

import static java.nio.charset.StandardCharsets.UTF_8;
import static java.time.Duration.ofSeconds;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.simulator.junit.Simulation;
import io.weft.testing.Programs;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.Path;
import java.util.List;
import java.util.concurrent.atomic.AtomicInteger;
import java.util.function.Supplier;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** A seed switches threads at the same places, whenever the JVM loaded their classes. */
class SwitchReplayTest {
  /** Returns the order in which three threads took their steps, over several seeds. */
  public static final class Steps implements Supplier<String> {
    private final AtomicInteger counter = new AtomicInteger();
    private final StringBuilder order = new StringBuilder();

    private void walk(char name) {
      for (int i = 0; i < 5; i++) {
        step(name);
        counter.decrementAndGet();
      }
    }

    private void step(char name) {
      counter.incrementAndGet();
      order.append(name);
      add(name);
    }

    private void add(char name) {
      counter.addAndGet(2);
      order.append(Character.toUpperCase(name));
    }

    @Override
    public String get() {
      Simulation.members(1)
          .seeds(8)
          .run(cluster -> {
            cluster.deploy(host -> {
              "abc".chars().forEach(name -> new Thread(() -> walk((char) name)).start());
              return host;
            });
            cluster.advance(ofSeconds(1));
          });
      return order.toString();
    }

    /** This class precedes the simulator's agent, and its copy follows it. */
    public static void main(String[] args) throws Exception {
      System.out.println(new Steps().get());
      URL[] classes = {Steps.class.getProtectionDomain().getCodeSource().getLocation()};
      try (var loader =
          new URLClassLoader(classes) {
            Class<?> copy() throws ClassNotFoundException {
              return findClass(Steps.class.getName());
            }
          }) {
        System.out.println(((Supplier<?>) loader.copy().getConstructor().newInstance()).get());
      }
    }
  }

  @Test
  @Tag("ci")
  void aClassLoadedBeforeTheFirstSimulationSwitchesAsOneLoadedAfter() throws Exception {
    Process jvm =
        Programs.command(
                Path.of(System.getProperty("java.home"), "bin", "java").toString(),
                "-XX:TieredStopAtLevel=1",
                "-cp",
                System.getProperty("java.class.path"),
                Steps.class.getName())
            .redirectErrorStream(true)
            .start();
    try {
      String output = new String(jvm.getInputStream().readAllBytes(), UTF_8);
      List<String> orders = output.lines().filter(line -> line.matches("[abcABC]+")).toList();
      assertThat(orders).as(output).hasSize(2);
      assertThat(orders.getFirst()).containsPattern("a[bcBC]").isEqualTo(orders.getLast());
    } finally {
      jvm.destroyForcibly();
    }
  }
}
