package io.weft.overlay.service;

import java.net.InetAddress;
import java.util.List;

/**
 * The inbound TCP connections of a draining endpoint, at one moment.
 *
 * @param clients the most active first, and at most {@link #MAX_CLIENTS}
 * @param netAccepts the namespace's accepted connections less those that it opened, which cancels
 *     out local health checks. A rise reveals connections that came and went between two probes
 */
public record Connections(List<Client> clients, long netAccepts) {
  public static final Connections NONE = new Connections(List.of(), 0);
  public static final int MAX_CLIENTS = 16;

  /** A connection is idle once the server has responded, and this time has passed in silence. */
  public static final long IDLE_MILLIS = 3_000;

  /** One address's connections. Those that closed within {@link #IDLE_MILLIS} count as active. */
  public record Client(InetAddress address, int active, int idle) {}
}
