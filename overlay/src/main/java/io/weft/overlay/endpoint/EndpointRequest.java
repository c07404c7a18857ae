package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.records.GatewayRole;
import io.weft.overlay.registry.Network;
import io.weft.overlay.request.Reply;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;

/** One step in an endpoint's lifecycle. Repeating a step that is complete changes nothing. */
public sealed interface EndpointRequest {
  /** Which address families to allocate. */
  enum Families {
    /** One address of each family that the network has. */
    ALL,
    IPV4,
    IPV6
  }

  /**
   * Holds addresses for the owner.
   *
   * @param id the endpoint's ID: random lowercase hexadecimal digits
   * @param network name of the network
   * @param wanted a specific address, or null for the next free one
   * @param wanted6 an IPv6 address of this host's blocks, beside an IPv4 {@code wanted}
   * @param preferred addresses to try first, in order
   */
  record Allocate(
      Owner owner,
      String id,
      String network,
      Families families,
      @Nullable IpAddress wanted,
      @Nullable IpAddress wanted6,
      List<IpAddress> preferred,
      Metadata metadata,
      Reply<LocalEndpoint> reply)
      implements EndpointRequest {
    /** Creates a request with at most one specific address. */
    public Allocate(
        Owner owner,
        String id,
        String network,
        Families families,
        @Nullable IpAddress wanted,
        Metadata metadata,
        Reply<LocalEndpoint> reply) {
      this(owner, id, network, families, wanted, null, List.of(), metadata, reply);
    }
  }

  /**
   * Creates the veth pair.
   *
   * @param allocations whose addresses it takes over: Docker allocates each family separately,
   *     before it has named an endpoint
   * @param mac null for the one chosen at allocation
   * @param netns empty to leave the interface in the host's namespace, for the runtime to move
   */
  record Create(
      Owner owner,
      List<Owner> allocations,
      @Nullable MacAddress mac,
      String netns,
      String ifName,
      EndpointOptions options,
      Reply<LocalEndpoint> reply)
      implements EndpointRequest {}

  /**
   * Publishes and connects the endpoint, or updates one that is published.
   *
   * @param stage {@link Stage#JOINED} once the interface is in {@code netns}; {@link Stage#JOINING}
   *     before that; {@link Stage#CREATED} only records the namespace, while labels are unknown
   */
  record Join(Owner owner, Metadata metadata, String netns, Stage stage, Reply<LocalEndpoint> reply)
      implements EndpointRequest {}

  /**
   * Changes the role of this host's gateway, which exists while it has one.
   *
   * @param id the gateway's endpoint ID, if it has to be created
   */
  record SetGateway(
      String id, Network network, UnaryOperator<GatewayRole> change, Reply<LocalEndpoint> reply)
      implements EndpointRequest {}

  /**
   * Gives an endpoint outbound access through this host's gateway, and replaces its published
   * ports. Docker reveals both only after it has created the endpoint.
   */
  record UseGateway(
      Owner owner,
      boolean ipv4Only,
      NatFamilies nat,
      List<PortMapping> ports,
      Reply<LocalEndpoint> reply)
      implements EndpointRequest {}

  /** Names the container that has an address, so that it can get it back. */
  record Claim(String networkId, IpAddress address, Claimant container)
      implements EndpointRequest {}

  /** The container no longer needs its addresses. */
  record ContainerRemoved(Claimant container) implements EndpointRequest {}

  /** Withdraws and disconnects the endpoint. The response says whether the owner had one. */
  record Leave(Owner owner, Reply<Boolean> reply) implements EndpointRequest {}

  /**
   * Removes the interfaces and frees the addresses. The response says whether the owner had any.
   *
   * @param orphaned whether the owner disappeared without asking for this
   */
  record Release(Owner owner, boolean orphaned, Reply<Boolean> reply) implements EndpointRequest {}
}
