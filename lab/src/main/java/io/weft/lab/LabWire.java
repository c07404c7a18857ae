package io.weft.lab;

import io.weft.gossip.IpText;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.vxlan.driver.DataPlaneConfig;
import io.weft.vxlan.driver.DriverChoice;
import io.weft.vxlan.driver.DriverKind;
import io.weft.vxlan.driver.DriverProbe;
import java.io.IOException;
import java.net.InetAddress;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.BiFunction;
import java.util.function.UnaryOperator;

/** Faults, renumbering and packet capture on a running lab's underlay. */
final class LabWire {
  private final LabDirectory folder;
  private final LabStore store;

  LabWire(LabDirectory folder, LabStore store) {
    this.folder = folder;
    this.store = store;
  }

  LabView partition(Partition partition) throws IOException {
    return faults(state ->
        state.withCuts(List.copyOf(partition.cuts(state.hosts().size())), partition.only()));
  }

  LabView heal() throws IOException {
    return faults(state -> state.withCuts(List.of(), null).withLoss(new TreeMap<>()));
  }

  LabView loss(int host, double percent) throws IOException {
    if (!(percent >= 0 && percent <= 100)) {
      throw new ApiException(ErrorKind.USAGE, "loss must be 0% to 100%, not " + percent + "%");
    }
    return faults(state -> {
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
    return store.update(state -> applyFaults(change.apply(state)));
  }

  private static LabState applyFaults(LabState state) {
    RouterFaults.of(state)
        .forEach((router, faults) -> {
          try (NetworkNamespace namespace = router.open()) {
            LabNetwork.setFaults(namespace, faults, state.cutOnly());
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
        });
    return state;
  }

  LabView renumber(int... hosts) throws IOException {
    return readdress(
        hosts,
        (state, number) -> {
          LabState.Host host = state.host(number);
          return state.with(
              host.withAddress(
                  nextAddress(
                      state.router(number),
                      LabNetwork.wireDevice(number),
                      host.namespace(),
                      host.address())));
        });
  }

  /**
   * Gives these hosts' NATs new public addresses. The kernel drops masqueraded connections together
   * with their address.
   */
  LabView rebind(int... hosts) throws IOException {
    return readdress(
        hosts,
        (state, number) -> {
          LabState.Nat nat =
              state
                  .nat(number)
                  .orElseThrow(() ->
                      new ApiException(
                          ErrorKind.USAGE,
                          "host "
                              + number
                              + " is not behind a NAT: create the lab with --nat "
                              + number));
          String address =
              nextAddress(
                  store.wire(state),
                  NatRouter.wireDevice(nat.options()),
                  nat.outer(),
                  nat.address());
          return state.withNat(new LabState.Nat(nat.options(), address, nat.outer(), nat.inner()));
        });
  }

  private LabView readdress(int[] hosts, BiFunction<LabState, Integer, LabState> change)
      throws IOException {
    return store.update(state -> {
      LabState next = state;
      for (int host : hosts) {
        next = change.apply(next, host);
        folder.write(next);
      }
      // A NAT's cuts match public addresses.
      return next.nats().isEmpty() ? next : applyFaults(next);
    });
  }

  private static String nextAddress(
      LabState.Namespace router, String device, LabState.Namespace owner, String address) {
    InetAddress from = InetAddress.ofLiteral(address);
    InetAddress to = LabNetwork.nextAddress(from);
    try (NetworkNamespace upstream = router.open();
        NetworkNamespace namespace = owner.open()) {
      LabNetwork.renumber(upstream, namespace, device, from, to);
    }
    return IpText.of(to);
  }

  /**
   * Captures underlay traffic. Kernel ESP decrypts in place, in pages shared with the capture and
   * with netem's duplicates. So such hosts get copies during a plaintext search (design/chaos.md).
   */
  WireView listen(byte[] sought, long millis) {
    LabState state = store.state();
    try (NetworkNamespace wire = store.wire(state).open()) {
      if (sought.length == 0 || !decryptsInKernel(state, wire)) {
        return listen(wire, sought, millis);
      }
      List<String> devices =
          state.hosts().stream()
              .map(host ->
                  state
                      .nat(host.host())
                      .map(nat -> NatRouter.wireDevice(nat.options()))
                      .orElse(LabNetwork.wireDevice(host.host())))
              .toList();
      LabNetwork.setCopying(wire, devices, true);
      try {
        return listen(wire, sought, millis);
      } finally {
        LabNetwork.setCopying(wire, devices, false);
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
      // An interrupt ends the capture early.
    }
    return count.view((System.nanoTime() - beganNanos) / 1e9, tap.missed());
  }
}
