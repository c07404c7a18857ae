package io.weft.runtimes.docker.firewall;

/**
 * How a container's outside traffic looks to the host's rules.
 *
 * @param exact false if {@code subnet} is only a range in which the subnet will lie
 */
record WayOut(Value device, Value subnet, boolean exact) {
  static final String BRIDGE = "docker_gwbridge";

  boolean isBridge() {
    return device.equals(new Value.Name(BRIDGE));
  }
}
