package io.weft.runtimes.docker.containers;

import io.weft.node.api.ApiException;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.Owner;
import io.weft.runtimes.docker.agent.ControlPlane;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.regex.Pattern;
import org.slf4j.LoggerFactory;
import tools.jackson.databind.JsonNode;

/**
 * Corrects a bug of Docker 28.0 to 29.0, which takes a remote IPAM's IPv4 address for an IPv6 one.
 * It writes {@code ::ffff:ADDRESS} into the container's /etc/hosts, or nothing if the container has
 * IPv6 disabled. The engine calls EndpointOperInfo after that write and before it starts the
 * process, so a correction during that call precedes the first instruction. Thread-safe.
 */
public final class HostsFiles {
  private static final Pattern AFFECTED = Pattern.compile("(28|29\\.0)\\..*");

  private final ControlPlane control;
  private final Engine engine;
  private final Containers containers;

  /**
   * The endpoints whose entry may still be added. An entry is added only once, since the container
   * may remove it on purpose.
   */
  private final Set<Owner> joining = ConcurrentHashMap.newKeySet();

  private final Map<Owner, String> failures = new ConcurrentHashMap<>();

  public HostsFiles(ControlPlane control, Engine engine, Containers containers) {
    this.control = control;
    this.engine = engine;
    this.containers = containers;
  }

  public void joined(Owner owner) {
    joining.add(owner);
  }

  /** Docker 28.0 omits EndpointOperInfo for a container on {@code docker_gwbridge}. */
  public void moved(Owner owner) {
    if (engine.release().startsWith("28.0.")) {
      correct(owner);
    }
  }

  /**
   * Corrects the endpoint's hosts entry. Never fails the engine's call: most programs work with the
   * wrong entry.
   */
  public synchronized void correct(Owner owner) {
    boolean first = joining.remove(owner);
    if (!isAffected() && !(first && engine.release().isEmpty())) {
      return;
    }
    try {
      Optional<HostsEntry> entry = entryOf(owner);
      if (entry.isPresent()) {
        entry.get().unmap();
        if (first) {
          entry.get().addIfMissing();
        }
      }
    } catch (IOException | ApiException e) {
      if (first) {
        failures.put(owner, e.toString());
      }
    }
  }

  /** Removes the corrected entry, which the engine does not recognize as its own. */
  public void leaving(Owner owner) {
    joining.remove(owner);
    failures.remove(owner);
    try {
      Optional<HostsEntry> entry = isAffected() ? entryOf(owner) : Optional.empty();
      if (entry.isPresent()) {
        entry.get().remove();
      }
    } catch (IOException | ApiException e) {
      LoggerFactory.getLogger(HostsFiles.class)
          .info("event=docker-hosts-entry-kept endpoint={} cause=\"{}\"", owner.id(), e.toString());
    }
  }

  public Optional<Problem> problem() {
    for (Map.Entry<Owner, String> failure : failures.entrySet()) {
      Containers.Description container = containers.cached(failure.getKey());
      if (container != null && isAffected()) {
        return Optional.of(
            Problem.warn(
                "docker-hosts-entry",
                "Docker %s writes ::ffff:ADDRESS into /etc/hosts, which breaks 'hostname -i' and musl; cannot correct it in container %s: %s"
                    .formatted(engine.release(), container.metadata().name(), failure.getValue()),
                "upgrade to Docker 29.1 or later, and restart the container"));
      }
    }
    return Optional.empty();
  }

  private boolean isAffected() {
    return AFFECTED.matcher(engine.release()).matches();
  }

  /** The endpoint's hosts entry; empty if the endpoint is in no container. */
  private Optional<HostsEntry> entryOf(Owner owner) throws IOException {
    LocalEndpoint endpoint = control.endpoints(local -> local.of(owner)).orElse(null);
    if (endpoint == null || endpoint.netns().isEmpty()) {
      return Optional.empty();
    }
    String id = containers.idOf(endpoint);
    JsonNode config = engine.stored(id).path("Config");
    // Not the container's HostsPath, which is the user's own file if one is mounted on /etc/hosts.
    Path file = engine.directory(id).resolve("hosts");
    return Optional.of(HostsEntry.of(file, config, endpoint.record().ips().getFirst()));
  }
}
