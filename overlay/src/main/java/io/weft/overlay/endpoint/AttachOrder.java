package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpAddress;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Allocate, create and join an endpoint in an existing namespace, all or nothing.
 *
 * @param id its new ID: random lowercase hexadecimal digits
 * @param network name of the network
 * @param netns path of the network namespace
 * @param ifName name of its interface there
 * @param ip a specific address, or null for the next free one
 * @param name null for the first digits of its ID
 * @param ip6 a specific IPv6 address of this host's blocks, beside an IPv4 {@code ip}
 */
public record AttachOrder(
    String id,
    String network,
    String netns,
    String ifName,
    @Nullable String ip,
    @Nullable String name,
    SortedMap<String, String> labels,
    List<String> aliases,
    Owner owner,
    EndpointOptions options,
    @Nullable IpAddress ip6) {
  /** Copies the collections. */
  public AttachOrder {
    labels = Collections.unmodifiableSortedMap(new TreeMap<>(labels));
    aliases = List.copyOf(aliases);
  }

  /** Creates an order with at most one specific address. */
  public AttachOrder(
      String id,
      String network,
      String netns,
      String ifName,
      @Nullable String ip,
      @Nullable String name,
      SortedMap<String, String> labels,
      List<String> aliases,
      Owner owner,
      EndpointOptions options) {
    this(id, network, netns, ifName, ip, name, labels, aliases, owner, options, null);
  }

  /** A plain {@code weft attach}. */
  public AttachOrder(
      String id,
      String network,
      String netns,
      String ifName,
      @Nullable String ip,
      @Nullable String name,
      SortedMap<String, String> labels) {
    this(
        id,
        network,
        netns,
        ifName,
        ip,
        name,
        labels,
        List.of(),
        Owner.attached(id, ifName),
        EndpointOptions.NONE);
  }

  Metadata metadata() {
    return new Metadata(
        name != null ? name : Metadata.anonymous(id).name(), labels, aliases, List.of());
  }
}
