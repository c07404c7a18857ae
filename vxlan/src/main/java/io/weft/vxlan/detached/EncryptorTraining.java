package io.weft.vxlan.detached;

import io.weft.vxlan.ffi.Descriptors;
import io.weft.vxlan.ffi.Processes;
import io.weft.vxlan.kernel.LinuxKernel;
import io.weft.vxlan.user.CryptoLadder;
import io.weft.vxlan.user.Tuning;
import java.io.IOException;
import java.lang.invoke.MethodHandles;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.List;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;

/**
 * Makes the cache from which encryptors start (decision 0058), by doing what of a start needs no
 * privilege.
 */
public final class EncryptorTraining {
  private static final String CLASS = ".class";

  private EncryptorTraining() {}

  /**
   * Makes it beside this module's jar, in the place of any older one; nothing where classes lie in
   * folders.
   *
   * @throws IOException when it was not made; encryptors start without it then
   */
  public static void makeCache() throws IOException, InterruptedException {
    EncryptorCode code = EncryptorCode.here();
    if (!code.isOneJar()) {
      return;
    }
    try (DirectoryStream<Path> former =
        Files.newDirectoryStream(code.cache().resolveSibling("."), "encryptor-*.aot*")) {
      for (Path cache : former) {
        Files.delete(cache);
      }
    }
    Path unfinished = Path.of(code.cache() + ".new");
    List<String> flags =
        List.of(
            "-XX:AOTCacheOutput=" + unfinished,
            // No profiles: by them each start would compile what only a start needs.
            "-XX:TieredStopAtLevel=1",
            // No machine code: an image may run on another processor than it was built on.
            "-XX:+UnlockDiagnosticVMOptions",
            "-XX:-AOTAdapterCaching");
    Process training =
        new ProcessBuilder(code.java(flags, EncryptorTraining.class)).inheritIO().start();
    if (training.waitFor() != 0) {
      Files.deleteIfExists(unfinished);
      throw new IOException("the encryptor's training ended with " + training.exitValue());
    }
    // The JVM keeps it to its owner; an agent need not be who has installed it.
    Files.setPosixFilePermissions(unfinished, Files.getPosixFilePermissions(code.path()));
    Files.move(unfinished, code.cache(), StandardCopyOption.ATOMIC_MOVE);
  }

  /** Not for people. */
  public static void main(String[] args) throws IOException, ReflectiveOperationException {
    MethodHandles.lookup().ensureInitialized(Processes.class);
    MethodHandles.lookup().ensureInitialized(Descriptors.class);
    var _ = CryptoLadder.choose(Tuning.FASTEST).orElseThrow();
    try (LinuxKernel kernel = LinuxKernel.open()) {
      kernel.dump();
    }
    try (JarFile jar = new JarFile(EncryptorCode.here().path().toFile())) {
      for (JarEntry entry : Collections.list(jar.entries())) {
        String name = entry.getName();
        if (name.startsWith("io/") && name.endsWith(CLASS)) {
          String type = name.substring(0, name.length() - CLASS.length()).replace('/', '.');
          Class.forName(type, false, EncryptorTraining.class.getClassLoader());
        }
      }
    }
  }
}
