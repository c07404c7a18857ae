package io.weft.runtimes.docker.containers;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.dns.EngineSandbox;
import io.weft.runtimes.docker.engine.Engine;
import io.weft.runtimes.docker.engine.FakeEngine;
import io.weft.runtimes.docker.plugin.DriverRig;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ContainerNamesTest {
  @Test
  void namesFollowTheEngineWhenItsEventsAreLost(@TempDir Path directory) throws Exception {
    Path socket = directory.resolve("engine");
    BlockingQueue<Map<String, EngineSandbox>> published = new LinkedBlockingQueue<>();
    try (FakeEngine engine = new FakeEngine(socket);
        ContainerNames names =
            new ContainerNames(
                new Engine(socket, socket.resolveSibling("weft.sock")),
                published::add,
                (_, _) -> {})) {
      String network = engine.add(DriverRig.json("Name: local"));
      for (String name : List.of("started", "renamed")) {
        engine.containers.put(
            "c",
            DriverRig.json(
                "Id: c, Name: %s, Names: [%s], NetworkSettings: {SandboxKey: box, Networks: {local: {NetworkID: %s, IPAddress: 10.0.0.2}}}"
                    .formatted(name, name, network)));
        names.reconcile();
        assertThat(published.poll(1, TimeUnit.MINUTES).get("box").attachments().getFirst().names())
            .containsOnlyKeys(name);
      }
      engine.containers.clear();
      names.reconcile();
      assertThat(published.poll(1, TimeUnit.MINUTES)).isEmpty();
    }
  }
}
