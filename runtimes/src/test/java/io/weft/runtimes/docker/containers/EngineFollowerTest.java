package io.weft.runtimes.docker.containers;

import static io.weft.runtimes.docker.plugin.DriverRig.createNetwork;
import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.service.BackendState;
import io.weft.runtimes.docker.engine.EngineEvent;
import io.weft.runtimes.docker.plugin.DriverRig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

/** The table of containers, and the health that follows from it. */
@Timeout(60)
final class EngineFollowerTest {
  @AutoClose private final DriverRig rig;
  private final String blue;

  EngineFollowerTest(@TempDir Path directory) throws IOException {
    rig = new DriverRig(directory);
    rig.control.commit(createNetwork("blue", "10.40.0.0/16"));
    rig.networks.reconcile();
    blue = rig.listed("blue").id();
    rig.follower.resync();
  }

  @Test
  void aContainerOnNoWeftNetworkCausesNoRequest() throws IOException {
    rig.engine.requests.clear();
    observe("container", "create", "other", "name: other");
    observe("network", "connect", "bridge", "container: other");
    observe("container", "start", "other", "name: other");
    observe("container", "kill", "other", "signal: '9'");
    observe("network", "disconnect", "bridge", "container: other");
    observe("container", "die", "other", "name: other");
    observe("container", "destroy", "other", "name: other");
    start("web", blue);
    assertThat(rig.engine.requests).noneMatch(path -> path.contains("other"));
    assertThat(rig.follower.table().byId()).containsOnlyKeys("web");
  }

  @Test
  void anAuditFollowsEachEventButIsRareWithoutOne() throws IOException {
    assertThat(Stream.generate(rig.follower::takeAudit).limit(8))
        .containsExactly(true, false, false, false, false, false, true, false);
    observe("network", "create", "other", "name: other");
    assertThat(rig.follower.takeAudit()).isTrue();
  }

  @Test
  void anAuditRepairsLostEvents() throws IOException {
    start("old", blue);
    rig.engine.containers.clear();
    list("new", blue, "Status: running");
    rig.follower.audit();
    await(table -> table.byId().keySet().equals(Set.of("new")));
    assertThat(rig.follower.table().byEndpoint()).containsOnlyKeys("endpoint-new");
  }

  @Test
  void aContainerThatBlocksItsInspectionDelaysNoOther() throws IOException {
    rig.engine.stalled.add("/containers/slow/json");
    observe("network", "connect", blue, "container: slow");
    start("web", blue);
    assertThat(rig.follower.table().byId()).containsOnlyKeys("web");
  }

  @Test
  void theTableIsIncompleteWhileTheEngineIsDownAndKeepsItsContainers() throws IOException {
    start("web", blue);
    assertThat(rig.follower.table().complete()).isTrue();
    rig.follower.engineStopped();
    assertThat(rig.follower.table().complete()).isFalse();
    assertThat(rig.follower.table().byId()).containsOnlyKeys("web");
  }

  @Test
  void aStopSignalDrainsForAMinuteAndAReloadDoesNot() throws IOException {
    start("web", blue);
    observe("container", "kill", "web", "signal: '1'");
    assertThat(health(Instant.now())).isEqualTo(BackendState.HEALTHY);
    observe("container", "kill", "web", "signal: '15'");
    assertThat(health(Instant.now())).isEqualTo(BackendState.DRAINING);
    assertThat(health(Instant.now().plus(ContainerHealth.STOPPING)))
        .isEqualTo(BackendState.HEALTHY);
  }

  @Test
  void aFailingHealthCheckReachesTheTable() throws IOException {
    start("web", blue);
    list("web", blue, "Status: running, Health: {Status: unhealthy}");
    observe("container", "'health_status: unhealthy'", "web", "name: web");
    await(table -> table.byId().get("web").status() == ContainerStatus.UNHEALTHY);
    assertThat(health(Instant.now())).isEqualTo(BackendState.UNHEALTHY);
  }

  private BackendState health(Instant now) {
    return ContainerHealth.states(rig.follower.table(), Map.of(), now).get("endpoint-web");
  }

  private void start(String id, String network) throws IOException {
    list(id, network, "Status: running");
    observe("network", "connect", network, "container: " + id);
    observe("container", "start", id, "name: " + id);
    await(table -> table.byId().containsKey(id));
  }

  private void list(String id, String network, String state) throws IOException {
    rig.engine.containers.put(
        id,
        json(
            "Id: %s, Name: /%<s, State: {%s}, NetworkSettings: {Networks: {blue: {NetworkID: %s, EndpointID: endpoint-%1$s}}}"
                .formatted(id, state, network)));
  }

  private void observe(String type, String action, String id, String attributes)
      throws IOException {
    long nanos = Duration.between(Instant.EPOCH, Instant.now()).toNanos();
    rig.follower.observe(
        EngineEvent.parse(
            json("Type: %s, Action: %s, timeNano: %s, Actor: {ID: %s, Attributes: {%s}}"
                    .formatted(type, action, nanos, id, attributes))
                .toString()));
  }

  private void await(Predicate<ContainerTable> condition) {
    while (!condition.test(rig.follower.table())) {
      assertThat(Thread.interrupted()).as("timed out at %s", rig.follower.table()).isFalse();
      LockSupport.parkNanos(Duration.ofMillis(5).toNanos());
    }
  }
}
