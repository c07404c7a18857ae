package io.weft.overlay.endpoint;

import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.records.WeftLabels;

/**
 * An endpoint of this host, as stored on its disk.
 *
 * @param record what other hosts learn once it is published, except for some labels; see {@link
 *     Disclosure}
 * @param networkName the network's name at the time of allocation
 * @param netns path of its network namespace; empty until that is known
 * @param ifName the name its interface was created with
 */
public record LocalEndpoint(
    EndpointRecord record,
    String networkName,
    String netns,
    String ifName,
    Stage stage,
    Owner owner,
    EndpointOptions options) {
  /** A plain {@code weft attach}, complete or only begun. */
  public LocalEndpoint(
      EndpointRecord record, String networkName, String netns, String ifName, boolean wired) {
    this(
        record,
        networkName,
        netns,
        ifName,
        wired ? Stage.JOINED : Stage.ALLOCATED,
        Owner.attached(record.id(), ifName),
        EndpointOptions.NONE);
  }

  /** Whether it belongs to a container that is not a pod. */
  public boolean isContainer() {
    return owner.isEngine()
        || owner.runtime() == Owner.Kind.NETAVARK
        || (owner.runtime() == Owner.Kind.CNI && !record.labels().containsKey(WeftLabels.POD));
  }

  /** Whether the other is this endpoint, or another of the same container. */
  public boolean sharesContainer(LocalEndpoint other) {
    return record.id().equals(other.record.id())
        || (isContainer() && other.isContainer() && !netns.isEmpty() && netns.equals(other.netns));
  }

  /** Whether it belongs to a Docker container whose default route may lead to Weft's gateway. */
  public boolean usesDockerGateway() {
    return owner.isEngine() && options.defaultRoute();
  }

  /** Whether it belongs to a Docker container that Weft's gateway does not serve. */
  public boolean mayUseDockerRouter() {
    return owner.runtime() == Owner.Kind.DOCKER && !options.defaultRoute();
  }

  LocalEndpoint with(EndpointRecord other) {
    return new LocalEndpoint(other, networkName, netns, ifName, stage, owner, options);
  }

  LocalEndpoint with(EndpointOptions other) {
    return new LocalEndpoint(record, networkName, netns, ifName, stage, owner, other);
  }

  LocalEndpoint at(Stage other) {
    return new LocalEndpoint(record, networkName, netns, ifName, other, owner, options);
  }

  LocalEndpoint in(String namespace) {
    return new LocalEndpoint(record, networkName, namespace, ifName, stage, owner, options);
  }
}
