package io.weft.lab.cli;

import io.weft.lab.Lab;
import io.weft.lab.LabOptions;
import io.weft.lab.demo.Demo;
import io.weft.lab.demo.DemoResult;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.cli.DemoSimulation;
import io.weft.node.cli.WeftMain;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.lifecycle.AgentProgram;
import java.io.IOException;
import java.io.PrintWriter;
import java.util.List;
import java.util.Locale;
import java.util.Objects;
import java.util.ServiceLoader;
import java.util.concurrent.Callable;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Option;
import picocli.CommandLine.Spec;

@Command(
    name = "demo",
    description = {
      "Run a demo on a temporary cluster on this machine.",
      "Shows an encrypted network, pings between all hosts, an HTTP fetch by name,",
      "and recovery from a partition. Where real hosts cannot run, the tour is simulated."
    },
    footer = {"", "Example:", "  weft demo --hosts 5"})
final class DemoCommand implements Callable<Integer> {
  private static final int CLEANUP_SECONDS = 20;
  private static final int LOG_LINES = 30;

  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final LabShapeOptions shape = new LabShapeOptions();

  @Option(names = "--keep", description = "Keep the lab running after the demo.")
  private boolean keep;

  @Option(
      names = "--real",
      description = "Fail if real hosts cannot run, instead of simulating them.")
  boolean real; // read by the launcher

  @Option(names = "--simulated", description = "Run the tour in the simulator. Takes only --hosts.")
  private boolean simulated;

  @Spec private @Nullable CommandSpec spec;

  private final CountDownLatch finished = new CountDownLatch(1);

  @Override
  public Integer call() throws Exception {
    if (simulated) {
      return simulate();
    }
    // The PID lets two demos run concurrently.
    String name = "demo-" + Long.toString(ProcessHandle.current().pid(), Character.MAX_RADIX);
    Lab lab = new Lab(name, AgentProgram.ofThisProcess(WeftMain.class.getName()));
    LabOptions options = shape.options(name);
    Demo demo = new Demo(lab, options, this::show);
    Thread hook = new Thread(interrupter(lab, Thread.currentThread()), "weft-demo-cleanup");
    Runtime.getRuntime().addShutdownHook(hook);
    try {
      DemoResult result = demo.run();
      if (!result.ok()) {
        printAgentLogs(lab, options.hosts());
      }
      if (keep) {
        tell("kept: weft lab status --name " + name + "; remove: weft lab down --name " + name);
      } else {
        result = removed(demo, result, lab);
      }
      DemoResult last = result;
      output.print(last, () -> last.ok() ? "ok\n" : "FAILED\n");
      if (demo.refusal().isPresent()) {
        throw demo.refusal().get();
      }
      return last.ok() ? ExitCodes.DONE : 1;
    } finally {
      finished.countDown();
    }
  }

  private int simulate() {
    for (var option :
        Objects.requireNonNull(spec).commandLine().getParseResult().matchedOptions()) {
      boolean supported =
          switch (option.longestName()) {
            case "--simulated", "--hosts" -> true;
            case "--output" -> output.isForPeople();
            default -> false;
          };
      if (!supported) {
        throw new ApiException(
            ErrorKind.USAGE, option.longestName() + " needs real hosts: omit it or --simulated");
      }
    }
    int hosts = shape.options("demo").hosts();
    Demo.checkHostCount(hosts);
    DemoSimulation simulation =
        ServiceLoader.load(DemoSimulation.class)
            .findFirst()
            .orElseThrow(() ->
                new ApiException(
                    ErrorKind.REFUSED,
                    "the simulator is not installed: install the package weft-tools"));
    tell(
        "SIMULATED: Weft's control plane on model kernels, in virtual time. No real packet is sent.");
    boolean ok =
        simulation.run(
            hosts,
            (name, passed, millis, detail) ->
                show(new DemoResult.Step(name, passed, millis, detail)));
    tell((ok ? "ok" : "FAILED") + " (simulated)");
    return ok ? ExitCodes.DONE : 1;
  }

  /** Prints the agents' logs after a failure, before they are deleted with the lab. */
  private void printAgentLogs(Lab lab, int hosts) {
    for (int host = 1; host <= hosts; host++) {
      List<String> lines = lab.lastLines(host, LOG_LINES);
      if (!lines.isEmpty()) {
        output.err().println("last lines of host " + host + "'s log:");
        lines.forEach(line -> output.err().println("  " + line));
      }
    }
    output.err().flush();
  }

  private static DemoResult removed(Demo demo, DemoResult result, Lab lab) {
    // Clear the interrupt, so that cleanup can run.
    if (Thread.interrupted()) {
      return removed(demo, result, lab);
    }
    try {
      lab.down();
      return demo.cleanedUp(result, true, "removed all processes, namespaces, links and files");
    } catch (IOException | RuntimeException e) {
      return demo.cleanedUp(result, false, String.valueOf(e.getMessage()));
    }
  }

  /** Ctrl-C stops the demo and still cleans up. */
  private Runnable interrupter(Lab lab, Thread show) {
    return () -> {
      try {
        if (finished.getCount() == 0) {
          return;
        }
        show.interrupt();
        boolean _ = finished.await(CLEANUP_SECONDS, TimeUnit.SECONDS);
        if (!keep) {
          lab.down();
        }
      } catch (IOException | InterruptedException | RuntimeException e) {
        tell("cleanup failed: " + e.getMessage() + "; try 'weft lab down'");
      }
    };
  }

  private void show(DemoResult.Step step) {
    if (output.format() == OutputFormat.table) {
      PrintWriter out = output.out();
      out.printf(
          Locale.ROOT,
          "%7.2f s  %-6s  %-10s  %s%n",
          step.millis() / 1000.0,
          step.ok() ? "ok" : "FAILED",
          step.name(),
          step.detail());
      out.flush();
    }
  }

  private void tell(String line) {
    if (output.format() == OutputFormat.table) {
      output.out().println(line);
      output.out().flush();
    }
  }
}
