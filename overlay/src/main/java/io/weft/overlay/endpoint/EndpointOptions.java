package io.weft.overlay.endpoint;

/**
 * What the host provides to an endpoint's namespace besides the interface.
 *
 * @param dns a resolver for the names on its networks
 * @param defaultRoute masqueraded outbound traffic
 */
public record EndpointOptions(boolean dns, boolean defaultRoute) {
  /** The interface alone. */
  public static final EndpointOptions NONE = new EndpointOptions(false, false);
}
