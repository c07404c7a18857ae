package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.agent.rpc.RpcController;
import io.weft.overlay.request.Reply;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

final class RpcTest {
  private HostWorld world;
  private final List<RpcController.Request> received = new ArrayList<>();
  private final List<String> results = new ArrayList<>();

  @BeforeEach
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(2);
    world.get(2).put(new RpcController.Serve(received::add));
    world.run(1_000);
  }

  @AfterEach
  void stop() {
    world.close();
  }

  @Test
  void responsesFindTheirCallsInAnyOrderAndOnlyOnce() {
    call(1);
    call(2);
    world.until("both arrive", () -> received.size() == 2);
    for (int index : List.of(1, 1, 0)) {
      world
          .get(2)
          .put(new RpcController.Respond(received.get(index), received.get(index).payload()));
    }
    world.run(RpcController.TIMEOUT_MILLIS + 1_000);
    assertThat(results).containsExactly("2 got 2", "1 got 1");
  }

  @Test
  void callsAreBoundedInNumberAndTime() {
    for (int i = 0; i <= RpcController.MAX_PENDING; i++) {
      call(i);
    }
    world.run(1_000);
    assertThat(results).containsExactly("too many requests in progress");
    world.run(RpcController.TIMEOUT_MILLIS);
    assertThat(results)
        .filteredOn("the request timed out"::equals)
        .hasSize(RpcController.MAX_PENDING);
  }

  private void call(int number) {
    world
        .get(1)
        .put(
            new RpcController.Call(
                world.get(2).core().self().id(),
                new byte[] {(byte) number},
                Reply.of(
                    response -> results.add(number + " got " + response[0]),
                    refusal -> results.add(refusal.message()))));
  }
}
