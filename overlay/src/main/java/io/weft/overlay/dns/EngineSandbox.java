package io.weft.overlay.dns;

import java.net.InetAddress;
import java.util.List;

/**
 * A container's network namespace as its engine describes it.
 *
 * @param attachments in search order
 * @param servers the {@code --dns} of the container, or else of the engine; empty for the host's
 * @param netAdmin whether it can change its namespace's firewall
 * @param resolvers the addresses of podman's resolver on the container's bridges
 */
public record EngineSandbox(
    List<Attachment> attachments,
    List<InetAddress> servers,
    boolean netAdmin,
    List<InetAddress> resolvers) {
  public EngineSandbox(List<Attachment> attachments, List<InetAddress> servers, boolean netAdmin) {
    this(attachments, servers, netAdmin, List.of());
  }

  public static final EngineSandbox UNKNOWN = new EngineSandbox(List.of(), List.of(), false);
}
