import java.time.Duration;
import java.util.Arrays;
import java.util.Random;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.LongAdder;
import java.util.function.Function;

/** A closed-loop load: each response is checked, and starts the next request. */
final class EchoLoad {
  static final Duration TIMEOUT = Duration.ofSeconds(30);

  private final Function<byte[], CompletableFuture<byte[]>> echo;
  private final byte[] payload;
  private final LongAdder responses = new LongAdder();

  private EchoLoad(Function<byte[], CompletableFuture<byte[]>> echo, int bytes) {
    this.echo = echo;
    this.payload = new byte[bytes];
    new Random(1).nextBytes(payload);
  }

  static void measure(
      String system, int seconds, Function<byte[], CompletableFuture<byte[]>> echo) {
    new EchoLoad(echo, 100).run(16, 2 * seconds);
    for (int[] shape : new int[][] {{100, 64}, {100, 1}, {1 << 20, 4}}) {
      EchoLoad load = new EchoLoad(echo, shape[0]);
      load.run(shape[1], seconds);
      long cpu = cpuNanos();
      long start = System.nanoTime();
      long count = load.run(shape[1], seconds);
      System.out.printf(
          "%-18s %8d %5d %11.0f %15.1f%n",
          system,
          shape[0],
          shape[1],
          count * 1e9 / (System.nanoTime() - start),
          (cpuNanos() - cpu) / 1e3 / count);
    }
  }

  private static long cpuNanos() {
    return ProcessHandle.current().info().totalCpuDuration().orElseThrow().toNanos();
  }

  private long run(int open, int seconds) {
    long end = System.nanoTime() + Duration.ofSeconds(seconds).toNanos();
    CompletableFuture<?>[] clients = new CompletableFuture<?>[open];
    for (int i = 0; i < open; i++) {
      clients[i] = new CompletableFuture<>();
      next(end, clients[i]);
    }
    CompletableFuture.allOf(clients).join();
    return responses.sumThenReset();
  }

  private void next(long endNanos, CompletableFuture<?> client) {
    while (System.nanoTime() < endNanos) {
      CompletableFuture<Void> call = echo.apply(payload).thenAccept(this::check);
      if (call.state() != CompletableFuture.State.SUCCESS) { // otherwise loop, to bound the stack
        call.whenComplete((_, error) -> {
          if (error == null) {
            next(endNanos, client);
          } else {
            client.completeExceptionally(error);
          }
        });
        return;
      }
    }
    client.complete(null);
  }

  private void check(byte[] response) {
    if (!Arrays.equals(response, payload)) {
      throw new IllegalStateException("the response differs from the request");
    }
    responses.increment();
  }
}
