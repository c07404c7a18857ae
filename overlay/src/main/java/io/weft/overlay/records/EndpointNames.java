package io.weft.overlay.records;

import io.weft.linux.ip.IpAddress;
import java.util.List;

/** How commands and the API find the endpoint that a user names. */
public final class EndpointNames {
  private static final int MIN_ID_PREFIX = 4;
  private static final int DOCKER_SHORT_ID = 12;

  private EndpointNames() {}

  /** The endpoints with this name or address, or else with this ID. */
  public static List<EndpointRecord> find(List<EndpointRecord> all, String text) {
    List<EndpointRecord> named =
        all.stream()
            .filter(e ->
                e.name().equals(text)
                    || e.ips().stream().anyMatch(ip -> IpAddress.of(ip).toString().equals(text)))
            .toList();
    return named.isEmpty() ? all.stream().filter(e -> hasId(e, text)).toList() : named;
  }

  /**
   * Whether the text starts the ID of the endpoint or its container. Docker gives a container its
   * short ID as an alias.
   */
  public static boolean hasId(EndpointRecord endpoint, String text) {
    String shortId = text.substring(0, Math.min(text.length(), DOCKER_SHORT_ID));
    return text.length() >= MIN_ID_PREFIX
        && (endpoint.id().startsWith(text)
            || endpoint.aliases().stream()
                .anyMatch(alias -> alias.startsWith(shortId) && alias.matches("\\p{XDigit}{12}")));
  }

  /**
   * Whether one of this host's endpoints has the same name on the same network, so that the name
   * means that one. Compose gives the first replica the same name on every host.
   */
  public static boolean isShadowed(EndpointRecord endpoint, List<EndpointRecord> own) {
    return !own.contains(endpoint)
        && own.stream()
            .anyMatch(e ->
                e.name().equals(endpoint.name()) && e.networkId().equals(endpoint.networkId()));
  }
}
