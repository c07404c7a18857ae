package io.weft.raft.patch;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;

/** A patch to Atomix's class files. */
public interface Patch {
  /** Identifies the patch in build errors and in tests that omit it. */
  default String name() {
    return getClass().getSimpleName();
  }

  /**
   * Returns the patched class, or the original bytes if the patch does not apply.
   *
   * @throws IllegalStateException if the target class does not look as expected
   */
  byte[] apply(ClassFile classFile, ClassModel model, byte[] original);

  /** The class's name as in {@code Class.getName()}. */
  static String nameOf(ClassModel model) {
    return model.thisClass().asInternalName().replace('/', '.');
  }
}
