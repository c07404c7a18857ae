package io.weft.simulator.fleet.model;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.arbiter.Decision;
import io.weft.overlay.arbiter.HostFacts;
import io.weft.overlay.arbiter.NodeArbiter;
import io.weft.overlay.arbiter.WorkerClaim;
import io.weft.overlay.endpoint.AttachOrder;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.Grant;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.networks.NetworkCommands;
import io.weft.overlay.request.Reply;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.Pem;
import java.security.KeyPair;
import java.security.cert.X509Certificate;
import java.time.Instant;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.random.RandomGenerator;
import java.util.stream.IntStream;

/** A kubelet and its {@code weft kubernetes} pod, around a real core and a real arbiter. */
final class KubernetesNode {
  private static final long SECOND = KubernetesFleet.SECOND;
  private static final int MAX_PODS = 40;

  final FleetHost host;
  final String name;

  /** The UID that the Node had when each pod started. */
  final SortedMap<String, String> pods = new TreeMap<>();

  boolean outside;
  boolean worker;
  String claimedNode;
  boolean powered = true;
  boolean reachesApi = true;

  /** Whether the Node was deleted under the present identity. */
  boolean deleted;

  private final KubernetesFleet fleet;
  private final ApiServerModel api;
  private final RandomGenerator random;
  private NodeArbiter arbiter;
  private String admittedUid = "";
  private long life = -1;
  private long busyUntilNanos;

  KubernetesNode(KubernetesFleet fleet, FleetHost host) {
    this.fleet = fleet;
    this.host = host;
    api = fleet.api;
    name = host.spec.name();
    claimedNode = name;
    random = host.world().random().stream("kubelet", host.number);
    host.world().after(random.nextLong(SECOND), this::round);
  }

  private void round() {
    host.world().after(random.nextLong(SECOND, 3 * SECOND), this::round);
    if (!powered || (!host.running() && host.world().nowNanos() < busyUntilNanos)) {
      return;
    }
    if (life != host.life()) {
      life = host.life();
      arbiter = new NodeArbiter(name, host.monotonicNanos());
      admittedUid = "";
    }
    if (host.running()) {
      if (random.nextInt(8) == 0 && pods.size() < MAX_PODS) {
        startPod();
      }
      if (reachesApi && !outside) {
        reconcile();
      }
    } else if (host.phase() == FleetHost.Phase.JOINING) {
      host.crash(false); // the attempt timed out
      host.world().after(1, this::restart);
    } else {
      restart();
    }
  }

  private void restart() {
    HostDisk disk = host.disk();
    if (host.hasLeft()) {
      wipe();
    } else if (disk.identity != null) {
      if (disk.registry != null
          && RecoveryEpoch.of(disk.registry.get().index()) > disk.recoveryEpoch()) {
        disk.beginEpoch(RecoveryEpoch.of(disk.registry.get().index()));
      }
      host.start();
    } else if (outside || (worker && !api.uid(name).isEmpty())) {
      join();
    } else if (reachesApi && !api.uid(name).isEmpty()) {
      enroll();
    }
  }

  void wipe() {
    host.wipe();
    pods.clear();
    deleted = false;
  }

  private void enroll() {
    if (api.roster.lost().contains(host.identity())) {
      wipe();
    }
    api.replace(
        api.roster, arbiter.enroll(host.monotonicNanos(), host.identity(), api.roster, api::uid));
    boolean expired =
        api.tokenCa.isEmpty() && host.world().nowNanos() - api.claimedNanos > 60 * SECOND;
    if (api.cluster.isEmpty() || expired || api.roster.retired().contains(api.cluster)) {
      found();
    } else {
      join();
    }
  }

  private void found() {
    fleet.founding(this);
    api.cluster = "k8s-" + fleet.clusters;
    api.tokenCa = "";
    api.claimedNanos = host.world().nowNanos();
    ClusterCa ca = Identities.makeCa(api.cluster);
    Identities.Made made =
        IntStream.iterate(0, wipes -> wipes + 1)
            .mapToObj(wipes -> Identities.of(name, host.number, wipes))
            .filter(m -> m.identity().id().equals(host.identity()))
            .findFirst()
            .orElseThrow();
    KeyPair keys =
        new KeyPair(made.identity().certificate().getPublicKey(), made.identity().privateKey());
    X509Certificate own =
        ca.sign(
            CertificateRequest.create(keys, name),
            name,
            Instant.ofEpochMilli(Identities.EPOCH_MILLIS));
    host.disk().identity = made.certified(Pem.der(own), Pem.der(ca.certificate()));
    host.disk().wrappedCaKey = Blob.of(CaCustody.wrap(ca, keys.getPublic()));
    host.start();
  }

