package io.weft.chaos.containers;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import java.util.stream.Stream;
import org.apache.commons.io.FileUtils;

/**
 * The agents' sockets, data and logs, shared with the containers.
 *
 * @param folder has a subdirectory per host
 */
record SharedFiles(Path folder) {
  private static final String SOCKETS = "run";
  private static final String DATA = "data";
  private static final String LOGS = "log";
  private static final String LOG = "weft.log";

  /** Creates an empty temporary directory. */
  static SharedFiles create() {
    try {
      return new SharedFiles(Files.createTempDirectory("weft-chaos-"));
    } catch (IOException e) {
      throw new ApiException(ErrorKind.REFUSED, "cannot create a directory: " + e.getMessage(), e);
    }
  }

  /** A host's local directories, by their paths in its container. */
  Map<String, Path> of(String host) {
    try {
      return Map.of(
          "/run/weft", Files.createDirectories(folder.resolve(host).resolve(SOCKETS)),
          "/var/lib/weft", Files.createDirectories(data(host)),
          "/var/log", Files.createDirectories(folder.resolve(host).resolve(LOGS)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  Path socket(String host) {
    return folder.resolve(host).resolve(SOCKETS).resolve("weft.sock");
  }

  Path data(String host) {
    return folder.resolve(host).resolve(DATA);
  }

  Path log(String host) {
    return folder.resolve(host).resolve(LOGS).resolve(LOG);
  }

  /** The last line of each agent's log, to explain why an agent did not start. */
  String lastWords() {
    StringBuilder words = new StringBuilder();
    try (Stream<Path> hosts = Files.list(folder)) {
      for (String host : hosts.map(path -> path.getFileName().toString()).sorted().toList()) {
        if (Files.exists(log(host)) && Files.size(log(host)) > 0) {
          String last = Files.readAllLines(log(host)).getLast();
          words.append("\n").append(host).append(": ").append(last);
        }
      }
    } catch (IOException e) {
      return words.toString();
    }
    return words.toString();
  }

  void remove() {
    try {
      FileUtils.deleteDirectory(folder.toFile());
    } catch (IOException e) {
      throw new UncheckedIOException("cannot remove " + folder, e);
    }
  }
}
