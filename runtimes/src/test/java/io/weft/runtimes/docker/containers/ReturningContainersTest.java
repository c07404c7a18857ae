package io.weft.runtimes.docker.containers;

import static io.weft.runtimes.docker.plugin.DriverRig.createNetwork;
import static io.weft.runtimes.docker.plugin.DriverRig.json;
import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointRequest;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.engine.EngineEvent;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.runtimes.docker.plugin.DriverRig;
import java.io.IOException;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import org.junit.jupiter.api.AutoClose;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Address requests that overtake the engine's event stream. */
class ReturningContainersTest {
  @AutoClose private final DriverRig rig;
  private final String pool;
  private final String address;
  private final LocalEndpoint endpoint;

  ReturningContainersTest(@TempDir Path directory) throws IOException {
    rig = new DriverRig(directory);
    rig.control.commit(createNetwork("blue", "10.40.0.0/16"));
    rig.networks.reconcile();
    rig.follower.resync();
    pool = rig.ipam.requestPool(json("Pool: 10.40.0.0/16")).path("PoolID").asString();
    address = requestAddress();
    endpoint = rig.control.ownedBy(Owner.Kind.DOCKER_IPAM).getFirst();
  }

  @Test
  void aReplacementInheritsTheAddress() throws IOException {
    claimAndRelease();
    happen("destroy", "old", "web");
    happen("create", "new", "web");
    assertThat(requestAddress()).isEqualTo(address);
  }

  @Test
  void aReconnectIsNotTakenForAContainerThatHasStarted() throws IOException {
    claimAndRelease();
    rig.follower.observe(happen("create", "other", "db"));
    happen("start", "other", "db");
    lock("old");
    assertThat(requestAddress()).isEqualTo(address);
  }

  @Test
  void aContainerThatRestartsBeforeItIsInspectedKeepsItsAddress() throws IOException {
    rig.claims.joined(endpoint.owner(), json("Id: old, Names: [/web]"));
    rig.releases.release(endpoint.owner());
    lock("old");
    assertThat(requestAddress()).isEqualTo(address);
  }

  @Test
  void theStreamDoesNotRepeatWhatTheHistoryHasApplied() throws IOException {
    claimAndRelease();
    EngineEvent create = happen("create", "other", "db");
    happen("start", "other", "db");
    requestAddress();
    rig.follower.observe(create);
    assertThat(rig.claims.expectsNewContainer()).isFalse();
  }

  private void claimAndRelease() {
    Claimant old = new Claimant(Owner.Kind.DOCKER, "old", "web");
    String network = endpoint.record().networkId();
    var _ = rig.control.step(_ -> new EndpointRequest.Claim(network, Pool.address(address), old));
    rig.releases.release(endpoint.owner());
  }

  private void lock(String container) {
    rig.engine.stalled.add("/containers/" + container + "/json");
  }

  /** Adds an event to the engine's history without delivering it. */
  private EngineEvent happen(String action, String id, String name) throws IOException {
    long nanos = Duration.between(Instant.EPOCH, Instant.now()).toNanos();
    String event =
        json("Type: container, Action: %s, timeNano: %s, Actor: {ID: %s, Attributes: {name: %s}}"
                .formatted(action, nanos, id, name))
            .toString();
    rig.engine.events.add(event);
    return EngineEvent.parse(event);
  }

  private String requestAddress() throws IOException {
    return rig.ipam.requestAddress(json("PoolID: '" + pool + "'")).path("Address").asString();
  }
}
