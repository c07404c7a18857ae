package io.weft.vxlan.detached;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.jspecify.annotations.Nullable;

/** The flags of every JVM that Weft starts (design/runtime.md). The launcher has a copy. */
public final class JvmFlags {
  /** The flags that all JVMs share. An AOT cache works only if its training run used them too. */
  public static final List<String> COMMON =
      List.of(
          "--enable-native-access=ALL-UNNAMED",
          "--sun-misc-unsafe-memory-access=allow",
          "-Xlog:disable",
          "-XX:+UseCompactObjectHeaders",
          "-XX:+UnlockDiagnosticVMOptions",
          "-XX:ArchiveRelocationMode=0",
          "-XX:-AOTRecordTraining",
          "-XX:-AOTReplayTraining",
          "-XX:-AOTAdapterCaching",
          "-XX:AsyncDeflationInterval=10000",
          "-XX:ServiceThreadCleanupInterval=60000",
          "-XX:+UseSerialGC");

  /** Names the directory of AOT caches; set only if they match the installed jars. */
  public static final String CACHES_PROPERTY = "weft.caches";

  private JvmFlags() {}

  /** The flags that select a cache and pass its directory on; none if there is no such cache. */
  public static List<String> cache(@Nullable String directory, String name) {
    String file = directory + "/" + name + ".aot";
    return directory != null && Files.isReadable(Path.of(file))
        ? List.of("-D" + CACHES_PROPERTY + "=" + directory, "-XX:AOTCache=" + file)
        : List.of();
  }
}
