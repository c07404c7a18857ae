package io.weft.overlay.endpoint;

import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.overlay.request.Reply;
import java.util.ArrayList;
import java.util.List;
import java.util.TreeMap;

/**
 * Requests blocks from the registry, one at a time per network, so that concurrent attaches on a
 * full host do not each lease a block.
 */
final class BlockRequests {
  private final EndpointHost host;

  /** The callers waiting for a requested block, by network name. The first made the request. */
  private final TreeMap<String, List<Reply<CommandResult.Answer>>> waiting = new TreeMap<>();

  BlockRequests(EndpointHost host) {
    this.host = host;
  }

  boolean isUnderWay(String network) {
    return waiting.containsKey(network);
  }

  /** Requests a block, or waits for the request that is already in flight. */
  void ask(Network network, boolean additional, Reply<CommandResult.Answer> reply) {
    List<Reply<CommandResult.Answer>> all =
        waiting.computeIfAbsent(network.name(), _ -> new ArrayList<>());
    all.add(reply);
    if (all.size() > 1) {
      return;
    }
    host.lease(
        network,
        new LeaseCommands.LeaseBlock(network.name(), host.self(), List.of(), additional),
        Reply.of(
            answer -> {
              waiting.remove(network.name());
              all.forEach(one -> one.done(answer));
            },
            refusal -> {
              waiting.remove(network.name());
              all.forEach(one -> one.refused(refusal));
            }));
  }
}
