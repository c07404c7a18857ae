package io.weft.identity.serve;

import io.weft.identity.core.Grants;
import io.weft.linux.ffi.Descriptors;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import java.io.IOException;
import java.lang.foreign.MemorySegment;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.SequencedSet;
import java.util.function.Consumer;
import java.util.function.Supplier;
import java.util.stream.Stream;

/**
 * Translates the owner of an identity's files, which is declared as its containers see it, to the
 * host's IDs (user_namespaces(7)). An ID that a container does not have is taken as the host's. Not
 * thread-safe.
 */
final class FileOwners {
  private static final int NS_GET_USERNS = 0xb701;

  /** The size of a user's range in /etc/subuid, by default. */
  private static final int REMAPPED_IDS = 65_536;

  private final Optional<Inode> ownUsers = Inode.of("/proc/self/ns/user");
  private final Supplier<Optional<FileOwner>> remappedRoot;

  /** Outlasts the containers, so that one that restarts finds its files ready. */
  private final Map<Declaration, FileOwner> latest = new HashMap<>();

  /** By user namespace, a process of each mount namespace. Filled on demand, once per pass. */
  private final Map<Optional<Inode>, Map<Optional<Inode>, Path>> processes = new HashMap<>();

  private record Declaration(String identity, FileOwner owner) {}

  FileOwners(Supplier<Optional<FileOwner>> remappedRoot) {
    this.remappedRoot = remappedRoot;
  }

  /** The owner on the host for each identity that has files. */
  Map<String, FileOwner> resolve(Grants grants, Consumer<String> failed) throws IOException {
    processes.clear();
    List<Declaration> declarations = new ArrayList<>();
    grants
        .svids()
        .forEach((name, svid) -> {
          if (svid.files() != null) {
            declarations.add(new Declaration(name, svid.files()));
          }
        });
    latest.keySet().retainAll(declarations);
    Optional<FileOwner> root = declarations.isEmpty() ? Optional.empty() : remappedRoot.get();
    Map<String, FileOwner> owners = new HashMap<>();
    for (Declaration declared : declarations) {
      owners.put(declared.identity, resolve(declared, grants, root, failed));
    }
    return owners;
  }

  private FileOwner resolve(
      Declaration declared, Grants grants, Optional<FileOwner> root, Consumer<String> failed)
      throws IOException {
    SequencedSet<FileOwner> needed = new LinkedHashSet<>();
    for (Grants.Endpoint endpoint : grants.endpoints().values()) {
      if (endpoint.entitled().contains(declared.identity)) {
        ownerFor(endpoint.netns(), declared, failed).ifPresent(needed::add);
      }
    }
    FileOwner before = latest.getOrDefault(declared, declared.owner);
    if (needed.isEmpty()) {
      return root.map(ids -> shift(declared.owner, ids)).orElse(before);
    }
    if (needed.size() > 1) {
      failed.accept(
          "the containers of identity %s map users differently, so only some can read its key; give them one mapping, or mount the files with podman's 'idmap'"
              .formatted(declared.identity));
    }
    FileOwner owner = needed.contains(before) ? before : needed.getFirst();
    latest.put(declared, owner);
    return owner;
  }

  private static FileOwner shift(FileOwner owner, FileOwner root) {
    return new FileOwner(
        owner.uid() + (owner.uid() < REMAPPED_IDS ? root.uid() : 0),
        owner.gid() + (owner.gid() < REMAPPED_IDS ? root.gid() : 0));
  }

  /** The owner that the container in a network namespace needs; empty if that is not known. */
  private Optional<FileOwner> ownerFor(String netns, Declaration declared, Consumer<String> failed)
      throws IOException {
    Optional<Inode> users = userNamespace(netns);
    if (users.isEmpty() || users.equals(ownUsers)) {
      return users.map(_ -> declared.owner);
    }
    Collection<Path> inside = processesIn(users);
    if (inside.isEmpty()) {
      failed.accept(
          "cannot see how the container in %s maps users; run the agent in the host's PID namespace"
              .formatted(netns));
      return Optional.empty();
    }
    try {
      for (Path process : inside) {
        if (hasIdmappedMount(process, declared.identity)) {
          return Optional.of(declared.owner); // the kernel translates it
        }
      }
      Path any = inside.iterator().next();
      return Optional.of(
          new FileOwner(
              translate(any.resolve("uid_map"), declared.owner.uid()),
              translate(any.resolve("gid_map"), declared.owner.gid())));
    } catch (IOException _) {
      return Optional.empty(); // the process has exited
    }
  }

  /** The user namespace that owns a network namespace, which its container cannot change. */
  private static Optional<Inode> userNamespace(String netns) {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns))) {
      int fd = Descriptors.ioctl(namespace.fd(), NS_GET_USERNS, MemorySegment.NULL);
      Optional<Inode> inode = Inode.of("/proc/self/fd/" + fd);
      Descriptors.close(fd);
      return inode;
    } catch (LibcException _) {
      return Optional.empty(); // the runtime has not mounted it yet
    }
  }

  private Collection<Path> processesIn(Optional<Inode> users) throws IOException {
    if (processes.isEmpty()) {
      for (Path process : PemFiles.list(Path.of("/proc"))) {
        processes
            .computeIfAbsent(Inode.of(process + "/ns/user"), _ -> new HashMap<>())
            .putIfAbsent(Inode.of(process + "/ns/mnt"), process);
      }
    }
    return processes.getOrDefault(users, Map.of()).values();
  }

  private static boolean hasIdmappedMount(Path process, String identity) throws IOException {
    return Files.readAllLines(process.resolve("mountinfo"), StandardCharsets.ISO_8859_1).stream()
        .anyMatch(
            line -> line.contains("/identities/" + identity + " ") && line.contains(",idmapped"));
  }

  /** Each line of a map has a range's first ID inside, its first ID outside, and its length. */
  private static int translate(Path map, int id) throws IOException {
    for (String line : Files.readAllLines(map)) {
      List<Long> range = Stream.of(line.strip().split(" +", -1)).map(Long::valueOf).toList();
      if (id >= range.get(0) && id - range.get(0) < range.get(2)) {
        return (int) (id - range.get(0) + range.get(1));
      }
    }
    return id;
  }
}
