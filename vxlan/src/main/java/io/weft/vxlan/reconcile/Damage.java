package io.weft.vxlan.reconcile;

import io.weft.vxlan.kernel.KernelChange;
import java.util.ArrayList;
import java.util.HashSet;
import java.util.List;
import java.util.Set;

/** Describes, for operators, the drift that made each kernel change necessary. */
final class Damage {
  private Damage() {}

  /** One line for each change, but only the first for a device that was not there at all. */
  static List<String> of(List<KernelChange> changes) {
    List<String> found = new ArrayList<>();
    Set<String> gone = new HashSet<>();
    for (KernelChange change : changes) {
      if (change instanceof KernelChange.CreateBridge
          || change instanceof KernelChange.CreateVxlan
          || change instanceof KernelChange.CreateTap) {
        gone.add(change.device());
        found.add(change.device() + " was missing");
      } else if (!gone.contains(change.device())) {
        found.add(words(change));
      }
    }
    return found;
  }

  /** Describes the drift that two plans for the same dump both find. */
  static List<String> inBoth(List<KernelChange> former, List<KernelChange> present) {

    Set<String> wrongBefore = new HashSet<>(of(former));
    return of(present).stream().filter(wrongBefore::contains).toList();
  }

  private static String words(KernelChange change) {
    String device = change.device();
    return switch (change) {
      case KernelChange.DeleteLink c -> device + " did not match the desired state";
      case KernelChange.SetUp c -> device + (c.up() ? " was down" : " was up");
      case KernelChange.SetMtu c -> "the MTU of " + device + " was not " + c.mtu();
      case KernelChange.SetMaster c ->
          device + (c.bridge() == null ? " was in a network" : " was not a port of " + c.bridge());
      case KernelChange.PutNeighbour c ->
          device
              + " had a missing or incorrect neighbour entry for "
              + c.neighbour().ip().getHostAddress();
      case KernelChange.RemoveNeighbour c ->
          device + " had an unexpected neighbour entry for " + c.ip().getHostAddress();
      case KernelChange.PutFdb c ->
          device
              + " had no FDB entry for "
              + c.entry().mac()
              + " via "
              + c.entry().vtep().getHostAddress();
      case KernelChange.RemoveFdb c ->
          "%s had an unexpected FDB entry for %s via %s"
              .formatted(device, c.entry().mac(), c.entry().vtep().getHostAddress());
      case KernelChange.PutBridgeFdb c ->
          "the bridge had no FDB entry for " + c.mac() + " on " + device;
      case KernelChange.RemoveBridgeFdb c ->
          "the bridge had an unexpected FDB entry for " + c.mac() + " on " + device;
      default -> "the settings of " + device + " were modified";
    };
  }
}
