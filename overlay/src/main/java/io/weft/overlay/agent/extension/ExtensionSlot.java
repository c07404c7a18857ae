package io.weft.overlay.agent.extension;

import io.weft.overlay.agent.control.Bus;
import io.weft.overlay.agent.control.Controller;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.replication.ClusterContext;
import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.endpoint.LifecycleView;
import java.util.Optional;
import java.util.function.Consumer;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * Runs a controller that is installed only once its feature is used, so that other clusters never
 * load its classes.
 */
public final class ExtensionSlot implements Controller {
  /** What the controller may use. */
  public record Parts(ClusterContext cluster, LifecycleView endpoints, RpcController rpc) {}

  /** Installs the controller, at most once. It gets {@link #start}, but cannot subscribe. */
  public record Install(Function<Parts, Controller> factory) implements HostInput {}

  private final Parts parts;
  private @Nullable Controller installed;

  public ExtensionSlot(Parts parts) {
    this.parts = parts;
  }

  @Override
  public void subscribe(Bus bus) {
    bus.on(Install.class, this::install);
  }

  private void install(Install request) {
    if (installed != null) {
      throw new IllegalStateException("a controller is already installed");
    }
    installed = request.factory().apply(parts);
    installed.start();
  }

  public Optional<Controller> installed() {
    return Optional.ofNullable(installed);
  }

  @Override
  public void runDue() {
    if (installed != null) {
      installed.runDue();
    }
  }

  @Override
  public boolean isDirty() {
    return installed != null && installed.isDirty();
  }

  @Override
  public long nextDeadlineNanos() {
    return installed == null ? Long.MAX_VALUE : installed.nextDeadlineNanos();
  }

  @Override
  public void problems(Consumer<Problem> report) {
    if (installed != null) {
      installed.problems(report);
    }
  }
}
