package io.weft.raft.patch;

import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeTransform;
import java.lang.classfile.MethodModel;
import java.util.function.Consumer;
import java.util.function.Predicate;

/** A patch of specific classes, which fails unless it changes the expected number of sites. */
abstract class ClassPatch implements Patch {
  @Override
  public final byte[] apply(ClassFile classFile, ClassModel model, byte[] original) {
    if (!concerns(Patch.nameOf(model))) {
      return original;
    }
    Hits hits = new Hits();
    byte[] patched = classFile.transformClass(model, transform(Patch.nameOf(model), hits));
    if (hits.count != expectedHits(Patch.nameOf(model))) {
      throw new IllegalStateException(
          name()
              + " changed "
              + hits.count
              + " places of "
              + Patch.nameOf(model)
              + ", expected "
              + expectedHits(Patch.nameOf(model))
              + ": is this another version of Atomix?");
    }
    return patched;
  }

  /** Whether to patch this class. */
  abstract boolean concerns(String className);

  /** The number of sites that the transform must change. */
  int expectedHits(String className) {
    return 1;
  }

  /** The transform must count each changed site. */
  abstract ClassTransform transform(String className, Hits hits);

  static final class Hits {
    private int count;

    void hit() {
      count++;
    }
  }

  /** Changes the code of the methods that match. */
  static ClassTransform inMethods(Predicate<MethodModel> which, CodeTransform change) {
    return ClassTransform.transformingMethodBodies(which, change);
  }

  /** Puts code before a method's first instruction. */
  static CodeTransform first(Hits hits, Consumer<CodeBuilder> prologue) {
    return new CodeTransform() {
      @Override
      public void atStart(CodeBuilder code) {
        hits.hit();
        prologue.accept(code);
      }

      @Override
      public void accept(CodeBuilder code, CodeElement element) {
        code.with(element);
      }
    };
  }

  /** Adds a method to a class that lacks it. */
  static ClassTransform adding(Hits hits, Consumer<ClassBuilder> method) {
    return ClassTransform.endHandler(builder -> {
      hits.hit();
      method.accept(builder);
    });
  }

  /** Matches a method by name and descriptor. */
  static Predicate<MethodModel> named(String name, String descriptor) {
    return method ->
        method.methodName().equalsString(name) && method.methodType().equalsString(descriptor);
  }
}
