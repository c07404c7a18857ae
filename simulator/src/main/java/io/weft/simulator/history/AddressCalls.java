package io.weft.simulator.history;

/**
 * The names of what histories say of addresses, and what their values hold. An endpoint is {@code
 * {"id","network","ip","host"}}, a lease {@code {"network","block","holder","state"}}; hosts are
 * named alike in both.
 */
public final class AddressCalls {
  /** Attaches an endpoint; answers it. */
  public static final String ATTACH = "attach";

  /** Detaches the endpoint {@code {"id"}}. */
  public static final String DETACH = "detach";

  /**
   * What a host believes of a network once all is healed: answers {@code
   * {"network","observer","endpoints":[],"leases":[]}}.
   */
  public static final String READ = "addresses";

  /** Which endpoints a host shows, at any time: answers {@code {"observer","ids":[]}}. */
  public static final String SHOWN = "endpoints";

  /**
   * The registry's leases, at any time and not stale: answers {@code {"observer","leases":[]}},
   * each with its {@code "fence"}.
   */
  public static final String LEASES = "leases";

  /**
   * The key, in the value of a nemesis' act, of the hosts that leave or are removed by it: their
   * endpoints may end from then on.
   */
  public static final String PARTING = "parting";

  private AddressCalls() {}
}
