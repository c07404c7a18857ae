package io.weft.node.config;

import io.weft.gossip.PeerAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.config.WeftConfig;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * The addresses that an agent contacts at startup.
 *
 * @param configured the usable addresses of the configured seeds
 * @param former the peers saved by the last run
 */
public record Seeds(List<PeerAddress> configured, List<KnownPeer> former) {
  private static final Logger LOG = LoggerFactory.getLogger(Seeds.class);

  /**
   * Loads both lists. An unusable entry is only logged if the host has an alternative.
   *
   * @throws ApiException if a seed does not resolve and a new host knows no member
   */
  public static Seeds of(WeftConfig settings, HostFiles files) {
    List<KnownPeer> former = readFormer(files);
    List<PeerAddress> configured = new ArrayList<>();
    for (String seed : settings.seeds()) {
      try {
        configured.addAll(Underlay.resolve(seed, settings.gossip().port()));
      } catch (ApiException e) {
        if (e.kind() != ErrorKind.UNREACHABLE || (former.isEmpty() && !files.ranBefore())) {
          throw e;
        }
        LOG.warn("event=seed-unknown seed={} cause=\"{}\"", seed, e.getMessage());
      }
    }
    // A name may resolve to both address families; a cluster uses one.
    List<PeerAddress> usual =
        configured.stream()
            .filter(seed -> former.stream().anyMatch(peer -> seed.hasFamilyOf(peer.address().ip())))
            .toList();
    return new Seeds(usual.isEmpty() ? configured : usual, former);
  }

  /** All addresses, with the configured seeds first. */
  public List<PeerAddress> addresses() {
    return Stream.concat(configured.stream(), former.stream().map(KnownPeer::address)).toList();
  }

  private static List<KnownPeer> readFormer(HostFiles files) {
    try {
      return files.loadPeers();
    } catch (IOException e) {
      LOG.warn(
          "event=peers-file-damaged cause=\"{}; using the configured seeds, the file is rewritten"
              + " once members are found\"",
          e.getMessage());
      return List.of();
    }
  }
}
