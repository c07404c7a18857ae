package io.weft.node.metrics;

import io.micrometer.core.instrument.FunctionCounter;
import io.micrometer.core.instrument.Gauge;
import io.micrometer.core.instrument.MeterRegistry;
import io.micrometer.core.instrument.binder.jvm.JvmMemoryMetrics;
import io.weft.gossip.Member;
import io.weft.gossip.MemberState;
import io.weft.node.control.ControlLoop;
import io.weft.overlay.agent.HostCore;
import java.util.Locale;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.ToDoubleFunction;

/** What the agent measures of itself, for Prometheus. */
public final class AgentMetrics {
  private static final long LOOK_SECONDS = 2;

  private AgentMetrics() {}

  public static void bind(MeterRegistry registry, ControlLoop loop) {
    new JvmMemoryMetrics().bindTo(registry);
    for (MemberState state : MemberState.values()) {
      gauge(
          registry,
          loop,
          "weft.members",
          state.name().toLowerCase(Locale.ROOT),
          core -> count(core, state));
    }
    gauge(registry, loop, "weft.registry.index", "applied", core -> core.registryIndex());
    gauge(registry, loop, "weft.endpoints", "local", core -> core.localEndpoints().size());
    gauge(
        registry,
        loop,
        "weft.links",
        "up",
        core -> core.links().stream().filter(link -> link.up()).count());
    gauge(
        registry,
        loop,
        "weft.inputs.rejected",
        "total",
        core -> core.rejected().values().stream().mapToLong(Long::longValue).sum());
    FunctionCounter.builder("weft.datagrams.dropped", loop, ControlLoop::droppedDatagrams)
        .description("datagrams dropped because the control loop queue was full")
        .register(registry);
  }

  private static double count(HostCore core, MemberState state) {
    return core.members().stream().map(Member::state).filter(state::equals).count();
  }

  private static void gauge(
      MeterRegistry registry,
      ControlLoop loop,
      String name,
      String state,
      ToDoubleFunction<HostCore> value) {
    Gauge.builder(name, loop, source -> ask(source, value)).tag("state", state).register(registry);
  }

  private static double ask(ControlLoop loop, ToDoubleFunction<HostCore> value) {
    try {
      return loop.look(value::applyAsDouble).get(LOOK_SECONDS, TimeUnit.SECONDS);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return Double.NaN;
    } catch (ExecutionException | TimeoutException e) {
      return Double.NaN;
    }
  }
}
