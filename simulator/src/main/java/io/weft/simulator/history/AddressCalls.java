package io.weft.simulator.history;

/**
 * Names and values of the address operations in a history. An endpoint is {@code
 * {"id","network","ip","host"}} and a lease is {@code {"network","block","holder","state"}}; both
 * use the same host names.
 */
public final class AddressCalls {
  /** Attaches an endpoint and returns it. */
  public static final String ATTACH = "attach";

  /** Detaches the endpoint {@code {"id"}}. */
  public static final String DETACH = "detach";

  /**
   * Reads a host's final view of a network: {@code
   * {"network","observer","endpoints":[],"leases":[]}}.
   */
  public static final String READ = "addresses";

  /** Lists a host's visible endpoints at any time: {@code {"observer","ids":[]}}. */
  public static final String SHOWN = "endpoints";

  /**
   * Reads the leases linearizably: {@code {"observer","leases":[]}}, each with its {@code "fence"}.
   */
  public static final String LEASES = "leases";

  /**
   * In a nemesis operation, lists the hosts that leave or are removed. Their endpoints may then
   * vanish.
   */
  public static final String PARTING = "parting";

  private AddressCalls() {}
}
