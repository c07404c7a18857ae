package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.endpoints.LocalEndpoints;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.ReservedAddresses;
import io.weft.overlay.registry.Lease;
import io.weft.overlay.registry.leases.LeaseCommands.LeaseAddress;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.request.Refusal;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** An endpoint keeps its reserved address whichever host it runs on. */
class ReservedEndpointTest {
  private static final String WEB = "10.40.255.5";

  @TempDir Path directory = Path.of("set by JUnit");
  private HostWorld world = new HostWorld(0, directory);

  @BeforeEach
  void world() {
    world = new HostWorld(31, directory);
    world.founded();
    world.submit(
        1,
        new CreateNetwork("blue", IpPrefix.parseSubnet("10.40.0.0/16"), null, 0, 0, 0)
            .reserving(IpPrefix.parseSubnet("10.40.255.0/24")));
    world.joined(2, 1);
    world.until("2 knows the network", () -> !world.get(2).registry().networks().isEmpty());
  }

  @AfterEach
  void close() {
    world.close();
  }

  private AttachOrder web() {
    return world.order("blue", WEB);
  }

  private static String ip(LocalEndpoint endpoint) {
    return endpoint.record().ips().getFirst().getHostAddress();
  }

  private List<Lease> leases() {
    return world.get(1).registry().leases();
  }

  @Test
  void reservedAddressMovesBetweenHostsWithItsMacAndWithoutABlock() {
    LocalEndpoint first = world.await(world.attaching(1, web())).granted();
    assertThat(ip(first)).isEqualTo(WEB);
    assertThat(leases())
        .extracting(Lease::block)
        .containsExactly(IpPrefix.parseSubnet(WEB + "/32"));
    assertThat(world.await(world.attaching(2, web())).refusal().message())
        .contains("held by host", "detach the endpoint that has it there");
    assertThat(world.await(world.attaching(1, web())).refusal().message())
        .contains("in use on this host");

    world.await(world.detaching(1, first.record().id())).granted();
    assertThat(leases()).as("it is free when that is answered").isEmpty();
    LocalEndpoint second = world.await(world.attaching(2, web())).granted();
    assertThat(ip(second)).isEqualTo(WEB);
    assertThat(second.record().mac()).isEqualTo(first.record().mac());
    assertThat(second.record().fence()).isGreaterThan(first.record().fence());
  }

  @Test
  void aHeldAddressIsReusedWithoutAQuorum() {
    LocalEndpoint first = world.await(world.attaching(2, web())).granted();
    world.network.cut(2);
    world.await(world.detaching(2, first.record().id())).granted();
    world.get(2).restart();
    world.run(ReservedAddresses.LOOK_MILLIS);

    assertThat(ip(world.await(world.attaching(2, web())).granted())).isEqualTo(WEB);
    world.network.heal();
    world.run(2 * ReservedAddresses.LOOK_MILLIS);
    assertThat(leases()).extracting(Lease::holder).containsExactly(world.get(2).id);
  }

  @Test
  void aReleaseOfUnknownOutcomeOutlivesTheAgent_INV_IPAM_1() {
    SimHost two = world.get(2);
    LocalEndpoint first = world.await(world.attaching(2, web())).granted();
    world.network.filter = (_, _, _, _) -> !leases().isEmpty();
    world.await(world.detaching(2, first.record().id())).granted();
    two.crash();
    world.network.cut(2);
    world.await(world.attaching(1, web())).granted();
    two.restart();

    assertThat(two.registry().leases()).extracting(Lease::holder).containsExactly(two.id);
    assertThat(world.await(world.attaching(2, web())).refusal().kind())
        .isEqualTo(Refusal.Kind.NO_QUORUM);
  }

