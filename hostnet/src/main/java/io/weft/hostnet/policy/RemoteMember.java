package io.weft.hostnet.policy;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetElement;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * An element of {@link SetNames#members}: a remote MAC, address or prefix, and a selector that its
 * endpoint matches. No rule reads those sets. They tell the next agent about hosts that are silent.
 */
record RemoteMember(int vni, SetElement element) {
  private static final Pattern SET = Pattern.compile("(?:cidr-)?all-remotes-([0-9]+)(?:[.].*)?");
  private static final int GROUP_BYTES = 16;
  private static final int MAC_BYTES = 6;

  static void declare(Ruleset rules, int vni) {
    Field group = Field.source(true);
    rules.declare(NamedSet.of(SetNames.members(vni), Field.SOURCE_MAC, group));
    for (boolean ipv6 : List.of(false, true)) {
      rules.declare(
          NamedSet.of(SetNames.family(SetNames.members(vni), ipv6), Field.source(ipv6), group));
    }
  }

  /** The second part of a member's key; empty for a group that is no selector. */
  static Optional<byte[]> key(String group) {
    return group.length() == 2 * GROUP_BYTES && group.chars().allMatch(HexFormat::isHexDigit)
        ? Optional.of(HexFormat.of().parseHex(group))
        : Optional.empty();
  }

  static Optional<RemoteMember> of(SetElement element) {
    if (element.key().length() <= GROUP_BYTES) {
      return Optional.empty();
    }
    Matcher set = SET.matcher(element.set());
    return set.matches()
        ? Optional.of(new RemoteMember(Integer.parseInt(set.group(1)), element))
        : Optional.empty();
  }

  String group() {
    byte[] key = element.bytes();
    return HexFormat.of().formatHex(key, key.length - GROUP_BYTES, key.length);
  }

  byte[] address() {
    byte[] key = element.bytes();
    return Arrays.copyOf(key, element.set().contains(".") ? key.length - GROUP_BYTES : MAC_BYTES);
  }

  /** Its element in the set of one of the {@link RemoteChecks}. */
  SetElement in(String check) {
    return SetElement.of(
        element.set().replace(SetNames.members(vni), SetNames.remotes(vni, check)), address());
  }
}
