package io.weft.linux.tc;

import java.util.List;

/**
 * A filter of tc-u32(8) that sends IP packets to a class if they pass all of its matches.
 *
 * @param minor the class's number within its qdisc
 */
public record Classifier(boolean ipv6, List<Match> matches, int minor) {
  /** Compares the 32 bits at an offset from the IP header's start. */
  public record Match(int offset, int mask, int value) {}
}
