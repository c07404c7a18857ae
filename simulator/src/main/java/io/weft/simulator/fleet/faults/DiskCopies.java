package io.weft.simulator.fleet.faults;

import io.weft.gossip.PeerAddress;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.control.Placement;
import io.weft.overlay.agent.identity.InstanceController;
import io.weft.overlay.agent.identity.Sighting;
import io.weft.overlay.agent.identity.StartCheck;
import io.weft.simulator.fleet.model.Fleet;
import io.weft.simulator.fleet.model.FleetHost;
import io.weft.simulator.fleet.model.HostDisk;
import io.weft.simulator.scenario.FaultKind;
import java.util.List;
import java.util.Objects;
import java.util.TreeMap;
import java.util.function.Consumer;

/**
 * Injects the faults that copy a data directory. The agent's {@link StartCheck} decides each start.
 */
final class DiskCopies {
  private final Fleet fleet;
  private final TreeMap<Integer, HostDisk> images = new TreeMap<>();
  private int machines;

  DiskCopies(Fleet fleet) {
    this.fleet = fleet;
  }

  void inject(FaultKind kind, FleetHost host) {
    HostDisk image = images.get(host.number);
    if (image != null
        && !Objects.requireNonNull(image.identity).identity().id().equals(host.identity())) {
      image = null; // wiped since
    }
    if (kind == FaultKind.CLONE && host.disk().identity != null) {
      startClone(host, image != null ? image : image(host));
    } else if (kind == FaultKind.SNAPSHOT && host.running()) {
      images.put(host.number, image(host));
    } else if (kind == FaultKind.RESTORE && host.running() && image != null) {
      replace(host, image, host.address(), "disk-restored");
    } else if (kind == FaultKind.MIGRATE && host.running()) {
      image = image(host);
      image.instance = image.instance.stopped();
      images.put(host.number, image);
      replace(host, image, newAddress(host), "host-migrated");
    } else {
      fleet.note(
          "skipped: %s of host %d, which %s"
              .formatted(
                  kind.key(),
                  host.number,
                  host.running() ? "has no snapshot" : "is " + host.phase()));
    }
  }

  private static HostDisk image(FleetHost host) {
    HostDisk image = new HostDisk();
    image.copyFrom(host.disk());
    Instance last = image.instance;
    image.instance =
        new Instance(
            new Placement("original", "original", host.address()),
            Instance.State.RUNNING,
            last.epoch(),
            last.movedFrom(),
            last.restored());
    return image;
  }

  private PeerAddress newAddress(FleetHost host) {
    machines++;
    return PeerAddress.parse(
        "198.18.%d.%d:%d"
            .formatted(machines / 250 % 250, machines % 250 + 1, host.address().port()));
  }

  private void startClone(FleetHost host, HostDisk image) {
    check(
        host,
        image,
        newAddress(host),
        0,
        verdict -> {
          if (verdict instanceof StartCheck.Refuse) {
            fleet.findings().mark("copy-refused");
          } else if (host.running()) {
            fleet
                .findings()
                .violated("INV-IPAM-1", host, "a copy of its directory was allowed to start");
          }
        });
  }

  private void replace(FleetHost host, HostDisk image, PeerAddress address, String mark) {
    host.crash(true);
    long life = host.life();
    check(
        host,
        image,
        address,
        0,
        verdict -> {
          if (host.life() != life) {
            return; // another fault has started it
          }
          if (verdict instanceof StartCheck.Start start) {
            host.disk().copyFrom(image);
            host.disk().instance = start.instance();
            host.readdress(address);
            fleet.findings().mark(mark);
          } else if (verdict instanceof StartCheck.Refuse refuse) {
            fleet.note(
                "host %d starts from its own disk again: %s"
                    .formatted(host.number, refuse.cause()));
          }
          host.start();
        });
  }

  private void check(
      FleetHost host,
      HostDisk image,
      PeerAddress address,
      long waitedMillis,
      Consumer<StartCheck.Verdict> then) {
    StartCheck.Verdict verdict =
        new StartCheck(
                image.instance,
                new Placement("copy", "copy", address),
                image.lastGeneration(),
                fleet.hosts().size() > 1)
            .decide(sightings(host), waitedMillis, host.wallMillis());
    if (verdict instanceof StartCheck.Retry) {
      fleet
          .world()
          .after(
              FleetHost.millis(StartCheck.ROUND_MILLIS),
              () -> check(host, image, address, waitedMillis + StartCheck.ROUND_MILLIS, then));
    } else {
      then.accept(verdict);
    }
  }

  /**
   * What the hosts report about the original's identity. The new machine reaches every running host
   * except an isolated original.
   */
  private List<Sighting> sightings(FleetHost original) {
    List<FleetHost> running = fleet.running();
    boolean reachable =
        running.stream()
            .anyMatch(h -> h != original && fleet.fabric().tcpPasses(h.number, original.number));
    return running.stream()
        .filter(host -> !host.paused() && (host != original || reachable))
        .map(host ->
            Objects.requireNonNull(host.core())
                .controller(InstanceController.class)
                .sighting(original.identity()))
        .toList();
  }
}
