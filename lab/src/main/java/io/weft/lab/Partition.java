package io.weft.lab;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.util.ArrayList;
import java.util.List;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * Groups of hosts that cannot reach each other. A host in two groups reaches both; a host in none
 * is isolated.
 *
 * @param oneWay drop only what the first group sends to the others
 * @param only the protocol to drop; null for all
 */
public record Partition(List<Set<Integer>> groups, boolean oneWay, @Nullable WireProtocol only) {
  /** A copy of this partition that affects only one protocol. */
  public Partition limitedTo(@Nullable WireProtocol protocol) {
    return new Partition(groups, oneWay, protocol);
  }

  /** Parses text such as "1,2/3,4" for a lab of {@code hosts} hosts. */
  public static Partition parse(String text, boolean oneWay, int hosts) {
    List<Set<Integer>> groups = new ArrayList<>();
    for (String group : text.split("/", -1)) {
      groups.add(group(group, hosts));
    }
    if (groups.size() < 2) {
      throw new ApiException(
          ErrorKind.USAGE,
          "'" + text + "' is only one group: separate groups with /, for example 1,2/3");
    }
    rejectSubsets(text, groups);
    return new Partition(groups, oneWay, null);
  }

  /** Parses host numbers separated by commas. */
  static Set<Integer> group(String text, int hosts) {
    Set<Integer> members = new TreeSet<>();
    for (String host : text.split(",", -1)) {
      if (!members.add(hostNumber(host, hosts))) {
        throw new ApiException(
            ErrorKind.USAGE, "host " + host.strip() + " appears twice in '" + text + "'");
      }
    }
    return members;
  }

  /** Groups may overlap, but one that is a subset of another is probably a typo. */
  private static void rejectSubsets(String text, List<Set<Integer>> groups) {
    for (int i = 0; i < groups.size(); i++) {
      for (int j = 0; j < groups.size(); j++) {
        if (i != j && groups.get(i).containsAll(groups.get(j))) {
          throw new ApiException(
              ErrorKind.USAGE,
              ("in '%s' group %d is a subset of group %d: use different hosts (groups may overlap, as"
                      + " in 1,2/2,3)")
                  .formatted(text, j + 1, i + 1));
        }
      }
    }
  }

  public static int hostNumber(String text, int hosts) {
    try {
      int host = Integer.parseInt(text.strip());
      if (host >= 1 && host <= hosts) {
        return host;
      }
    } catch (NumberFormatException e) {
      throw new ApiException(
          ErrorKind.USAGE, "'" + text + "' is not a host: hosts are 1.." + hosts, e);
    }
    throw new ApiException(ErrorKind.USAGE, "there is no host " + text + ": hosts are 1.." + hosts);
  }

  /** The directions that this partition blocks. */
  public SortedSet<Direction> cuts(int hosts) {
    SortedSet<Direction> cuts = new TreeSet<>();
    for (int from = 1; from <= hosts; from++) {
      for (int to = 1; to <= hosts; to++) {
        if (from != to && isCut(from, to)) {
          cuts.add(new Direction(from, to));
        }
      }
    }
    return cuts;
  }

  private boolean isCut(int from, int to) {
    if (oneWay) {
      Set<Integer> first = groups.getFirst();
      return first.contains(from)
          && !first.contains(to)
          && groups.subList(1, groups.size()).stream().anyMatch(group -> group.contains(to));
    }
    return groups.stream().noneMatch(group -> group.contains(from) && group.contains(to));
  }
}
