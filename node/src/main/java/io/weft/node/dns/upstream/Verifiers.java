package io.weft.node.dns.upstream;

import java.util.List;

/**
 * The servers at which the host repeats a lookup that Docker's resolver answered.
 *
 * @param sameAsEngine whether Docker uses exactly these, so that their answer can replace Docker's
 */
public record Verifiers(List<Upstream> servers, boolean sameAsEngine) {
  public static final Verifiers NONE = new Verifiers(List.of(), false);
}
