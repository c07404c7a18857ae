package io.weft.runtimes.docker.containers;

import io.weft.runtimes.docker.engine.Engine;
import java.io.IOException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.regex.MatchResult;
import java.util.regex.Pattern;

/** Identifies a container without the engine's API. */
record ContainerIds(Engine engine) {
  private static final Pattern CONTAINER_ID = Pattern.compile("[0-9a-f]{64}");

  /**
   * Finds the ID of the container in a network namespace. A booting engine serves no API, but the
   * cgroup of the waiting process names its container.
   */
  String containerIn(Path netns) throws IOException {
    if (Files.exists(netns)) {
      try (DirectoryStream<Path> processes = Files.newDirectoryStream(Path.of("/proc"), "[0-9]*")) {
        for (Path process : processes) {
          Optional<String> id = cgroupIds(process, netns).stream().filter(this::exists).findFirst();
          if (id.isPresent()) {
            return id.get();
          }
        }
      }
    }
    throw new IOException("cannot find the container's directory");
  }

  /**
   * The container IDs in a process's cgroup path. The outermost comes first, so that a cgroup that
   * the container has created cannot name another one.
   */
  private static List<String> cgroupIds(Path process, Path netns) {
    try {
      if (!Files.isSameFile(process.resolve("ns/net"), netns)) {
        return List.of();
      }
      String cgroups = Files.readString(process.resolve("cgroup"));
      return CONTAINER_ID.matcher(cgroups).results().map(MatchResult::group).toList();
    } catch (IOException _) {
      return List.of(); // the process has exited
    }
  }

  private boolean exists(String containerId) {
    try {
      return Files.isDirectory(engine.directory(containerId));
    } catch (IOException _) {
      return false;
    }
  }
}
