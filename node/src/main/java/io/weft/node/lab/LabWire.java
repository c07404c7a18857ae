package io.weft.node.lab;

import io.weft.gossip.IpText;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import io.weft.vxlan.ffi.LibcException;
import io.weft.vxlan.netns.NetworkNamespace;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.function.UnaryOperator;

/** The wire between the hosts of a lab that is up: what it loses, its addresses, what passes. */
final class LabWire {
  private final LabFolder folder;
  private final LabStore store;

  LabWire(LabFolder folder, LabStore store) {
    this.folder = folder;
    this.store = store;
  }

  LabView partition(Partition partition) throws IOException {
    return faults(
        state ->
            state.withCuts(List.copyOf(partition.cuts(state.hosts().size())), partition.only()));
  }

  LabView heal() throws IOException {
    return faults(state -> state.withCuts(List.of(), null).withLoss(new TreeMap<>()));
  }

  LabView loss(int host, double percent) throws IOException {
    if (!(percent >= 0 && percent <= 100)) {
      throw new ApiException(ErrorKind.USAGE, "loss must be 0% to 100%, not " + percent + "%");
    }
    return faults(
        state -> {
          SortedMap<Integer, Double> loss = new TreeMap<>(state.lossPercent());
          if (percent == 0) {
            loss.remove(state.host(host).host());
          } else {
            loss.put(state.host(host).host(), percent);
          }
          return state.withLoss(loss);
        });
  }

  private LabView faults(UnaryOperator<LabState> change) throws IOException {
    return store.update(
        state -> {
          LabState next = change.apply(state);
          LabState.Namespace wire = store.wire(state);
          try (NetworkNamespace namespace = wire.open()) {
            LabNetwork.setFaults(
                namespace, new TreeSet<>(next.cuts()), next.cutOnly(), next.lossPercent());
          } catch (LibcException e) {
            if (LabNetwork.isUnsupported(e)) {
              throw new ApiException(
                  ErrorKind.REFUSED,
                  "this kernel has no nf_tables (inet, numgen), which partitions and loss need: "
                      + e.getMessage(),
                  e);
            }
            throw e;
          }
          return next;
        });
  }

  LabView renumber(int... hosts) throws IOException {
    return store.update(
        state -> {
          LabState.Namespace wire = store.wire(state);
          LabState next = state;
          try (NetworkNamespace router = wire.open()) {
            for (int number : hosts) {
              LabState.Host host = next.host(number);
              InetAddress from = InetAddress.ofLiteral(host.address());
              InetAddress to = LabNetwork.nextAddress(from);
              try (NetworkNamespace namespace = host.namespace().open()) {
                LabNetwork.renumber(router, namespace, number, from, to);
              }
              next = next.with(host.withAddress(IpText.of(to)));
              folder.write(next);
            }
          }
          return next;
        });
  }

  /**
   * The kernel's ESP decrypts where a packet lies, and hosts of a lab share that memory with the
   * tap and with netem's duplicates: so while bytes are sought such hosts get copies
   * (docs/internals/chaos.md).
   */
  WireView listen(byte[] sought, long millis) {
    LabState state = store.state();
    try (NetworkNamespace wire = store.wire(state).open()) {
      if (sought.length == 0 || !decryptsInKernel(state, wire)) {
        return listen(wire, sought, millis);
      }
      LabNetwork.setCopying(wire, state.hosts().size(), true);
      try {
        return listen(wire, sought, millis);
      } finally {
        LabNetwork.setCopying(wire, state.hosts().size(), false);
      }
    }
  }

  private static boolean decryptsInKernel(LabState state, NetworkNamespace wire) {
    DataPlaneConfig any = DataPlaneConfig.of(DriverChoice.AUTO, InetAddress.getLoopbackAddress());
    return List.of("auto", "kernel").contains(state.driver())
        && wire.call(() -> DriverProbe.choose(any)).kind() == DriverKind.KERNEL;
  }

  private static WireView listen(NetworkNamespace wire, byte[] sought, long millis) {
    WireCount count = new WireCount(sought);
    long beganNanos = System.nanoTime();
    FrameTap tap = new FrameTap(wire, count::add);
    try (tap) {
      Thread.sleep(millis);
    } catch (InterruptedException e) {
      // Whoever wanted to know has heard enough.
    }
    return count.view((System.nanoTime() - beganNanos) / 1e9, tap.missed());
  }
}
