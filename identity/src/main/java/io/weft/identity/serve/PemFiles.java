package io.weft.identity.serve;

import static java.nio.file.LinkOption.NOFOLLOW_LINKS;
import static java.nio.file.StandardCopyOption.ATOMIC_MOVE;

import io.weft.identity.core.Grants;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SecurityLabels;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.file.DirectoryIteratorException;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.TreeSet;
import java.util.UUID;
import java.util.function.BiConsumer;
import java.util.stream.Collectors;

/**
 * Delivers SVIDs as files, in the layout of a Kubernetes secret volume. Replacing {@code ..data}
 * replaces all of an identity's files at once. Not thread-safe.
 *
 * <pre>
 * NAME/svid.pem -> ..data/svid.pem
 * NAME/..data   -> ..VERSION
 * </pre>
 *
 * Containers bind-mount NAME, so it is never removed. They may also write to it. Therefore entries
 * are built and deleted only in the private parent, and enter and leave NAME by rename(2), which
 * follows no link that a container can plant. A rename keeps the SELinux label, so each entry is
 * first given NAME's, which a mount with {@code :z} has set.
 */
final class PemFiles {
  private static final String DATA = "..data";
  private static final String VERSION = "..weft-";

  /** In order of creation, so that a program can wait for the last one. */
  private static final List<String> FILES =
      List.of("svid_bundle.pem", "svid_key.pem", "combined.pem", "svid.pem");

  private static final Base64.Encoder BASE64 = Base64.getMimeEncoder(64, new byte[] {'\n'});

  private final Path parent;
  private final Map<String, Content> delivered = new HashMap<>();

  private record Content(Grants.Svid svid, FileOwner owner, List<Blob> roots, String label) {}

  PemFiles(Path parent) {
    this.parent = parent;
  }

  /** Leaves exactly the files of the identities with an owner. A failure affects only its own. */
  void apply(Grants grants, Map<String, FileOwner> owners, BiConsumer<Path, Exception> failed)
      throws IOException {
    Map<String, Content> wanted = new HashMap<>();
    grants
        .svids()
        .forEach((name, svid) -> {
          FileOwner owner = owners.get(name);
          if (owner != null) {
            String label = SecurityLabels.get(parent.resolve(name));
            wanted.put(name, new Content(svid, owner, grants.roots(), label));
          }
        });
    if (wanted.isEmpty() && !Files.exists(parent)) {
      return;
    }
    ownDirectory(parent, "rwx------");
    delivered.entrySet().retainAll(wanted.entrySet());
    Set<String> names = new TreeSet<>(wanted.keySet());
    list(parent).forEach(entry -> names.add(nameOf(entry)));
    names.removeIf(name -> name.startsWith(VERSION));
    for (String name : names) {
      Path directory = parent.resolve(name);
      Content content = wanted.get(name);
      try {
        try {
          if (content != null && !(delivered.containsKey(name) && isComplete(directory))) {
            deliver(directory, content);
            delivered.put(name, content);
          }
        } finally {
          discardAllBut(directory, content == null ? Set.of() : inUse(directory));
        }
      } catch (IOException | LibcException e) {
        failed.accept(directory, e);
      }
    }
    sweep();
  }

  private static boolean isComplete(Path directory) {
    return Files.isSymbolicLink(directory.resolve(DATA))
        && FILES.stream().map(directory::resolve).allMatch(Files::isSymbolicLink);
  }

  private void deliver(Path directory, Content content) throws IOException {
    ownDirectory(directory, "rwxr-xr-x");
    String certificate = pem("CERTIFICATE", content.svid().credential().certificate());
    String key = pem("PRIVATE KEY", content.svid().credential().privateKey());
    String bundle =
        content.roots().stream().map(r -> pem("CERTIFICATE", r)).collect(Collectors.joining());
    Path staged = scratch();
    ownDirectory(staged, "rwxr-xr-x");
    SecurityLabels.set(staged, content.label());
    write(staged.resolve("svid.pem"), certificate, "rw-r--r--", content);
    write(staged.resolve("svid_bundle.pem"), bundle, "rw-r--r--", content);
    write(staged.resolve("svid_key.pem"), key, "rw-------", content);
    write(staged.resolve("combined.pem"), certificate + key, "rw-------", content);
    String version = nameOf(staged);
    Files.move(staged, directory.resolve(version), ATOMIC_MOVE);
    link(directory.resolve(DATA), Path.of(version), content.label());
    for (String file : FILES) {
      link(directory.resolve(file), Path.of(DATA, file), content.label());
    }
  }