  @Test
  void aReleaseOfUnknownOutcomeOutlivesTheEndpointFile_INV_IPAM_2() {
    SimHost two = world.get(2);
    assertThat(LocalState.missing(two.registry(), two.id)).isEqualTo(LocalState.NONE);
    LocalEndpoint first = world.await(world.attaching(2, web())).granted();
    world.network.filter = (_, _, _, _) -> !leases().isEmpty();
    world.await(world.detaching(2, first.record().id())).granted();
    LocalState lost = LocalState.missing(two.registry(), two.id);
    two.crash();
    two.saved = lost;
    world.network.cut(2);
    world.await(world.attaching(1, web())).granted();
    two.restart();
    world.run(ReservedAddresses.LOOK_MILLIS);

    assertThat(world.await(world.attaching(2, web())).refusal().message())
        .contains("lost its endpoint file");
    assertThat(two.core().problems()).anyMatch(p -> p.code().equals("leases-unconfirmed"));
    world.network.heal();
    world.until("a quorum confirms its leases", () -> !two.saved.releaseAsked());
    assertThat(two.core().problems()).noneMatch(p -> p.code().equals("leases-unconfirmed"));
    assertThat(world.await(world.attaching(2, web())).refusal().message()).contains("held by host");
    world.attached(2, "blue");
  }

  @Test
  void anAddressKeptForARebootIsReleasedIfNoneFollows() {
    LocalEndpoint first = world.await(world.attaching(2, web())).granted();
    var endpoints = world.get(2).core().controller(LocalEndpoints.class).lifecycle();
    assertThat(endpoints.hasReservedAddress(first.owner())).isTrue();
    world.get(2).put(new LocalEndpoints.KeepReserved(first.owner(), new Answer<>()));
    world.await(world.detaching(2, first.record().id())).granted();
    world.run(ReservedAddresses.KEEP_MILLIS / 2);
    assertThat(leases()).hasSize(1);
    world.run(ReservedAddresses.KEEP_MILLIS);
    assertThat(leases()).isEmpty();
  }

  @Test
  void reservedAddressIsAssignedOnlyOnRequest() {
    world.await(world.attaching(1, web())).granted();
    assertThat(ip(world.attached(1, "blue"))).startsWith("10.40.0.");
    assertThat(ip(world.attached(1, "blue"))).startsWith("10.40.0.");
    assertThat(leases()).hasSize(2);
  }

  /** A lease whose asker never heard of it: its agent was killed in between. */
  @Test
  void addressOrphanedByACrashIsReleased() {
    world.submit(1, new LeaseAddress("blue", world.get(2).id, IpAddress.parse(WEB)));
    assertThat(leases()).hasSize(1);
    world.run(ReservedAddresses.LOOK_MILLIS + ReservedAddresses.RETRY_MILLIS);
    assertThat(leases()).isEmpty();
  }

  /** The order waits for another lease meanwhile, and an endpoint that goes has this host look. */
  @Test
  void addressOfAPendingAttachIsNotReleased_INV_IPAM_2() {
    world.submit(
        1,
        new CreateNetwork(
                "dual",
                IpPrefix.parseSubnet("10.41.0.0/16"),
                IpPrefix.parseSubnet("fd00:41::/64"),
                0,
                0,
                0)
            .reserving(IpPrefix.parseSubnet("10.41.255.0/24")));
    LocalEndpoint other = world.attached(1, "blue");
    Answer<LocalEndpoint> wanted = world.attaching(1, world.order("dual", "10.41.255.5"));
    Answer<LocalEndpoint> detached = world.detaching(1, other.record().id());
    LocalEndpoint endpoint = world.await(wanted).granted();
    world.await(detached).granted();
    world.run(2 * ReservedAddresses.LOOK_MILLIS);
    assertThat(ip(endpoint)).isEqualTo("10.41.255.5");
    assertThat(
            world
                .get(1)
                .registry()
                .leaseAt(endpoint.record().networkId(), IpAddress.parse("10.41.255.5")))
        .isPresent();
  }

  @Test
  void anEndpointKeepsItOverARestartOfItsAgent() {
    LocalEndpoint web = world.await(world.attaching(1, web())).granted();
    world.get(1).restart();
    world.until("the engine is back", () -> world.leader() != null);
    world.run(2 * ReservedAddresses.LOOK_MILLIS);
    assertThat(world.get(1).core().localEndpoints()).containsExactly(web);
    assertThat(leases()).hasSize(1);
  }
}
