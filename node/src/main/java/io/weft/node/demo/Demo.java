package io.weft.node.demo;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.lab.Lab;
import io.weft.node.lab.LabOptions;
import io.weft.node.lab.LabProgress;
import io.weft.vxlan.ffi.MissingCapabilityException;
import java.io.IOException;
import java.nio.channels.ClosedByInterruptException;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * Builds a lab, a network on it, and an endpoint on each host; pings; fetches by name; cuts the
 * last host off, waits until both sides know while the others go on; heals, and waits until all is
 * as it was. Every step is judged, the first that does not hold ends it.
 */
public final class Demo {
  private final Lab lab;
  private final LabOptions options;
  private final Consumer<DemoResult.Step> listener;
  private final NetworkActs network;
  private final PartitionActs partition;
  private final List<DemoResult.Step> steps = new ArrayList<>();
  private long lastNanos = System.nanoTime();

  /** The step that is being played. */
  private String current = "hosts";

  private @Nullable RuntimeException refusal;

  /**
   * Prepares a demo.
   *
   * @param lab not up yet
   * @param listener hears of each step when it is done
   */
  public Demo(Lab lab, LabOptions options, Consumer<DemoResult.Step> listener) {
    if (options.hosts() < 2) {
      throw new ApiException(ErrorKind.USAGE, "the demo needs at least 2 hosts");
    }
    this.lab = lab;
    this.options = options;
    this.listener = listener;
    this.network = new NetworkActs(lab, options);
    this.partition = new PartitionActs(lab, options.hosts(), network);
  }

  /** Shows it all; the lab is still up afterwards. */
  public DemoResult run() {
    try {
      build();
      for (Act act : acts()) {
        current = act.name();
        done(current, act.work().play());
      }
      return result(true);
    } catch (ApiException e) {
      failed(e.line());
    } catch (ClosedByInterruptException e) {
      failed(Patience.INTERRUPTED);
    } catch (IOException | RuntimeException e) {
      failed(String.valueOf(e.getMessage()));
    }
    return result(false);
  }

  private void failed(String detail) {
    add(new DemoResult.Step(current, false, lapMillis(), detail));
  }

  private LabProgress building() {
    return new LabProgress() {
      @Override
      public void begun(String name) {
        current = name;
      }

      @Override
      public void done(String name, String detail) {
        Demo.this.done(name, detail);
      }
    };
  }

  private void build() throws IOException {
    try {
      lab.up(options, building(), true);
    } catch (ApiException | MissingCapabilityException e) {
      refusal = e;
      throw e;
    }
  }

  /** Why there was nothing to show: the lab could not be built. */
  public Optional<RuntimeException> refusal() {
    return Optional.ofNullable(refusal);
  }

  /** Adds what removing the lab came to. */
  public DemoResult cleanedUp(DemoResult before, boolean ok, String detail) {
    add(new DemoResult.Step("cleanup", ok, lapMillis(), detail));
    return result(before.ok() && ok);
  }

  private interface Work {
    /** Does it and says what came of it. */
    String play() throws IOException;
  }

  private record Act(String name, Work work) {}

  private List<Act> acts() {
    return List.of(
        new Act("network", network::createNetwork),
        new Act("attach", network::attachEndpoints),
        new Act("ping", network::pingAll),
        new Act("fetch", () -> FetchByName.run(network)),
        new Act("tunnels", network::checkTunnels),
        new Act("partition", partition::cutOffLast),
        new Act("heal", partition::heal),
        new Act("back", partition::awaitBack),
        new Act("ping-again", network::pingAll));
  }

  private long lapMillis() {
    long now = System.nanoTime();
    long millis = TimeUnit.NANOSECONDS.toMillis(now - lastNanos);
    lastNanos = now;
    return millis;
  }

  private void done(String name, String detail) {
    add(new DemoResult.Step(name, true, lapMillis(), detail));
  }

  private void add(DemoResult.Step step) {
    steps.add(step);
    listener.accept(step);
  }

  private DemoResult result(boolean ok) {
    return new DemoResult(ok, List.copyOf(steps), options.hosts(), network.driver());
  }
}
