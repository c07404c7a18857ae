package io.weft.node.startup;

import java.io.BufferedOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassFileVersion;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeTransform;
import java.nio.file.DirectoryStream;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardCopyOption;
import java.util.Collections;
import java.util.jar.JarFile;
import java.util.jar.JarOutputStream;
import java.util.jar.Manifest;
import java.util.regex.Pattern;
import java.util.zip.Deflater;
import java.util.zip.ZipEntry;

/**
 * Copies of the jars whose classes the JVM would not cache (design/runtime.md): signed jars lose
 * their signatures, and Java 5 classes gain stack maps.
 */
public final class CacheableJars {
  /** JAR File Specification, "Signed JAR File". */
  private static final Pattern SIGNATURE = Pattern.compile("META-INF/[^/]+\\.(SF|DSA|RSA|EC)");

  private CacheableJars() {}

  /** Copies jars from the first argument's directory into the second's, creating it. */
  public static void main(String[] args) throws IOException {
    Path copies = Files.createDirectories(Path.of(args[1]));
    try (DirectoryStream<Path> jars = Files.newDirectoryStream(Path.of(args[0]), "*.jar")) {
      for (Path jar : jars) {
        if (isToBeCopied(jar)) {
          copy(jar, copies.resolve(jar.getFileName()));
        }
      }
    }
  }

  /**
   * Whether a jar needs a cacheable copy. Signatures stay on Oracle's JDK, which accepts ciphers
   * only from signed providers.
   */
  private static boolean isToBeCopied(Path jar) throws IOException {
    return isJava5(jar)
        || (!System.getProperty("java.vendor").startsWith("Oracle") && isSigned(jar));
  }

  private static boolean isJava5(Path jar) {
    return jar.getFileName().toString().startsWith("picocli-");
  }

  /** Whether the jar has a signature, valid or not. */
  static boolean isSigned(Path jar) throws IOException {
    try (JarFile file = new JarFile(jar.toFile(), false)) {
      return file.stream().anyMatch(entry -> SIGNATURE.matcher(entry.getName()).matches());
    }
  }

  /**
   * Writes the copy atomically.
   *
   * @throws SecurityException if an entry does not match the jar's signature
   */
  static void copy(Path jar, Path copy) throws IOException {
    Path unfinished = copy.resolveSibling(copy.getFileName() + ".new");
    try {
      try (JarFile from = new JarFile(jar.toFile(), true);
          OutputStream to = Files.newOutputStream(unfinished)) {
        write(from, to, isJava5(jar));
      }
      Files.setPosixFilePermissions(unfinished, Files.getPosixFilePermissions(jar));
      Files.move(unfinished, copy, StandardCopyOption.ATOMIC_MOVE);
    } finally {
      Files.deleteIfExists(unfinished);
    }
  }

  private static void write(JarFile from, OutputStream file, boolean java5) throws IOException {
    Manifest withoutDigests = new Manifest();
    withoutDigests.getMainAttributes().putAll(from.getManifest().getMainAttributes());
    try (JarOutputStream to = new JarOutputStream(new BufferedOutputStream(file), withoutDigests)) {
      to.setLevel(Deflater.BEST_SPEED);
      for (ZipEntry entry : Collections.list(from.entries())) {
        String name = entry.getName();
        if (!name.equals(JarFile.MANIFEST_NAME) && !SIGNATURE.matcher(name).matches()) {
          to.putNextEntry(new ZipEntry(name));
          try (InputStream content = from.getInputStream(entry)) {
            byte[] bytes = content.readAllBytes();
            to.write(java5 && name.endsWith(".class") ? withStackMaps(bytes) : bytes);
          }
        }
      }
    }
  }

  private static byte[] withStackMaps(byte[] bytes) {
    ClassFile format =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(CacheableJars.class.getClassLoader())));
    ClassModel model = format.parse(bytes);
    if (model.majorVersion() >= ClassFile.JAVA_6_VERSION) {
      return bytes;
    }
    return format.transformClass(
        model,
        ClassTransform.transformingMethodBodies(CodeTransform.ACCEPT_ALL)
            .andThen((builder, element) ->
                builder.with(
                    element instanceof ClassFileVersion
                        ? ClassFileVersion.of(ClassFile.JAVA_7_VERSION, 0)
                        : element)));
  }
}
