package io.weft.runtimes.docker.containers;

import io.weft.overlay.endpoint.Claimant;
import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Map;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import tools.jackson.databind.JsonNode;

/**
 * A snapshot of how far containers have started, taken without the engine's API, which is down at
 * boot. Docker mounts a container's root file system before it requests an address.
 */
final class StartOrder {
  private static final Pattern ROOT = Pattern.compile("/([0-9a-f]{64})(/merged)?$");
  private static final int MOUNT_POINT_FIELD = 4;

  /** Positions in the mount table, which lists older mounts first. */
  private final Map<String, Integer> mounts = new HashMap<>();

  private final Engine engine;
  private final Path tasks;

  StartOrder(Engine engine) throws IOException {
    this.engine = engine;
    String execRoot = engine.setting("exec-root").findFirst().orElse("/run/docker");
    tasks = engine.file(execRoot + "/runtime-runc/moby");
    for (String line : engine.mounts()) {
      Matcher root = ROOT.matcher(line.split(" ", MOUNT_POINT_FIELD + 2)[MOUNT_POINT_FIELD]);
      if (root.find()) {
        mounts.putIfAbsent(root.group(1), mounts.size());
      }
    }
  }

  /**
   * The ID of the container's root mount. Empty for storage drivers that mount nothing, such as
   * btrfs and vfs.
   */
  static String mountId(JsonNode container) {
    if (container.path("Driver").asString("").equals("overlayfs")) { // containerd's image store
      return container.path("Id").asString("");
    }
    JsonNode data = container.at("/GraphDriver/Data");
    Matcher root =
        ROOT.matcher(data.path("MergedDir").asString(data.path("Mountpoint").asString("")));
    return root.find() ? root.group(1) : "";
  }

  /**
   * Whether the mount table can show that this container is starting. Some container is starting,
   * so no mounts at all means that they are hidden from the agent.
   */
  boolean covers(Claimant container) {
    return !mounts.isEmpty() && !container.mountId().isEmpty();
  }

  boolean isMounted(Claimant container) {
    return mounts.containsKey(container.mountId());
  }

  /** The likely order of address requests. */
  Comparator<Claimant> furthestFirst() {
    Map<Claimant, Instant> ready = new HashMap<>();
    return Comparator.<Claimant, Instant>comparing(
            c -> ready.computeIfAbsent(c, this::sandboxReady))
        .thenComparing(c -> mounts.getOrDefault(c.mountId(), Integer.MAX_VALUE));
  }

  /**
   * The time at which the container became ready to request an address. From version 28, Docker
   * creates the task and rewrites the hosts file before its request.
   */
  private Instant sandboxReady(Claimant container) {
    try {
      Instant task = modified(tasks.resolve(container.id()).resolve("state.json"));
      Instant hosts =
          container.hostsFile().isEmpty() ? task : modified(engine.file(container.hostsFile()));
      return hosts.isBefore(task) ? Instant.MAX : hosts;
    } catch (IOException _) {
      return Instant.MAX;
    }
  }

  private static Instant modified(Path file) throws IOException {
    return Files.getLastModifiedTime(file).toInstant();
  }
}
