package io.weft.vxlan.detached;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.user.Encryptor;
import io.weft.vxlan.user.EncryptorSettings;
import io.weft.vxlan.user.FdbUpdate;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.RejectedExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Function;

/** The agent's client for an adopted or newly started encryptor process. */
public final class DetachedEncryptor implements Encryptor {
  private static final long TIMEOUT_SECONDS = 30;

  private final EncryptorProcess process;
  private final ControlDirectory directory;
  private final ControlLink link;
  private final NetworkNamespace inside;
  private final String description;
  private final int ports;

  /** All I/O runs on this thread, since interrupting a caller would close the channel. */
  private final ExecutorService io =
      Executors.newSingleThreadExecutor(
          Thread.ofPlatform().name("weft-esp-link").daemon(true).factory());

  private volatile Report last;

  private DetachedEncryptor(EncryptorProcess process, ControlDirectory directory)
      throws IOException {
    this.process = process;
    this.directory = directory;
    link = directory.connect();
    try {
      ControlLink.Greeting greeting = call(link::readGreeting);
      description = greeting.description();
      last = call(this::requestReport);
      ports = call(this::requestPorts);
      inside = NetworkNamespace.open(process.folder().resolve("fd/" + greeting.inside()));
    } catch (IOException | LibcException e) {
      disconnect();
      throw new IOException(e.getMessage(), e);
    }
  }

  /**
   * Adopts a running encryptor with the same address and ports in the calling thread's network
   * namespace. One with another build or tuning hands over to a new process.
   *
   * @throws IOException if the new process cannot start; the old one keeps running
   */
  public static Optional<Encryptor> adopt(Path place, EncryptorSettings settings)
      throws IOException {
    ControlDirectory directory = new ControlDirectory(place);
    List<EncryptorProcess> all = EncryptorProcess.all();
    // With two, a handover is in progress and the socket's owner is unknown.
    if (all.size() != 1 || !all.getFirst().handsOverTo(settings)) {
      return Optional.empty();
    }
    EncryptorProcess running = all.getFirst();
    List<String> wanted = EncryptorProcess.commandFor(directory, settings);
    try {
      if (!running.command().equals(wanted)) {
        if (!directory.responds()) {
          return Optional.empty();
        }
        running = running.succeededBy(wanted);
      }
    } catch (IOException e) {
      if (directory.responds()) {
        throw new IOException(
            e.getMessage()
                + " (the previous encryptor, process "
                + running.handle().pid()
                + ", keeps running)",
            e);
      }
    }
    try {
      DetachedEncryptor found = new DetachedEncryptor(running, directory);
      if (found.goesOnAlone()) {
        return Optional.of(found);
      }
      found.close();
      return Optional.empty();
    } catch (IOException e) {
      return Optional.empty(); // treat an unresponsive one as absent
    }
  }

  /**
   * Starts an encryptor in the calling thread's network namespace.
   *
   * @param place the directory to create for its socket
   * @throws IOException with the process's error message
   */
  public static Encryptor start(Path place, EncryptorSettings settings) throws IOException {
    ControlDirectory directory = new ControlDirectory(place);
    EncryptorProcess process =
        EncryptorProcess.start(
            new ProcessBuilder(EncryptorProcess.commandFor(directory, settings)));
    try {
      return new DetachedEncryptor(process, directory);
    } catch (IOException e) {
      process.end();
      throw e;
    }
  }

  @Override
  public NetworkNamespace inside() {
    return inside;
  }

  @Override
  public String description() {
    return description + "; in process " + process.handle().pid();
  }

  @Override
  public void apply(DesiredState desired) {
    command(
        ControlLink.Request.APPLY, () -> link.writeState(desired), IllegalArgumentException::new);
  }

  @Override
  public int ports() {
    return ports;
  }

  private int requestPorts() throws IOException {
    link.writeRequest(ControlLink.Request.PORTS);
    link.flush();
    return link.readInt();
  }

  @Override
  public void openPort(int vni, int queue, int vxlanIndex) {
    command(
        ControlLink.Request.OPEN_PORT,
        () -> link.writeInts(vni, queue, vxlanIndex),
        DetachedEncryptor::kernelError);
  }

  @Override
  public void update(List<FdbUpdate> updates, boolean complete) {
    command(
        ControlLink.Request.UPDATE_FDB,
        () -> {
          link.writeUpdates(updates);
          link.writeInts(complete ? 1 : 0);
        },
        DetachedEncryptor::kernelError);
  }

  private static KernelException kernelError(String message) {
    return new KernelException(KernelException.Kind.OTHER, message);
  }

  private interface Body {
    void write() throws IOException;
  }

  private void command(
      ControlLink.Request request, Body body, Function<String, RuntimeException> error) {
    Optional<String> refusal;
    try {
      refusal =
          call(() -> {
            link.writeRequest(request);
            body.write();
            link.flush();
            return Optional.ofNullable(link.readText());
          });
    } catch (IOException e) {
      throw new UncheckedIOException(e.getMessage(), e);
    }
    if (refusal.isPresent()) {
      throw error.apply(refusal.get());
    }
  }

  @Override
  public Report report() {
    try {
      last = call(this::requestReport);
      return last;
    } catch (IOException e) {
      return new Report(last.peers(), last.drops(), e.getMessage());
    }
  }

  private Report requestReport() throws IOException {
    link.writeRequest(ControlLink.Request.REPORT);
    link.flush();
    return link.readReport();
  }

  private <T> T call(Callable<T> exchange) throws IOException {
    try {
      Future<T> answer = io.submit(exchange);
      // Wait in one-second steps, so that a pause of this process counts as only one.
      for (int second = 1; ; second++) {
        try {
          return answer.get(1, TimeUnit.SECONDS);
        } catch (TimeoutException e) {
          if (second == TIMEOUT_SECONDS) {
            disconnect();
            throw new IOException(name() + " is not responding", e);
          }
        }
      }
    } catch (ExecutionException | RejectedExecutionException e) {
      throw new IOException("lost the connection to " + name(), e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IllegalStateException("interrupted while waiting for " + name(), e);
    }
  }

  private String name() {
    return "the encryptor process " + process.handle().pid();
  }

  @Override
  public boolean goesOnAlone() {
    Report now = report();
    return now.failure() == null && !now.peers().isEmpty();
  }

  @Override
  public void close() {
    if (!goesOnAlone()) {
      process.end();
      directory.remove();
    }
    disconnect();
    inside.close();
  }

  private void disconnect() {
    io.shutdown();
    try {
      link.close();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
