package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClient;
import io.weft.collect.PersistentMap;
import io.weft.node.agent.AgentExtension;
import io.weft.node.control.CoreClient;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.agent.policy.PolicyController;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.vxlan.attach.PortWiring;
import io.weft.vxlan.kernel.Kernel;
import io.weft.vxlan.kernel.LinuxKernel;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Feeds the agent with the watched policies, from its first plan on. It outlives restarts within
 * the process.
 */
final class PolicySource implements AgentExtension, AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final long POLL_MILLIS = 100;

  final PolicyTranslation translation;
  final PolicyCache cache;
  final PolicyWatch watch;
  private final HostFiles files;
  private final Path journalFile;
  private @Nullable PolicyIndex latest;
  private @Nullable PolicyJournal journal;
  private @Nullable CoreClient calls;
  private boolean unsaved;
  private boolean overflow;

  PolicySource(KubernetesClient client, WeftConfig settings, String network) {
    translation = new PolicyTranslation(network);
    cache = new PolicyCache(translation, this::publish);
    watch = new PolicyWatch(client, cache);
    files = new HostFiles(settings.dataDir());
    journalFile = settings.socket().resolveSibling("kubernetes-policies");
  }

  /** Returns once an agent can start without changing what running pods may do. */
  void open() throws IOException, InterruptedException {
    new PolicyJournal(journalFile, files.lastGeneration())
        .load()
        .ifPresent(
            saved -> cache.replaceAll(new PolicyCache.Contents(saved, PersistentMap.empty()), 0));
    watch.start();
    boolean needed = !cache.isComplete() && hasRunningPods();
    String logged = "";
    while (needed && !cache.isComplete()) {
      String cause = watch.failure().orElse("listing them");
      if (!cause.equals(logged)) {
        LOG.info("event=kubernetes-awaiting-policies cause=\"{}\"", cause);
        logged = cause;
      }
      Thread.sleep(POLL_MILLIS);
    }
  }

  private static boolean hasRunningPods() {
    try (Kernel kernel = LinuxKernel.open()) {
      return !new PortWiring(kernel).attached().isEmpty();
    }
  }

  @Override
  public synchronized List<HostInput> firstInputs() throws IOException {
    journal = new PolicyJournal(journalFile, files.lastGeneration());
    trySave();
    overflow =
        files.loadLocal().endpoints().stream()
            .anyMatch(e -> e.record().labels().containsKey(PodMetadata.OVERFLOW));
    return List.of(input());
  }

  /**
   * Labels this host as one that watches the API server. Without the label, the coordinator would
   * copy the policies for this host.
   */
  @Override
  public Map<String, String> labels() {
    return Map.of(ClusterState.WATCHING, "false");
  }

  @Override
  public AutoCloseable start(Agent agent) {
    connect(agent.calls());
    return () -> connect(null);
  }

  private synchronized void connect(@Nullable CoreClient core) {
    calls = core;
    if (core != null) {
      core.put(input());
    }
  }

  private synchronized void publish(PolicyIndex policies) {
    latest = policies;
    trySave();
    if (calls != null) {
      calls.put(input());
    }
  }

  /** Adds the policy for {@link PodMetadata#OVERFLOW}. A network without policies is cheaper. */
  synchronized void isolateOverflow() {
    if (!overflow) {
      overflow = true;
      connect(calls);
    }
  }

  private HostInput input() {
    PolicyIndex known =
        latest != null
            ? latest
            : PolicyIndex.EMPTY.with(EncodedPolicy.of(translation.isolateAll()));
    return new PolicyController.LocalPolicies(
        translation.network(),
        overflow ? known.with(EncodedPolicy.of(translation.isolateOverflow())) : known,
        translation::isTranslated);
  }

  private void trySave() {
    unsaved = true;
    try {
      save();
    } catch (IOException e) {
      LOG.debug("event=kubernetes-policies-unsaved", e); // the next call of save reports it
    }
  }

  /** Writes the journal if it is behind. */
  synchronized void save() throws IOException {
    if (unsaved && journal != null && latest != null) {
      journal.save(latest);
      unsaved = false;
    }
  }

  @Override
  public void close() {
    watch.close();
  }
}
