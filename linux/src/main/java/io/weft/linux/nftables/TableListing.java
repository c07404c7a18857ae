package io.weft.linux.nftables;

import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The structure of an installed table. The kernel does not return a rule as it was sent, so {@link
 * RuleWriter} labels each one, and a rule that someone else adds or replaces lacks the label.
 *
 * @param active false if it is dormant, or has a chain whose policy is to drop
 */
public record TableListing(
    boolean active, Map<String, Chain> chains, Set<String> sets, Set<String> counters) {
  /** The label of a rule that someone else wrote. */
  public static final String FOREIGN = "?";

  private static final int GETTABLE = 1;
  private static final int GETCHAIN = 4;
  private static final int GETRULE = 7;
  private static final int GETSET = 10;
  private static final int GETOBJ = 19;
  private static final int TABLE_DORMANT = 1;
  private static final int SET_ANONYMOUS = 1;
  private static final int CHAIN_HOOK = 4;
  private static final int CHAIN_POLICY = 5;
  private static final int CHAIN_TYPE = 7;

  /** A rule's label is its comment, which may be empty. */
  public record Chain(Ruleset.@Nullable Hook hook, List<String> labels) {}

  public List<String> comments() {
    return chains.values().stream()
        .flatMap(chain -> chain.labels().stream())
        .filter(label -> !label.isEmpty() && !label.equals(FOREIGN))
        .toList();
  }

  static TableListing read(NetlinkSocket socket, Table table, long maxBytes) {
    Attributes head =
        socket.get(table.message(GETTABLE, Netlink.ACK)).attributes(TableState.FIXED_BYTES);
    boolean active = (be32(head, 2) & TABLE_DORMANT) == 0;
    Map<String, List<String>> labels = new HashMap<>();
    for (Attributes rule : dump(socket, table, GETRULE, maxBytes)) {
      labels.computeIfAbsent(rule.string(2, ""), _ -> new ArrayList<>()).add(label(rule));
    }
    Map<String, Chain> chains = new LinkedHashMap<>();
    for (Attributes chain : dump(socket, table, GETCHAIN, maxBytes)) {
      Ruleset.Hook hook = null;
      if (chain.find(CHAIN_HOOK) != null) {
        Attributes at = chain.nested(CHAIN_HOOK);
        hook = new Ruleset.Hook(be32(at, 1), be32(at, 2), chain.string(CHAIN_TYPE, ""));
        active &= be32(chain, CHAIN_POLICY) != 0;
      }
      String name = chain.string(3, "");
      chains.put(name, new Chain(hook, labels.getOrDefault(name, List.of())));
    }
    return new TableListing(
        active,
        chains,
        sets(socket, table, maxBytes),
        names(dump(socket, table, GETOBJ, maxBytes).stream()));
  }

  static Set<String> sets(NetlinkSocket socket, Table table, long maxBytes) {
    return names(
        dump(socket, table, GETSET, maxBytes).stream()
            .filter(set -> (be32(set, 3) & SET_ANONYMOUS) == 0));
  }

  private static Set<String> names(Stream<Attributes> objects) {
    return objects.map(object -> object.string(2, "")).collect(Collectors.toSet());
  }

  /**
   * Dumps a table's objects of one type. They are filtered here, because a dump of chains covers
   * the whole family.
   */
  private static List<Attributes> dump(NetlinkSocket socket, Table table, int type, long maxBytes) {
    return socket.dump(table.message(type, Netlink.DUMP), maxBytes).stream()
        .map(message -> message.attributes(TableState.FIXED_BYTES))
        .filter(object -> object.string(1, "").equals(table.name()))
        .toList();
  }

  private static String label(Attributes rule) {
    byte[] data = rule.octets(RuleWriter.USERDATA);
    if (data != null && data.length > 3) { // type, length, text, NUL
      return new String(data, 2, data.length - 3, StandardCharsets.US_ASCII);
    }
    return data != null && data.length == 2 && data[0] == RuleWriter.LABEL ? "" : FOREIGN;
  }

  static int be32(Attributes attributes, int type) {
    return Integer.reverseBytes(attributes.u32(type, 0));
  }
}
