package io.weft.node.startup;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeFalse;

import java.io.IOException;
import java.net.URISyntaxException;
import java.nio.file.FileSystem;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.jar.JarFile;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class UnsignedJarsTest {
  private static final String SIGNED_CLASS = "org/bouncycastle/asn1/cms/ContentInfo.class";

  private final Path jars;
  private final Path copies;
  private final Path signed;

  UnsignedJarsTest(@TempDir Path folder) throws Exception {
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
    UnsignedJars.main(new String[] {jars.toString(), copies.toString()});
  }

  private static List<String> classes(JarFile jar) {
    return jar.stream()
        .filter(entry -> entry.getName().endsWith(".class"))
        .map(entry -> entry.getName() + " " + entry.getCrc())
        .toList();
  }

  @Test
  void onlyASignedJarIsCopiedAndLosesNothingButItsSignature() throws IOException {
    copyAll();

    Path copy = copies.resolve("signed.jar");
    assertThat(copies.toFile().list()).containsExactly("signed.jar");
    assertThat(UnsignedJars.isSigned(copy)).isFalse();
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

    assertThatThrownBy(() -> UnsignedJars.copy(signed, copy)).isInstanceOf(SecurityException.class);
    assertThat(copies).isEmptyDirectory();
  }
}
