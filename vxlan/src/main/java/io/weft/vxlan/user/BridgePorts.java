package io.weft.vxlan.user;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.vxlan.desired.DeviceNames;
import io.weft.vxlan.kernel.DeviceEntries;
import io.weft.vxlan.kernel.KernelChange;
import io.weft.vxlan.kernel.KernelException;
import io.weft.vxlan.kernel.LinuxKernel;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;

/**
 * Owns an encryptor's TAP ports. The agent configures and deletes the devices, and they vanish with
 * this process. Not thread-safe.
 */
final class BridgePorts implements AutoCloseable {
  private record Open(EncryptorLoop loop, TapPort port) {}

  private static final int CLOSING_THREADS = 64;

  private final NetworkNamespace host = NetworkNamespace.current();
  private final List<EncryptorQueue> queues;
  private final Offloads offloads;
  private final Map<String, Open> byName = new HashMap<>();
  private final Map<Integer, MacTable> macs = new HashMap<>();

  BridgePorts(List<EncryptorQueue> queues, Offloads offloads) {
    this.queues = queues;
    this.offloads = offloads;
  }

  void open(int vni, int queue, int vxlanIndex) {
    String name = DeviceNames.tap(vni, queue);
    remove(name); // deleted, renamed or moved away
    try {
      TapPort port = host.visit(() -> TapPort.open(vni, queue, offloads, macsOf(vni)));
      EncryptorLoop loop = queues.get(queue).loop();
      byName.put(name, new Open(loop, port));
      port.bind(vxlanIndex);
      loop.add(port);
    } catch (LibcException | MissingCapabilityException e) {
      remove(name);
      throw failure("create " + name, e);
    }
  }

  void update(List<FdbUpdate> updates, boolean complete) {
    if (complete) {
      Set<Integer> gone = new HashSet<>(macs.keySet());
      updates.forEach(update -> gone.remove(update.vni()));
      gone.forEach(vni -> update(new FdbUpdate(vni, 0, true, Map.of())));
    }
    updates.forEach(this::update);
  }

  private void update(FdbUpdate update) {
    int vni = update.vni();
    macsOf(vni).apply(update);
    for (int queue = 0; update.replace() && queue < queues.size(); queue++) {
      String name = DeviceNames.tap(vni, queue);
      Open open = byName.get(name);
      if (update.vxlanIndex() == 0) {
        remove(name);
        macs.remove(vni);
      } else if (open != null) {
        try {
          open.port().bind(update.vxlanIndex());
        } catch (LibcException e) {
          throw failure("connect " + name + " to its VXLAN device", e);
        }
      }
    }
  }

  private static KernelException failure(String action, RuntimeException cause) {
    return new KernelException(
        KernelException.Kind.OTHER, "cannot " + action + ": " + cause.getMessage(), cause);
  }

  private MacTable macsOf(int vni) {
    return macs.computeIfAbsent(vni, _ -> new MacTable());
  }

  /**
   * Moves the bridges' entries to the VXLAN devices, which outlive this process. A successor thus
   * needs to know nothing about ports, and may have other queues.
   */
  void divert() {
    for (String name : byName.keySet()) {
      try (LinuxKernel kernel = LinuxKernel.open(host)) {
        String vxlan = DeviceNames.tunnelOf(name);
        DeviceEntries entries = kernel.link(name).map(kernel::entriesOf).orElse(DeviceEntries.NONE);
        kernel.changeAll(
            entries.bridgeFdb().keySet().stream()
                .map(mac -> new KernelChange.PutBridgeFdb(vxlan, mac))
                .toList());
      } catch (KernelException | LibcException _) {
        // The keys must be handed over regardless, and the next plan restores the entries.
      }
    }
  }

  private void remove(String name) {
    Open open = byName.remove(name);
    if (open != null) {
      open.loop().remove(open.port());
      open.port().close();
    }
  }

  /** Call before closing the queues. */
  @Override
  public void close() {
    // Each close waits for RCU grace periods, which concurrent ones share.
    try (ExecutorService closers = Executors.newFixedThreadPool(CLOSING_THREADS)) {
      for (Open open : byName.values()) {
        open.loop().remove(open.port());
        closers.execute(open.port()::close);
      }
    }
    host.close();
  }
}
