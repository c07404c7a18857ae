package io.weft.runtimes.docker.engine;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.Set;

/**
 * The file system as another process sees it.
 *
 * @param process its directory in {@code /proc}
 */
record MountView(Path process) {
  static final MountView OWN = new MountView(Path.of("/proc/self"));

  private static final Path ROOT = Path.of("/");
  private static final int MAX_LINKS = 40;
  private static final int MOUNT_POINT_FIELD = 4;
  private static final String SHARED = "shared:";

  /** Where the agent finds one of the process's absolute paths, which need not exist. */
  Path path(String absolute) throws IOException {
    return outside(canonical(absolute));
  }

  List<String> mounts() throws IOException {
    return Files.readAllLines(process.resolve("mountinfo"), StandardCharsets.ISO_8859_1);
  }

  /** Whether the agent would see a mount that the process makes on this path. */
  boolean propagates(String absolute) throws IOException {
    if (Files.isSameFile(process.resolve("ns/mnt"), OWN.process.resolve("ns/mnt"))) {
      return true;
    }
    // An agent under systemd or in a container has its own namespace, but receives the mounts of
    // the host's peer groups (mount_namespaces(7)).
    String group = peerGroup(canonical(absolute));
    Set<String> tags = Set.of(SHARED + group, "master:" + group, "propagate_from:" + group);
    return !group.isEmpty()
        && OWN.mounts().stream().flatMap(line -> fields(line).stream()).anyMatch(tags::contains);
  }

  /** The peer group of the mount that holds a path; empty if that mount is not shared. */
  private String peerGroup(Path path) throws IOException {
    List<String> holder = List.of();
    int depth = 0;
    for (String line : mounts()) {
      List<String> fields = fields(line);
      String point = fields.get(MOUNT_POINT_FIELD);
      if ((point.equals("/") || path.toString().startsWith(point + "/"))
          && point.length() >= depth) {
        holder = fields;
        depth = point.length();
      }
    }
    return holder.stream()
        .filter(field -> field.startsWith(SHARED))
        .map(field -> field.substring(SHARED.length()))
        .findFirst()
        .orElse("");
  }

  private static List<String> fields(String mount) {
    return List.of(mount.substring(0, mount.indexOf(" - ")).split(" ", -1));
  }

  /**
   * Follows symbolic links within the process's root. The kernel would follow an absolute one, such
   * as {@code /var/run}, back into the agent's.
   */
  private Path canonical(String absolute) throws IOException {
    Deque<Path> names = new ArrayDeque<>();
    Path.of(absolute).forEach(names::add);
    Path resolved = ROOT;
    for (int links = 0; !names.isEmpty(); ) {
      Path next = resolved.resolve(names.pop()).normalize();
      if (next.equals(ROOT) || !Files.isSymbolicLink(outside(next))) {
        resolved = next;
      } else if (++links > MAX_LINKS) {
        throw new IOException(absolute + ": too many levels of symbolic links");
      } else {
        Path target = Files.readSymbolicLink(outside(next));
        for (int i = target.getNameCount() - 1; i >= 0; i--) {
          names.push(target.getName(i));
        }
        resolved = target.isAbsolute() ? ROOT : resolved;
      }
    }
    return resolved;
  }

  private Path outside(Path inside) {
    return Path.of(process + "/root" + inside);
  }
}
