package io.weft.node.resource.endpoints;

import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.ffi.Sockets;
import io.weft.linux.netns.NetworkNamespace;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.HashSet;
import java.util.Set;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.IntStream;

/** Chooses the names of new interfaces in a namespace. */
final class InterfaceNames {
  /** A name that was chosen for an interface that is not there yet. */
  private record Claim(Object namespace, String name) {}

  private final Set<Claim> claims = ConcurrentHashMap.newKeySet();

  /**
   * Creates an interface under a {@link #free} name, which stays reserved until the creation has
   * finished.
   */
  <T> CompletableFuture<T> claim(
      String netns, String prefix, Set<String> taken, Function<String, CompletableFuture<T>> make) {
    Claim claim = claim(netns, prefix, taken);
    try {
      return make.apply(claim.name()).whenComplete((_, _) -> claims.remove(claim));
    } catch (RuntimeException e) {
      claims.remove(claim);
      throw e;
    }
  }

  /** Reserves a free name. It takes no lock, because opening the namespace's path may hang. */
  private Claim claim(String netns, String prefix, Set<String> taken) {
    Object namespace = identity(netns);
    Set<String> passed = new HashSet<>(taken);
    while (true) {
      Claim claim = new Claim(namespace, free(netns, prefix, passed));
      if (claims.add(claim)) {
        // Who had it before may have made the interface meanwhile.
        if (free(netns, prefix, passed).equals(claim.name())) {
          return claim;
        }
        claims.remove(claim);
      }
      passed.add(claim.name());
    }
  }

  /** Identifies a namespace by device and inode, so that all paths to it compare equal. */
  private static Object identity(String netns) {
    try {
      return Files.readAttributes(Path.of(netns), "unix:dev,ino");
    } catch (IOException | InvalidPathException e) {
      return netns;
    }
  }

  /**
   * The first unused name of prefix0, prefix1 and so on. A namespace can have many paths, so the
   * names known for one path are not enough, and its interfaces are listed too.
   *
   * @param taken names known to be taken, such as those of interfaces that are being made
   */
  static String free(String netns, String prefix, Set<String> taken) {
    try (NetworkNamespace namespace = NetworkNamespace.open(Path.of(netns))) {
      return namespace.call(
          () -> first(prefix, n -> !taken.contains(n) && Sockets.ifNameToIndex(n) == 0));
    } catch (LibcException | MissingCapabilityException | InvalidPathException e) {
      // Whoever makes the interface says what is wrong with that namespace.
      return first(prefix, n -> !taken.contains(n));
    }
  }

  private static String first(String prefix, Predicate<String> free) {
    return IntStream.iterate(0, i -> i + 1)
        .mapToObj(i -> prefix + i)
        .filter(free)
        .findFirst()
        .orElseThrow();
  }
}
