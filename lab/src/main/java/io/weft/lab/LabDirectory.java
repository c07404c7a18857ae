package io.weft.lab;

import io.weft.linux.files.StateFiles;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.channels.FileChannel;
import java.nio.file.DirectoryNotEmptyException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.NoSuchFileException;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.nio.file.attribute.PosixFilePermission;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.core.JacksonException;
import tools.jackson.databind.DeserializationFeature;
import tools.jackson.databind.ObjectMapper;
import tools.jackson.databind.SerializationFeature;
import tools.jackson.databind.json.JsonMapper;

/**
 * A lab's directory: {@code /run/weft-lab/NAME} for root, otherwise {@code
 * ${XDG_RUNTIME_DIR:-/tmp}/weft-lab-UID/NAME}, where the launcher reads the file "holder".
 */
final class LabDirectory {
  /** The directory of {@code ip netns}. */
  static final Path NAMED_NAMESPACES = Path.of("/run/netns");

  /** A valid lab name, which is short enough to be part of device, namespace and socket names. */
  private static final Pattern NAME = Pattern.compile("[a-z0-9][a-z0-9-]{0,15}");

  private static final String STATE = "state.json";
  private static final String LOCK = "lock";
  private static final String HOLDER = "holder";
  private static final Set<PosixFilePermission> OWNER_ONLY =
      PosixFilePermissions.fromString("rwx------");
  private static final ObjectMapper MAPPER =
      JsonMapper.builder()
          .enable(SerializationFeature.INDENT_OUTPUT)
          .enable(DeserializationFeature.FAIL_ON_UNKNOWN_PROPERTIES)
          .disable(DeserializationFeature.FAIL_ON_NULL_FOR_PRIMITIVES)
          .build();

  private final Path root;
  private final String name;
  private final boolean machineRoot;

  LabDirectory(Path root, String name, boolean machineRoot) {
    if (!NAME.matcher(name).matches()) {
      throw new ApiException(
          ErrorKind.USAGE,
          "invalid lab name '" + name + "': use up to 16 characters from a-z, 0-9 and -");
    }
    this.root = root;
    this.name = name;
    this.machineRoot = machineRoot;
  }

  /** The directory for the current user. */
  static LabDirectory of(String name) {
    long outerUser = outerUser();
    if (outerUser == 0) {
      return new LabDirectory(Path.of("/run/weft-lab"), name, !mapsOneUser());
    }
    String runtime = System.getenv("XDG_RUNTIME_DIR");
    Path base = Path.of(runtime == null || runtime.isEmpty() ? "/tmp" : runtime);
    return new LabDirectory(base.resolve("weft-lab-" + outerUser), name, false);
  }

  /**
   * Whether this user namespace maps only one user, as the launcher's does. Later commands do not
   * see its mounts.
   */
  private static boolean mapsOneUser() {
    try {
      return Files.readString(Path.of("/proc/self/uid_map")).strip().matches("0\\s+0\\s+1");
    } catch (IOException e) {
      throw new UncheckedIOException("/proc is not readable", e);
    }
  }

  /** Our UID outside the user namespace (user_namespaces(7)). */
  private static long outerUser() {
    try {
      long inner = ((Number) Files.getAttribute(Path.of("/proc/self"), "unix:uid")).longValue();
      for (String line : Files.readAllLines(Path.of("/proc/self/uid_map"))) {
        String[] range = line.strip().split("\\s+", -1);
        long first = Long.parseLong(range[0]);
        if (inner >= first && inner < first + Long.parseLong(range[2])) {
          return inner - first + Long.parseLong(range[1]);
        }
      }
      return inner;
    } catch (IOException e) {
      throw new UncheckedIOException("/proc is not readable", e);
    }
  }

  String name() {
    return name;
  }

  /** Whether namespaces can be given names under /run/netns. */
  boolean machineRoot() {
    return machineRoot;
  }

  Path path() {
    return root.resolve(name);
  }

  Path host(int host) {
    return path().resolve("h" + host);
  }

  Path socket(int host) {
    return host(host).resolve("weft.sock");
  }

