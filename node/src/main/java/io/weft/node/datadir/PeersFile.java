package io.weft.node.datadir;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import tools.jackson.databind.JsonNode;
import tools.jackson.databind.node.ArrayNode;
import tools.jackson.databind.node.ObjectNode;

/** Peer addresses and IDs as checksummed JSON. */
final class PeersFile {
  private static final String PEERS = "peers";
  private static final String ADDRESS = "address";
  private static final String ID = "id";
  private static final String CHECKSUM = "crc32c";

  private PeersFile() {}

  static byte[] write(List<KnownPeer> peers) {
    ObjectNode file = LocalStateFile.JSON.createObjectNode();
    ArrayNode list = file.putArray(PEERS);
    for (KnownPeer peer : peers) {
      ObjectNode entry = list.addObject().put(ADDRESS, peer.address().toString());
      if (peer.id() != null) {
        entry.put(ID, peer.id().toString());
      }
    }
    file.put(CHECKSUM, LocalStateFile.checksum(list));
    return LocalStateFile.JSON.writerWithDefaultPrettyPrinter().writeValueAsBytes(file);
  }

  /**
   * Parses the peers, also from older formats without a checksum or IDs.
   *
   * @throws IOException if the data is corrupt
   */
  static List<KnownPeer> read(byte[] bytes) throws IOException {
    JsonNode file = LocalStateFile.parse(bytes);
    JsonNode list = file.path(PEERS);
    if (!list.isArray()) {
      throw new IOException("the peer list is missing");
    }
    if (file.has(CHECKSUM) && file.path(CHECKSUM).asLong(-1) != LocalStateFile.checksum(list)) {
      throw new IOException("checksum mismatch");
    }
    List<KnownPeer> found = new ArrayList<>();
    try {
      for (JsonNode peer : list) {
        JsonNode address = peer.isObject() ? peer.path(ADDRESS) : peer;
        String id = peer.path(ID).asString("");
        found.add(
            new KnownPeer(
                PeerAddress.parse(address.asString("")), id.isEmpty() ? null : new NodeId(id)));
      }
    } catch (IllegalArgumentException e) {
      throw new IOException("invalid field value", e);
    }
    return found;
  }
}
