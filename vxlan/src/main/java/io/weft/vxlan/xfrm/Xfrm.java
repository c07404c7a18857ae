package io.weft.vxlan.xfrm;

import io.weft.vxlan.kernel.KernelException;
import java.net.InetAddress;
import java.util.List;

/**
 * Weft's SAs and policies in one network namespace: those with {@link #REQUEST_ID}. Not
 * thread-safe.
 */
public interface Xfrm extends AutoCloseable {

  /** The reqid that marks Weft's SAs and policies ("Weft" in ASCII). */
  int REQUEST_ID = 0x57656674;

  /** The priority of the tunnels' policies. It is the highest, since lower numbers win. */
  int PROTECT_PRIORITY = 0;

  /** Priority of the catch-all policies that block plaintext. */
  int BLOCK_PRIORITY = 1;

  /** The replay window's size (RFC 4303, section 3.4.3): the most that Linux allows. */
  int REPLAY_WINDOW_PACKETS = 4096;

  List<SaState> associations();

  List<Policy> policies();

  /**
   * Adds an association.
   *
   * @throws KernelException UNSUPPORTED when the kernel has no ESP or no AES-GCM
   */
  void add(SaSpec association);

  /** Removes an SA if it exists. */
  void removeAssociation(InetAddress destination, int spi);

  /** Adds or replaces a policy. */
  void put(Policy policy);

  /** Removes a policy if it exists. */
  void remove(Policy policy);

  /** Frees resources; associations and policies stay in force. */
  @Override
  void close();
}