  /** Also renews, since it keeps the disk. The arbiter outlives a failed attempt. */
  private void join() {
    String pinned = api.tokenCa;
    host.crash(false);
    host.join();
    life = host.life();
    fleet.applyTrust();
    host.joining().grant(worker ? Grant.WORKER : Grant.ADMIN);
    host.joining().through(member -> member.identity().caFingerprint().equals(pinned));
    busyUntilNanos = host.world().nowNanos() + 4 * SECOND;
  }

  private void reconcile() {
    HostFacts facts = HostFacts.of(host.core());
    if (worker) {
      claim(facts);
    } else if (isAdmitted() && facts.quorum() && facts.identity().cluster().equals(api.cluster)) {
      api.tokenCa = facts.identity().caFingerprint();
      if (host.core().registry().networks().isEmpty()) {
        host.ask(
            new HostInput.Submit(
                new NetworkCommands.CreateNetwork(
                    "pods", IpPrefix.parseSubnet("10.244.0.0/20"), null, 0, 0, 29),
                ignored()));
      }
    }
    if (!arbiter.isDue(host.monotonicNanos(), facts, api.uid(name))) {
      return;
    }
    NodeArbiter.Observation seen = api.observe();
    Decision decision =
        worker
            ? arbiter.follow(host.monotonicNanos(), facts, seen)
            : arbiter.decide(host.monotonicNanos(), facts, seen);
    // The delay lets other nodes write first.
    Runnable store =
        () ->
            later(
                random.nextLong(SECOND / 2),
                () -> {
                  if (reachesApi && api.replace(seen.roster(), decision.roster())) {
                    arbiter.stored(host.monotonicNanos(), decision);
                    admittedUid = decision.admittedUid();
                    decision.acts().forEach(this::perform);
                  }
                });
    if (decision.needsQuorum()) {
      host.ask(new HostInput.Confirm(Reply.of(_ -> store.run(), _ -> {})));
    } else {
      store.run();
    }
  }

  private void claim(HostFacts facts) {
    if (!api.uid(name).isEmpty()) {
      api.nodeHosts.put(api.uid(name), host.identity().hex());
    }
    SortedMap<String, String> labels = new WorkerClaim(claimedNode, facts.recoveryEpoch()).labels();
    if (facts.reclaimed()
        && !host.core().self().labels().entrySet().containsAll(labels.entrySet())) {
      host.ask(new HostInput.ChangeLabels(labels, List.of(), ignored()));
    }
  }

  private void perform(Decision.Act act) {
    switch (act) {
      case Decision.Report report -> fleet.advice.add(report.problem().message());
      case Decision.Remove remove -> host.ask(new HostInput.RemoveHost(remove.host(), ignored()));
      case Decision.Hold hold -> host.ask(new HostInput.Submit(hold.command(), ignored()));
      case Decision.Discard _ ->
          host.ask(new HostInput.Leave(Reply.of(_ -> {}, _ -> later(0, this::wipe))));
      case Decision.Renew _ -> join();
      case Decision.Recover recover -> recover(recover.recoveryEpoch());
    }
  }

  void recover(long recoveryEpoch) {
    try {
      OfflineRecovery.run(host, recoveryEpoch, fleet.recovering(this));
    } catch (MalformedRegistryException e) {
      throw new AssertionError(e);
    }
    busyUntilNanos = host.world().nowNanos() + 4 * SECOND;
  }

  private boolean isAdmitted() {
    return life == host.life()
        && reachesApi
        && !api.uid(name).isEmpty()
        && NodeArbiter.admits(admittedUid, api.uid(name));
  }

  /** Returns the pod's ID, which is among the kernel's ports once it has started. */
  String startPod() {
    String id = fleet.fleet.nextEndpointId();
    String uid = api.uid(name);
    if (host.running() && (outside || isAdmitted())) {
      AttachOrder order =
          new AttachOrder(
              id,
              "pods",
              "/netns/" + id,
              "eth0",
              null,
              null,
              new TreeMap<>(),
              List.of(),
              Owner.attached(id, "eth0"),
              new EndpointOptions(false, false));
      host.ask(new HostInput.Attach(order, Reply.of(_ -> pods.put(id, uid), _ -> {})));
    }
    return id;
  }

  private void later(long nanos, Runnable work) {
    host.turns().at(life, host.world().nowNanos() + nanos, work);
  }

  private static <T> Reply<T> ignored() {
    return Reply.of(_ -> {}, _ -> {});
  }
}
