package io.weft.chaos.nemesis;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.node.api.ApiException;
import io.weft.node.api.view.GossipKeysView;
import io.weft.node.api.view.TunnelKeyView;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/** Rotates keys, which must not disrupt anything. */
final class RotationNemesis implements Nemesis {
  private static final String GOSSIP = "gossip";
  private static final String TUNNELS = "tunnels";

  @Override
  public String name() {
    return "rotate";
  }

  @Override
  public String description() {
    return "rotate the gossip key, or the keys of one host's tunnels";
  }

  @Override
  public List<String> targets() {
    return List.of(GOSSIP, TUNNELS);
  }

  @Override
  public Disturbance draw(LiveCluster cluster, String target, RandomGenerator random) {
    String host = Victims.some(cluster.hosts(), 1, random).getFirst();
    return target.equals(GOSSIP) ? new OfGossip(cluster, host) : new OfTunnels(cluster, host);
  }

  /**
   * A rotation needs no healing, only waiting. If another fault blocks it, it is requested again
   * afterwards.
   */
  private abstract static class Rotation implements Disturbance {
    final LiveCluster cluster;
    final String host;
    private final String kind;
    @Nullable String setback;

    Rotation(LiveCluster cluster, String host, String kind) {
      this.cluster = cluster;
      this.host = host;
      this.kind = kind;
    }

    /** Starts the rotation on the host. */
    abstract void begin();

    /** Whether the new keys are used, and nobody uses the old ones any more. */
    abstract boolean isDone();

    @Override
    public String kind() {
      return kind;
    }

    @Override
    public FaultAction act() {
      return FaultAction.on(kind, List.of(host));
    }

    @Override
    public FaultAction end() {
      return FaultAction.on("rotated", List.of(host));
    }

    @Override
    public void strike() {
      if (cluster.in(List.of(host), Set.of(LiveCluster.State.RUNNING)).isEmpty()) {
        return;
      }
      try {
        begin();
      } catch (ApiException e) {
        setback = kind + " was refused: " + e.line(); // as it is without a majority
      }
    }

    /** Does nothing: the new keys are verified at the end. */
    @Override
    public void prove() {}

    @Override
    public void lift() {}

    @Override
    public void awaitRecovery() {
      Retry.until("only new keys are used after " + kind, this::isDone);
    }

    @Override
    public Optional<String> setback() {
      return Optional.ofNullable(setback);
    }
  }

  private static final class OfGossip extends Rotation {
    private final int formerEpoch;

    OfGossip(LiveCluster cluster, String host) {
      super(cluster, host, "rotate-gossip");
      this.formerEpoch = cluster.client(host).keys().gossip().epoch();
    }

    @Override
    void begin() {
      cluster.client(host).rotateGossipKey();
    }

    /** Restarts a rotation that was abandoned during a partition. */
    @Override
    boolean isDone() {
      List<GossipKeysView> all =
          cluster.hosts().stream().map(one -> cluster.client(one).keys().gossip()).toList();
      int epoch = all.getFirst().epoch();
      boolean steady =
          all.stream().allMatch(k -> k.phase().equals(GossipKeysView.STEADY) && k.epoch() == epoch);
      if (steady && epoch <= formerEpoch) {
        if (setback == null) {
          setback = "the gossip key rotation was abandoned";
        }
        begin();
      }
      return steady && epoch > formerEpoch;
    }
  }

  private static final class OfTunnels extends Rotation {
    private final List<Long> former;
    private boolean begun;

    OfTunnels(LiveCluster cluster, String host) {
      super(cluster, host, "rotate-tunnels");
      // A host that has just come up may still agree on its first ones.
      Retry.until(host + " has a tunnel whose keys can change", () -> !spis().isEmpty());
      this.former = spis();
    }

    private List<Long> spis() {
      return cluster.client(host).keys().tunnels().stream().map(TunnelKeyView::spi).toList();
    }

    @Override
    void begin() {
      cluster.client(host).rotateTunnelKeys();
      begun = true;
    }

    @Override
    boolean isDone() {
      if (!begun) {
        begin();
      }
      List<Long> now = spis();
      return now.size() >= former.size() && now.stream().noneMatch(former::contains);
    }
  }
}
