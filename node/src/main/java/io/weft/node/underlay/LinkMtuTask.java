package io.weft.node.underlay;

import io.weft.gossip.IpText;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.agent.underlay.UnderlayInput;
import io.weft.overlay.config.WeftConfig;
import io.weft.vxlan.desired.DesiredNetwork;
import io.weft.vxlan.driver.DataPlane;
import io.weft.vxlan.kernel.AddressOwner;
import io.weft.vxlan.kernel.LinkState;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.function.Consumer;

/** Reports the underlay interface's MTU, and saves a measured path MTU for the next agent. */
final class LinkMtuTask implements HostTask {

  private final int configuredMtu;
  private final InetAddress local;
  private final DataPlane plane;
  private final Consumer<HostInput> inputs;
  private final Path file;
  private int saved;

  LinkMtuTask(WeftConfig settings, InetAddress local, DataPlane plane, Consumer<HostInput> inputs) {
    configuredMtu = settings.underlayMtu() > 0 ? settings.underlayMtu() : Integer.MAX_VALUE;
    this.local = local;
    this.plane = plane;
    this.inputs = inputs;
    file = Path.of(settings.socket() + ".mtu");
    saved = read(file);
    if (saved >= DesiredNetwork.MIN_MTU) {
      inputs.accept(new UnderlayInput.FormerMtu(saved));
    }
  }

  private static int read(Path file) {
    try {
      return Integer.parseInt(Files.readString(file));
    } catch (IOException | NumberFormatException _) {
      return 0;
    }
  }

  @Override
  public List<Problem> run(Snapshot state) {
    LinkState link = AddressOwner.of(local).orElse(null);
    if (link == null) {
      return List.of(
          Problem.fail(
              "address-lost",
              "no interface has this host's address " + IpText.of(local),
              "restore the address, or correct 'advertise' and restart the agent"));
    }
    int mtu = plane.innerMtu(Math.min(configuredMtu, link.mtu()));
    if (mtu != state.linkMtu()) {
      inputs.accept(new UnderlayInput.LinkMtu(mtu));
    }
    int measured = state.tunnelMtu() < state.linkMtu() ? state.tunnelMtu() : 0;
    if (measured != saved) {
      save(measured);
    }
    return List.of();
  }

  private void save(int mtu) {
    try {
      if (mtu == 0) {
        Files.deleteIfExists(file);
      } else {
        Files.writeString(file, Integer.toString(mtu));
      }
      saved = mtu;
    } catch (IOException e) {
      throw new UncheckedIOException("cannot write " + file, e);
    }
  }
}
