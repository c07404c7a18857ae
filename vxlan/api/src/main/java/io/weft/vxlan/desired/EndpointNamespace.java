package io.weft.vxlan.desired;

/**
 * The network namespace that holds a local endpoint's interface.
 *
 * @param path empty until the runtime has moved the interface there
 * @param behindRouter whether its default route may lead to the Docker router
 */
public record EndpointNamespace(String path, boolean behindRouter) {
  public static final EndpointNamespace NONE = new EndpointNamespace("", false);
}
