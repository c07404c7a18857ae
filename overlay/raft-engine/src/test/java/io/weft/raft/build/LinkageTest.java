package io.weft.raft.build;

import static org.assertj.core.api.Assertions.assertThat;

import io.atomix.protocols.raft.impl.RaftContext;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.FieldRefEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.net.URL;
import java.net.URLClassLoader;
import java.util.HashMap;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

/**
 * Atomix's classes were compiled against its own storage, and run on ours. What is missing there
 * the JVM says only when it gets to the call, and a rare path may be years away.
 */
class LinkageTest {
  /**
   * Called only from methods that Weft never calls: {@code RaftContext.delete}, and what names a
   * primitive's types to Kryo.
   */
  private static final Set<String> NEVER_CALLED =
      Set.of(
          "RaftStorage.deleteLog",
          "RaftStorage.deleteMetaStore",
          "RaftStorage.deleteSnapshotStore",
          "RaftStorage.unlock",
          "EntryCodec.<init>",
          "EntryCodec.builder");

  private final URLClassLoader output =
      new URLClassLoader(
          new URL[] {RaftContext.class.getProtectionDomain().getCodeSource().getLocation()},
          ClassLoader.getPlatformClassLoader());

  private final Map<String, Optional<ClassModel>> known = new HashMap<>();

  @AfterEach
  void close() throws IOException {
    output.close();
  }

  @Test
  void allThatTheRepackagedClassesCallIsThere() throws IOException {
    TreeSet<String> missing = new TreeSet<>();
    for (byte[] bytes : Repackage.needed(output).values()) {
      for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
        if (entry instanceof MemberRefEntry member) {
          String owner = member.owner().asInternalName();
          if (!has(owner, member)) {
            missing.add(
                owner.substring(owner.lastIndexOf('/') + 1) + "." + member.name().stringValue());
          }
        }
      }
    }
    assertThat(missing).isEqualTo(NEVER_CALLED);
  }

  /** As the JVM looks for it: in the class, and in all that it extends and implements. */
  private boolean has(String owner, MemberRefEntry member) {
    ClassModel type = find(owner).orElse(null);
    if (type == null) {
      return owner.startsWith("[") || Repackage.LEFT_OUT.stream().anyMatch(owner::startsWith);
    }
    boolean own =
        member instanceof FieldRefEntry
            ? type.fields().stream()
                .anyMatch(
                    f -> f.fieldName().equals(member.name()) && f.fieldType().equals(member.type()))
            : type.methods().stream()
                .anyMatch(m ->
                    m.methodName().equals(member.name()) && m.methodType().equals(member.type()));
    return own
        || type.superclass().map(ClassEntry::asInternalName).filter(s -> has(s, member)).isPresent()
        || type.interfaces().stream().anyMatch(i -> has(i.asInternalName(), member));
  }

  private Optional<ClassModel> find(String name) {
    return known.computeIfAbsent(name, this::read);
  }

  private Optional<ClassModel> read(String name) {
    ClassLoader loader =
        name.startsWith("io/atomix/") ? output : LinkageTest.class.getClassLoader();
    try (InputStream in = loader.getResourceAsStream(name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
