package io.weft.vxlan.detached;

import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import java.util.zip.CRC32;

/**
 * What an encryptor's JVM runs.
 *
 * @param path this module's jar, or the folder of its classes
 * @param checksum of the jar
 */
record EncryptorCode(Path path, long checksum) {
  private static final Pattern ON_ARCHIVES = Pattern.compile("[Ss]hare|Archive|AOT|@");

  /** That of this process. */
  static EncryptorCode here() throws IOException {
    Path path =
        Path.of(
            URI.create(
                EncryptorMain.class
                    .getProtectionDomain()
                    .getCodeSource()
                    .getLocation()
                    .toString()));
    CRC32 crc = new CRC32();
    if (Files.isRegularFile(path)) {
      crc.update(Files.readAllBytes(path));
    }
    return new EncryptorCode(path, crc.getValue());
  }

  /** Differs where the jar or the JDK does. */
  String build() {
    return "%08x/%s".formatted(checksum, Runtime.version());
  }

  /**
   * Where its classes lie loaded and linked (JEP 483), if {@link EncryptorTraining} was run. The
   * name is the build's, so that no other build's classes can be taken for these.
   */
  Path cache() {
    return path.resolveSibling("encryptor-" + build().replace('/', '-') + ".aot");
  }

  /** A command: java, these flags, those that each encryptor has, and that class. */
  List<String> java(List<String> flags, Class<?> main) {
    List<String> command = new ArrayList<>();
    command.add(System.getProperty("java.home") + "/bin/java");
    command.addAll(flags);
    command.addAll(
        List.of(
            "--enable-native-access=ALL-UNNAMED",
            "-XX:+UseSerialGC",
            "-XX:-UsePerfData",
            "-Xms12m",
            "-Xmn4m",
            "-Xmx512m",
            "-cp",
            classPath(),
            main.getName()));
    return command;
  }

  /** Not where the environment gives each JVM flags on archives: with both it would not start. */
  boolean canStartFromCache() {
    return isOneJar()
        && Files.isReadable(cache())
        && Stream.of("JAVA_TOOL_OPTIONS", "JDK_JAVA_OPTIONS", "_JAVA_OPTIONS")
            .map(name -> System.getenv().getOrDefault(name, ""))
            .noneMatch(ON_ARCHIVES.asPredicate());
  }

  /** Whether a cache can stand for its classes: the JVM keeps none of those in folders. */
  boolean isOneJar() {
    return Files.isRegularFile(path) && folders().isEmpty();
  }

  /**
   * It needs no library; but classes in folders may stand in for ours, as they do in this process.
   */
  private String classPath() {
    return Stream.concat(folders().stream(), Stream.of(path))
        .map(entry -> entry.toAbsolutePath().toString())
        .collect(Collectors.joining(":"));
  }

  private static List<Path> folders() {
    return Stream.of(System.getProperty("java.class.path").split(":", -1))
        .filter(entry -> !entry.isEmpty())
        .map(Path::of)
        .filter(Files::isDirectory)
        .toList();
  }
}
