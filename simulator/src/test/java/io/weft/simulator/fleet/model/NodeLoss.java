package io.weft.simulator.fleet.model;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Random;
import java.util.SortedMap;
import java.util.SplittableRandom;

/** Ways to lose Kubernetes nodes. Each method is a story that ends with one healthy cluster. */
public final class NodeLoss {
  /** Short, so that a wrongly freed block is reused within a story. */
  private static final String SHORT_QUARANTINE = "registry.quarantine: 30s";

  private final long seed;
  private final Random random;
  private KubernetesFleet cluster;

  public NodeLoss(long seed) {
    this.seed = seed;
    random = new Random(new SplittableRandom(seed).nextLong());
  }

  public void soleVoter() {
    start(2, "");
    loseAndHeal(cluster.voters(), true);
  }

  public void majority() {
    start(5, "");
    loseAndHeal(pick(cluster.voters(), 2), true);
  }

  public void everyVoter() {
    start(6, "");
    loseAndHeal(cluster.voters(), false);
  }

  public void workersFollowARecovery() {
    startWithWorkers(2);
    loseAndHeal(cluster.voters(), true);
    loseAndHeal(List.of(cluster.nodes.getLast()), true);
    assertThat(cluster.recoverers).isNotEmpty().noneMatch(node -> node.worker);
  }

  public void workersWaitForANewAdminLabel() {
    startWithWorkers(1);
    cluster.powerOff(cluster.nodes.getFirst());
    cluster.delete(cluster.nodes.getFirst());
    cluster.run(60);
    assertThat(cluster.recoverers).isEmpty();
    cluster.nodes.getLast().worker = false;
    cluster.awaitHealed();
    assertThat(cluster.clusters).isEqualTo(1);
  }

  public void workersCannotClaimAnotherNode() {
    startWithWorkers(1);
    KubernetesNode liar = cluster.nodes.getLast();
    liar.claimedNode = cluster.nodes.getFirst().name;
    liar.wipe();
    cluster.run(60);
    assertThat(cluster.api.roster.outside()).containsExactly(liar.host.identity());
    assertThat(cluster.api.roster.lost()).isEmpty();
    liar.claimedNode = liar.name;
    cluster.awaitHealed();
  }

  public void everyNode() {
    start(3, "");
    cluster.nodes.forEach(this::lose);
    cluster.boot(cluster.nodes.getLast());
    cluster.awaitHealed();
    assertThat(cluster.clusters).isEqualTo(2);
  }

  public void partitions() {
    start(2 + random.nextInt(4), SHORT_QUARANTINE);
    for (int i = 0; i < 2; i++) {
      List<KubernetesNode> side =
          i == 0 ? cluster.voters() : pick(cluster.nodes, cluster.nodes.size() / 2);
      cluster.partition(side);
      boolean reachesApi = random.nextBoolean();
      side.forEach(node -> node.reachesApi = reachesApi);
      cluster.run(170);
      cluster.reconnect();
      cluster.awaitHealed();
    }
    assertThat(cluster.recoverers).as("two clusters").isEmpty();
    assertThat(cluster.api.roster.lost()).as("lost to a partition").isEmpty();
  }

  /** Every voter that a cut-off node knows is lost, but the cluster has replaced them in turn. */
  public void staleReplica() {
    start(5, SHORT_QUARANTINE);
    List<KubernetesNode> voters = cluster.voters();
    cluster.partition(pick(cluster.except(voters), 1));
    for (KubernetesNode voter : voters) {
      voter.wipe();
      cluster.run(80);
    }
    cluster.reconnect();
    cluster.awaitHealed();
    assertThat(cluster.recoverers).isEmpty();
  }

  /** Deleted Nodes keep their quorum behind a partition, and register again before it ends. */
  public void deletedNodesReturn() {
    start(5, SHORT_QUARANTINE);
    List<KubernetesNode> gone = pick(cluster.voters(), 1 + (int) (seed % 3));
    cluster.partition(gone);
    gone.forEach(node -> node.reachesApi = false);
    gone.forEach(cluster::delete);
    cluster.awaitHealed(cluster.except(gone));
    cluster.run(40);
    startPods(cluster.except(gone), 30);
    gone.forEach(cluster::boot);
    startPods(gone, 10);
    cluster.reconnect();
    cluster.awaitHealed();
  }

  /**
   * A survivor leases blocks from a quorum that is then lost, and is cut off during the recovery.
   */
  public void survivorMissesTheRecovery() {
    start(5, SHORT_QUARANTINE);
    List<KubernetesNode> voters = pick(cluster.voters(), 3);
    List<KubernetesNode> survivor = pick(cluster.except(voters), 1);
    cluster.partition(voters.subList(0, 1));
    startPods(survivor, 20);
    SortedMap<String, IpPrefix> before = cluster.addresses(survivor);
    voters.subList(1, 3).forEach(KubernetesNode::wipe);
    cluster.reconnect();
    cluster.await("recovered", () -> !cluster.recoverers.isEmpty());
    cluster.partition(survivor);
    cluster.run(90);
    startPods(cluster.except(survivor), 20);
    cluster.reconnect();
    cluster.awaitHealed();
    assertThat(cluster.addresses(survivor)).containsAllEntriesOf(before);
  }