  Path config(int host) {
    return host(host).resolve("weft.yaml");
  }

  LabClock clock(int host) {
    return new LabClock(host(host).resolve("clock"));
  }

  LabDisk disk(int host) {
    return new LabDisk(dataBeside(socket(host).toString()));
  }

  /** All host disks, including those missing from the saved state. */
  List<LabDisk> disks() {
    return IntStream.rangeClosed(1, LabNetwork.MAX_HOSTS)
        .mapToObj(this::disk)
        .filter(LabDisk::exists)
        .toList();
  }

  Path log(int host) {
    return logBeside(socket(host).toString());
  }

  /** The log of the agent that has this socket. */
  static Path logBeside(String socket) {
    return Path.of(socket).resolveSibling("agent.log");
  }

  /** The data directory of the agent that has this socket. */
  static Path dataBeside(String socket) {
    return Path.of(socket).resolveSibling("data");
  }

  boolean exists() {
    return Files.exists(path(), LinkOption.NOFOLLOW_LINKS);
  }

  /** Creates the directory and its parent, private to this user. */
  void create() throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      Files.createDirectories(root.getParent());
      Files.createDirectory(root, PosixFilePermissions.asFileAttribute(OWNER_ONLY));
    }
    if (Files.isSymbolicLink(root)
        || !Files.getOwner(root).equals(Files.getOwner(Path.of("/proc/self")))) {
      // Another user may have created it first under a world-writable parent.
      throw new ApiException(
          ErrorKind.NOT_PERMITTED,
          root + " is owned by another user: remove it or set XDG_RUNTIME_DIR");
    }
    Files.createDirectory(path(), PosixFilePermissions.asFileAttribute(OWNER_ONLY));
  }

  /** Excludes other commands on this lab until closed. */
  FileChannel lock() throws IOException {
    FileChannel channel =
        FileChannel.open(path().resolve(LOCK), StandardOpenOption.CREATE, StandardOpenOption.WRITE);
    try {
      channel.lock();
      return channel;
    } catch (IOException | RuntimeException e) {
      channel.close();
      throw e;
    }
  }

  void write(LabState state) throws IOException {
    StateFiles.replace(path().resolve(STATE), MAPPER.writeValueAsBytes(state));
    LabState.Namespace wire = state.wire();
    if (wire != null) {
      StateFiles.replace(
          path().resolve(HOLDER),
          Integer.toString(wire.holder().pid())
              .getBytes(java.nio.charset.StandardCharsets.US_ASCII));
    }
  }

  /** The saved state; empty if missing or unreadable. */
  Optional<LabState> read() {
    try {
      return Optional.of(
          MAPPER.readValue(Files.readAllBytes(path().resolve(STATE)), LabState.class));
    } catch (IOException | JacksonException _) {
      return Optional.empty();
    }
  }

  /** The bind mount of a host's namespace; only root creates it. */
  Path boundNamespace(String suffix) {
    return NAMED_NAMESPACES.resolve(boundPrefix() + suffix);
  }

  private String boundPrefix() {
    return "weft-" + name + "-";
  }

  /** This lab's named namespaces, including those missing from the saved state. */
  List<Path> boundNamespaces() throws IOException {
    Pattern ours = Pattern.compile(Pattern.quote(boundPrefix()) + "(wire|(h|nat|carrier)\\d+)");
    try (Stream<Path> files = Files.list(NAMED_NAMESPACES)) {
      return files.filter(file -> ours.matcher(file.getFileName().toString()).matches()).toList();
    } catch (NoSuchFileException e) {
      return List.of();
    }
  }

  /** Deletes the directory recursively, and its parent if empty. */
  void delete() throws IOException {
    if (exists()) {
      try (Stream<Path> files = Files.walk(path())) {
        for (Path file : files.sorted(Comparator.reverseOrder()).toList()) {
          Files.deleteIfExists(file);
        }
      }
    }
    try {
      Files.deleteIfExists(root);
    } catch (DirectoryNotEmptyException e) {
      // Another lab still uses it.
      return;
    }
  }
}
