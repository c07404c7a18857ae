package io.weft.vxlan.desired;

/**
 * The network namespace that holds a local endpoint's interface.
 *
 * @param path empty until the runtime has moved the interface there
 * @param sharesAddress whether the endpoint's address is also the source of traffic on another
 *     interface, whose own address is hidden
 */
public record EndpointNamespace(String path, boolean sharesAddress) {
  public static final EndpointNamespace NONE = new EndpointNamespace("", false);
}