  private static Set<String> inUse(Path directory) throws IOException {
    Set<String> names = new TreeSet<>(FILES);
    if (Files.isSymbolicLink(directory.resolve(DATA))) {
      names.addAll(List.of(DATA, Files.readSymbolicLink(directory.resolve(DATA)).toString()));
    }
    return names;
  }

  private static void write(Path file, String text, String mode, Content content)
      throws IOException {
    Files.writeString(file, text);
    Files.setPosixFilePermissions(file, PosixFilePermissions.fromString(mode));
    SecurityLabels.set(file, content.label());
    // Last: without CAP_FOWNER, the agent cannot change a file that it has given away.
    Files.setAttribute(file, "unix:gid", content.owner().gid());
    Files.setAttribute(file, "unix:uid", content.owner().uid());
  }

  private void link(Path link, Path target, String label) throws IOException {
    if (Files.isDirectory(link, NOFOLLOW_LINKS)) {
      discard(link);
    }
    Path staged = Files.createSymbolicLink(scratch(), target);
    SecurityLabels.set(staged, label);
    Files.move(staged, link, ATOMIC_MOVE);
  }

  private void discardAllBut(Path directory, Set<String> kept) throws IOException {
    for (Path entry : Files.isSymbolicLink(directory) ? List.<Path>of() : list(directory)) {
      String name = nameOf(entry);
      boolean ours = name.equals(DATA) || name.startsWith(VERSION) || FILES.contains(name);
      if (ours && !kept.contains(name)) {
        own(directory);
        discard(entry);
      }
    }
  }

  private void discard(Path entry) throws IOException {
    own(entry);
    Files.move(entry, scratch(), ATOMIC_MOVE);
  }

  /** Deletes what was discarded, one level per call: a container may still have it open. */
  private void sweep() throws IOException {
    for (Path entry : list(parent)) {
      if (!nameOf(entry).startsWith(VERSION)) {
        continue;
      }
      for (Path child : Files.isSymbolicLink(entry) ? List.<Path>of() : list(entry)) {
        try {
          Files.delete(child);
        } catch (DirectoryNotEmptyException _) {
          discard(child);
        }
      }
      Files.delete(entry);
    }
  }

  private Path scratch() {
    return parent.resolve(VERSION + UUID.randomUUID());
  }

  /** Creates a directory, or adopts the one that Docker created for a mount. */
  static void ownDirectory(Path directory, String mode) throws IOException {
    SecretFiles.createDirectory(directory);
    if (Files.isSymbolicLink(directory)) {
      throw new IOException("it is a link");
    }
    own(directory);
    Files.setPosixFilePermissions(directory, PosixFilePermissions.fromString(mode));
  }

  /**
   * Takes back what a runtime gave to a container's user, as userns-remap and podman's {@code :U}
   * do. Without CAP_DAC_OVERRIDE, the agent can change only its own directories.
   */
  private static void own(Path entry) throws IOException {
    Object agent = Files.getAttribute(Path.of("/proc/self"), "unix:uid");
    Files.setAttribute(entry, "unix:uid", agent, NOFOLLOW_LINKS);
  }

  private static String pem(String type, Blob der) {
    return "-----BEGIN %s-----\n%s\n-----END %s-----\n"
        .formatted(type, BASE64.encodeToString(der.toByteArray()), type);
  }

  /** A directory's entries; none if it is not one. */
  static List<Path> list(Path directory) throws IOException {
    List<Path> entries = new ArrayList<>();
    if (Files.isDirectory(directory)) {
      try (DirectoryStream<Path> stream = Files.newDirectoryStream(directory)) {
        stream.forEach(entries::add);
      } catch (DirectoryIteratorException e) {
        throw new IOException(e);
      }
    }
    return entries;
  }

  static String nameOf(Path path) {
    return String.valueOf(path.getFileName());
  }
}
