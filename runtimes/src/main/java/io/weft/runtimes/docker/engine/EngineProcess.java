package io.weft.runtimes.docker.engine;

import io.weft.linux.process.ProcessArguments;
import java.io.File;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import tools.jackson.databind.JsonNode;

/**
 * The running dockerd's settings and files. Unlike its API, they are available while it boots.
 *
 * @param directory its directory in {@code /proc}
 * @param words its command line
 */
record EngineProcess(Path directory, List<String> words) {
  /** A line of {@code /proc/net/unix} for an accepted connection, with its inode and path. */
  private static final Pattern ACCEPTED = Pattern.compile(" 0001 03 +([1-9][0-9]*) (/.*)");

  /** The same for a listening socket. */
  private static final Pattern LISTENING =
      Pattern.compile(" 00010000 0001 01 +([1-9][0-9]*) (/.*)");

  static EngineProcess of(Path directory) throws IOException {
    String commandLine = String.join("\0", ProcessArguments.of(directory));
    return new EngineProcess(directory, List.of(commandLine.split("[\0=]", -1)));
  }

  /** A path in the engine's mount namespace. The agent's may lack it, or have it read-only. */
  Path path(String absolute) throws IOException {
    return view().path(absolute);
  }

  boolean isDockerd() {
    return words.stream().anyMatch(word -> word.contains("dockerd"));
  }

  MountView view() {
    return new MountView(directory);
  }

  /** The values of a setting, from its flags and then from daemon.json. */
  Stream<String> setting(String name) throws IOException {
    Path config = path(flags("config-file").findFirst().orElse("/etc/docker/daemon.json"));
    JsonNode value =
        Files.exists(config)
            ? Engine.parse(Files.readAllBytes(config)).path(name)
            : Engine.JSON.missingNode();
    Stream<JsonNode> values =
        value.isString() || value.isBoolean() ? Stream.of(value) : value.valueStream();
    return Stream.concat(flags(name), values.map(item -> item.asString("")));
  }

  /** The engine's data directory. */
  String dataRoot() throws IOException {
    return configuredRoot() + remappedDirectory().map(name -> "/" + name).orElse("");
  }

  private String configuredRoot() throws IOException {
    return setting("data-root").findFirst().orElse("/var/lib/docker");
  }

  /**
   * The subdirectory UID.GID that holds the data under userns-remap. Those of earlier mappings
   * remain, but each start modifies only the current one.
   */
  Optional<String> remappedDirectory() throws IOException {
    if (setting("userns-remap").allMatch(String::isEmpty)) {
      return Optional.empty();
    }
    try (Stream<Path> entries = Files.list(path(configuredRoot()))) {
      return entries
          .map(Path::toFile)
          .filter(entry -> entry.getName().matches("[0-9]{1,9}\\.[0-9]{1,9}"))
          .max(Comparator.comparingLong(File::lastModified))
          .map(File::getName);
    }
  }

  /** A boolean setting, if it is given. A flag without a value is followed by another word. */
  Optional<Boolean> toggle(String name) throws IOException {
    if (!isDockerd()) {
      throw new IOException(directory + " is not the Docker engine");
    }
    return setting(name).reduce((_, last) -> last).map(value -> !value.matches("(?i)0|f|false"));
  }

  /**
   * Whether this process holds a connection that it accepted on a Unix socket of this file name.
   */
  boolean hasAccepted(String socketName) throws IOException {
    // Only the name is compared, because /run is also /var/run, and may be mounted elsewhere.
    return holds(ACCEPTED, bound -> bound.endsWith("/" + socketName));
  }

  /** Whether this process holds the listener of a socket file, which systemd may have bound. */
  boolean listensOn(Path socket) throws IOException {
    return holds(LISTENING, bound -> isSameFile(bound, socket));
  }

  private boolean isSameFile(String inside, Path file) {
    try {
      return Files.isSameFile(path(inside), file);
    } catch (IOException _) {
      return false;
    }
  }

  private boolean holds(Pattern state, Predicate<String> boundPath) throws IOException {
    Set<String> sockets =
        state
            .matcher(Files.readString(directory.resolve("net/unix"), StandardCharsets.ISO_8859_1))
            .results()
            .filter(line -> boundPath.test(line.group(2)))
            .map(line -> "socket:[" + line.group(1) + "]")
            .collect(Collectors.toSet());
    if (sockets.isEmpty()) {
      return false;
    }
    try (Stream<Path> descriptors = Files.list(directory.resolve("fd"))) {
      return descriptors.map(EngineProcess::target).anyMatch(sockets::contains);
    }
  }

  private static String target(Path descriptor) {
    try {
      return Files.readSymbolicLink(descriptor).toString();
    } catch (IOException _) {
      return ""; // closed since the listing
    }
  }

  private Stream<String> flags(String name) {
    return IntStream.range(1, words.size())
        .filter(i -> words.get(i - 1).equals("--" + name))
        .mapToObj(words::get);
  }
}
