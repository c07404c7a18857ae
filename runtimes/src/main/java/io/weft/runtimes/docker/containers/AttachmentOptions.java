package io.weft.runtimes.docker.containers;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.overlay.endpoint.AllowedAddresses;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.DockerOptions;
import io.weft.runtimes.docker.engine.Pool;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinkState;
import io.weft.vxlan.kernel.LinuxKernel;
import java.nio.file.Path;
import java.util.List;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The {@code driver-opt} values of one container on one network.
 *
 * @param allowed extra addresses; an option and not a label, which an image could give itself
 * @param interfaceName empty for the default
 */
public record AttachmentOptions(List<IpPrefix> allowed, String interfaceName) {
  public static final AttachmentOptions NONE = new AttachmentOptions(List.of(), "");
  private static final String ALLOW = "allow-address";
  private static final String NAME = DockerOptions.PREFIX + "endpoint.ifname";

  /** Reads the options of CreateEndpoint, among which the engine puts its own. */
  public static AttachmentOptions parse(JsonNode options) {
    options.forEachEntry((key, _) -> {
      if (!key.equals(ALLOW) && !key.startsWith(DockerOptions.PREFIX)) {
        throw new ApiException(
            ErrorKind.USAGE,
            "unknown driver option '%s' for a container; Weft's only one is %s"
                .formatted(key, ALLOW));
      }
    });
    return new AttachmentOptions(
        AllowedAddresses.parse(
            Stream.of(options.path(ALLOW).asString("").split("[, ]", -1))
                .filter(text -> !text.isEmpty())
                .toList()),
        options.path(NAME).asString(""));
  }

  /**
   * The prefix that gives the interface its name. Docker takes only a prefix from a plugin, and
   * appends the lowest number that is free in the container.
   *
   * @param networkPrefix the network's {@code container_iface_prefix}, or empty
   */
  public String interfacePrefix(String networkPrefix, Path sandbox) {
    if (interfaceName.isEmpty()) {
      return networkPrefix.isEmpty() ? "eth" : networkPrefix;
    }
    String prefix = interfaceName.replaceFirst("[0-9]$", "");
    List<String> taken = interfacesIn(sandbox);
    int index = 0;
    while (taken.contains(prefix + index)) {
      index++;
    }
    if (prefix.isEmpty() || !interfaceName.equals(prefix + index)) {
      throw new ApiException(
          ErrorKind.USAGE,
          "cannot name the interface '%s', because Docker numbers a plugin's interfaces itself; choose an unused name that ends in 0, such as 'data0'"
              .formatted(interfaceName));
    }
    return prefix;
  }

  /**
   * Refuses a link-local address that other hosts could not reach. Docker adds it without telling
   * the driver.
   */
  static void requireAllowed(ControlPlane control, Owner owner, String ip) {
    if (control.endpoints(local -> local.of(owner)).stream()
        .flatMap(endpoint -> endpoint.record().allowedAddresses().stream())
        .noneMatch(prefix -> prefix.contains(Pool.address(ip)))) {
      throw new ApiException(
          ErrorKind.USAGE,
          "other hosts could not reach the link-local address %s; add the container's driver option %s=%s (in a Compose file, it needs Compose 2.27.1 or newer)"
              .formatted(ip, ALLOW, ip));
    }
  }

  private static List<String> interfacesIn(Path sandbox) {
    try (NetworkNamespace namespace = NetworkNamespace.open(sandbox);
        Kernel inside = LinuxKernel.open(namespace)) {
      return inside.links().stream().map(LinkState::name).toList();
    } catch (LibcException _) {
      return List.of(); // before Docker 28, the namespace appears after Join
    }
  }
}
