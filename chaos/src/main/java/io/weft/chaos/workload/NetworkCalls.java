package io.weft.chaos.workload;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.nemesis.Retry;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.LeaseView;
import io.weft.node.api.view.LeasesView;
import io.weft.node.api.view.NetworkCreation;
import io.weft.simulator.checker.linear.NetworkNames;
import io.weft.simulator.history.AddressCalls;
import io.weft.simulator.history.OperationType;
import org.jspecify.annotations.Nullable;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.JsonNodeFactory;
import tools.jackson.databind.node.ObjectNode;

/** Creates and removes networks, and records the calls in the format of {@link NetworkNames}. */
final class NetworkCalls {
  /** A name that no network ever has. */
  private static final String NOBODY = "nobody";

  /**
   * The most leases recorded from networks outside the sandbox. A live cluster may have 100,000,
   * and a round's history is kept in memory.
   */
  private static final int MOST_FOREIGN_LEASES = 200;

  private final LiveCluster cluster;

  NetworkCalls(LiveCluster cluster) {
    this.cluster = cluster;
  }

  static JsonNode keyed(String name, @Nullable String what) {
    return JsonNodeFactory.instance.arrayNode().add(name).add(what);
  }

  OperationType create(
      Client client, String host, String name, String subnet, @Nullable Integer hostBlock) {
    return create(
        client, host, NetworkCreation.overlay(name, subnet, null).withBlocks(hostBlock, null));
  }

  OperationType create(Client client, String host, NetworkCreation request) {
    String name = request.name();
    return client.write(
        NetworkNames.CREATE,
        keyed(name, null),
        () -> {
          try {
            return keyed(name, cluster.client(host).createNetwork(request).id());
          } catch (ApiException e) {
            if (e.line().contains("already exists")) {
              return keyed(name, null);
            }
            throw e;
          }
        });
  }

  OperationType remove(Client client, String host, String name) {
    return client.write(
        NetworkNames.REMOVE,
        keyed(name, null),
        () -> {
          try {
            return keyed(name, cluster.client(host).removeNetwork(name).id());
          } catch (ApiException e) {
            if (e.kind() == ErrorKind.NOT_FOUND_OR_FALSE) {
              return keyed(name, null);
            }
            throw e;
          }
        });
  }

  /** Reads the leases, treating a stale response as no response. */
  OperationType readLeases(Client client, String host) {
    return client.ask(
        AddressCalls.LEASES,
        JsonNodeFactory.instance.objectNode(),
        () -> {
          LeasesView read = cluster.client(host).leases();
          if (read.stale()) {
            throw new ApiException(ErrorKind.NOT_FOUND_OR_FALSE, "the response is marked stale");
          }
          ObjectNode value = JsonNodeFactory.instance.objectNode().put("observer", host);
          ArrayNode all = value.putArray("leases");
          int foreign = 0;
          for (LeaseView lease : read.leases()) {
            if (!cluster.sandbox().owns(lease.network()) && ++foreign > MOST_FOREIGN_LEASES) {
              continue;
            }
            all.addObject()
                .put("network", lease.network())
                .put("block", lease.block())
                .put("holder", lease.holder())
                .put("fence", lease.fence())
                .put("state", lease.state());
          }
          return value;
        });
  }

  void insistOnLeases(Client client, String host) {
    Retry.until(host + " reads the leases", () -> readLeases(client, host) == OperationType.OK);
  }

  /** A write that changes nothing: it goes through the registry's log as any other does. */
  OperationType writeNothing(Client client, String host) {
    return remove(client, host, cluster.sandbox().name(NOBODY));
  }

  /** Waits until the host has applied all earlier writes. */
  void catchUp(Client client, String host) {
    insistOnRemoving(client, host, cluster.sandbox().name(NOBODY));
  }

  void insistOnRemoving(Client client, String host, String name) {
    Retry.until(
        host + " submits a write to the registry",
        () -> remove(client, host, name) == OperationType.OK);
  }
}