  public void crashesDuringRecovery() {
    start(5, "");
    cluster.crashes.addAll(List.of(OfflineRecovery.Progress.values()));
    boolean keepsCa = seed % 2 == 0;
    loseAndHeal(pick(cluster.voters(), keepsCa ? 2 : 3), keepsCa);
    assertThat(cluster.recoverers).hasSize(3);
  }

  /** The recovering node is deleted too, at any stage, and later boots with what it had written. */
  public void recovererIsLost() {
    start(6, "");
    pick(cluster.voters(), 2 + random.nextInt(2)).forEach(this::lose);
    cluster.await("recovered", () -> !cluster.recoverers.isEmpty());
    cluster.run(random.nextInt(16));
    KubernetesNode first = cluster.recoverers.getFirst();
    cluster.powerOff(first);
    cluster.delete(first);
    cluster.awaitHealed();
    cluster.boot(first);
    cluster.awaitHealed();
  }

  /** A voter outside Kubernetes outlives both nodes, and an operator recovers on it. */
  public void outsideVoter() {
    cluster = new KubernetesFleet(3, SHORT_QUARANTINE, seed);
    KubernetesNode outside = cluster.nodes.getLast();
    outside.outside = true;
    settle();
    cluster.except(List.of(outside)).forEach(KubernetesNode::wipe);
    cluster.run(170);
    assertThat(cluster.recoverers).isEmpty();
    outside.recover(RecoveryEpoch.after(0, random.nextInt(RecoveryEpoch.CHOICES)));
    cluster.awaitHealed();
    assertThat(cluster.clusters).isEqualTo(1);
  }

  /** An outside host has no Node, but is never lost for that. */
  public void outsideHostIsCutOff() {
    cluster = new KubernetesFleet(3, SHORT_QUARANTINE, seed);
    cluster.nodes.getLast().outside = true;
    settle();
    cluster.partition(List.of(cluster.nodes.getLast()));
    lose(cluster.nodes.getFirst());
    cluster.run(170);
    assertThat(cluster.advice).anyMatch(text -> text.contains("outside Kubernetes"));
    cluster.reconnect();
    cluster.awaitHealed();
    assertThat(cluster.recoverers).isEmpty();
  }

  /** Faults overlap with each other and with the healing. */
  public void anything() {
    start(2 + random.nextInt(5), SHORT_QUARANTINE);
    for (int i = 0; i < 8; i++) {
      List<KubernetesNode> some = pick(cluster.nodes, 1 + random.nextInt(cluster.nodes.size()));
      switch (random.nextInt(8)) {
        case 0 -> some.forEach(this::lose);
        case 1 -> cluster.voters().forEach(this::lose);
        case 2 -> cluster.partition(some);
        case 3 -> some.forEach(node -> node.reachesApi = false);
        case 4 -> some.forEach(node -> node.host.crash(random.nextBoolean()));
        case 5 -> some.forEach(cluster::delete);
        case 6 -> some.forEach(cluster::boot);
        default -> cluster.reconnect();
      }
      cluster.run(random.nextInt(50));
    }
    cluster.reconnect();
    cluster.nodes.forEach(cluster::boot);
    cluster.run(5);
    cluster.awaitHealed();
  }

  private void start(int hosts, String config) {
    cluster = new KubernetesFleet(hosts, config, seed);
    settle();
  }

  private void startWithWorkers(int admins) {
    cluster = new KubernetesFleet(admins + 2, "", seed);
    cluster.nodes.stream().skip(admins).forEach(node -> node.worker = true);
    settle();
  }

  private void settle() {
    cluster.awaitHealed();
    cluster.run(15);
  }

  private void loseAndHeal(List<KubernetesNode> lost, boolean keepsCa) {
    String ca = cluster.api.tokenCa;
    SortedMap<String, IpPrefix> before = cluster.addresses(cluster.except(lost));
    lost.forEach(this::lose);
    cluster.awaitHealed();
    assertThat(cluster.addresses(cluster.nodes)).containsAllEntriesOf(before);
    assertThat(cluster.api.tokenCa.equals(ca)).as("the CA is kept").isEqualTo(keepsCa);
    assertThat(cluster.clusters).isEqualTo(1);
  }

  /** Reimages a node under its Node, or deletes the Node and perhaps registers it again. */
  private void lose(KubernetesNode node) {
    int how = random.nextInt(3);
    if (how > 0) {
      cluster.powerOff(node);
      cluster.delete(node);
    }
    node.wipe();
    if (how == 2) {
      cluster.boot(node);
    }
  }

  private void startPods(List<KubernetesNode> nodes, int each) {
    for (int i = 0; i < each; i++) {
      nodes.forEach(KubernetesNode::startPod);
      cluster.run(1);
    }
  }

  private List<KubernetesNode> pick(List<KubernetesNode> from, int count) {
    List<KubernetesNode> shuffled = new ArrayList<>(from);
    Collections.shuffle(shuffled, random);
    return shuffled.subList(0, count);
  }
}
