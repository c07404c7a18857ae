package io.weft.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.net.URISyntaxException;
import java.net.URL;
import java.net.URLClassLoader;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import picocli.CommandLine;

class CacheableJarsTest {
  private static final String SIGNED_CLASS = "org/bouncycastle/asn1/cms/ContentInfo.class";

  private final Path jars;
  private final Path copies;
  private final Path signed;

  CacheableJarsTest(@TempDir Path folder) throws Exception {
    jars = Files.createDirectory(folder.resolve("lib"));
    copies = folder.resolve("unsigned");
    signed = Files.copy(jarOf("org.bouncycastle.asn1.cms.ContentInfo"), jars.resolve("signed.jar"));
    Files.copy(jarOf("org.slf4j.Logger"), jars.resolve("plain.jar"));
  }

  private static Path jarOf(String type) throws ClassNotFoundException, URISyntaxException {
    return Path.of(Class.forName(type).getProtectionDomain().getCodeSource().getLocation().toURI());
  }

  private void copyAll() throws IOException {
    assumeFalse(
        System.getProperty("java.vendor").startsWith("Oracle"), "this JDK wants signatures");
    CacheableJars.main(new String[] {jars.toString(), copies.toString()});
  }

  private static List<String> classes(JarFile jar) {
    return jar.stream()
        .filter(entry -> entry.getName().endsWith(".class"))
        .map(entry -> entry.getName() + " " + entry.getCrc())
        .toList();
  }

  @Test
  void java5ClassesAreUpgradedAndStillVerify() throws Exception {
    Path jar =
        Path.of(CommandLine.class.getProtectionDomain().getCodeSource().getLocation().toURI());
    Path copy = jars.resolve("copy.jar");
    CacheableJars.copy(jar, copy);
    try (var file = new JarFile(copy.toFile());
        var loader =
            new URLClassLoader(
                new URL[] {copy.toUri().toURL()}, ClassLoader.getPlatformClassLoader())) {
      var classes = file.stream().filter(e -> e.getName().matches("picocli/.*class")).toList();
      assertThat(classes).isNotEmpty();
      for (var entry : classes) {
        var model = ClassFile.of().parse(file.getInputStream(entry).readAllBytes());
        assertThat(model.majorVersion()).isEqualTo(ClassFile.JAVA_7_VERSION);
        Class.forName(model.thisClass().asInternalName().replace('/', '.'), true, loader);
      }
    }
  }

  @Test
  void onlyASignedJarIsCopiedAndLosesNothingButItsSignature() throws IOException {
    copyAll();

    Path copy = copies.resolve("signed.jar");
    assertThat(copies.toFile().list()).containsExactly("signed.jar");
    assertThat(CacheableJars.isSigned(copy)).isFalse();
    try (JarFile before = new JarFile(signed.toFile());
        JarFile after = new JarFile(copy.toFile())) {
      assertThat(classes(after)).isNotEmpty().isEqualTo(classes(before));
      assertThat(after.isMultiRelease()).isTrue();
      assertThat(after.getManifest().getMainAttributes())
          .isEqualTo(before.getManifest().getMainAttributes());
    }
  }

  @Test
  void aJarThatIsNotAsItWasSignedGetsNoCopy() throws IOException {
    try (FileSystem inside = FileSystems.newFileSystem(signed)) {
      Files.write(inside.getPath(SIGNED_CLASS), new byte[] {1});
    }

    Path copy = Files.createDirectory(copies).resolve("signed.jar");

    assertThatThrownBy(() -> CacheableJars.copy(signed, copy))
        .isInstanceOf(SecurityException.class);
    assertThat(copies).isEmptyDirectory();
  }
}
