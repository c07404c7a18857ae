package io.weft.overlay.endpoint;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.request.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/**
 * Requests blocks from the registry, one at a time per network, so that concurrent attaches on a
 * full host do not each lease a block.
 */
final class BlockRequests {
  private final EndpointHost host;

  /**
   * The callers waiting for a requested block, by network and subnet. The first made the request.
   */
  private final TreeMap<String, List<Reply<CommandResult.Answer>>> waiting = new TreeMap<>();

  BlockRequests(EndpointHost host) {
    this.host = host;
  }

  boolean isUnderWay(Network network, @Nullable IpPrefix subnet) {
    return waiting.containsKey(key(network, subnet));
  }

  private static String key(Network network, @Nullable IpPrefix subnet) {
    return network.name() + " " + subnet;
  }

  /**
   * Requests a block, or waits for the request that is already in flight.
   *
   * @param subnet null for a block of each subnet
   */
  void ask(
      Network network,
      @Nullable IpPrefix subnet,
      boolean additional,
      Reply<CommandResult.Answer> reply) {
    String key = key(network, subnet);
    List<Reply<CommandResult.Answer>> all = waiting.computeIfAbsent(key, _ -> new ArrayList<>());
    all.add(reply);
    if (all.size() > 1) {
      return;
    }
    host.lease(
        network,
        new LeaseCommands.LeaseBlock(network.name(), host.self(), List.of(), additional, subnet),
        Reply.of(
            answer -> {
              waiting.remove(key);
              all.forEach(one -> one.done(answer));
            },
            refusal -> {
              waiting.remove(key);
              all.forEach(one -> one.refused(refusal));
            }));
  }
}
