package io.weft.simulator.application;

/**
 * A message or a disk write of an application, which can trigger a fault.
 *
 * @param peer the message's other end; 0 for a broadcast or a write
 * @param step such as "request sent"
 * @param topic the message's name, or the write's order of magnitude
 */
public record Activity(int host, int peer, String step, String topic) {
  public String describe() {
    return "h%d's %s (%s)".formatted(host, step, topic);
  }
}
