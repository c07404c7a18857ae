package io.weft.testing;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.ClassModel;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;
import java.lang.invoke.MethodType;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * A fault planted into the product.
 *
 * @param name what is wrong, in words
 * @param edits what is changed
 */
public record Mutant(String name, List<Edit> edits) {
  /** Copies the list. */
  public Mutant {
    edits = List.copyOf(edits);
  }

  /** With these changes. */
  public static Mutant of(String name, Edit... edits) {
    return new Mutant(name, List.of(edits));
  }

  @Override
  public String toString() {
    return name;
  }

  /** A change of one method. */
  public sealed interface Edit {
    /** The class, with dots. */
    String type();

    /** The method's name, with its descriptor where others are called so, or its beginning. */
    String method();
  }

  /** The method does nothing; what it answers is 0, false or an empty list. */
  public record DoesNothing(String type, String method) implements Edit {}

  /**
   * The method, which answers nothing, does nothing while a condition holds.
   *
   * @param condition a static boolean method of the owner's, without parameters
   */
  public record DoesNothingWhen(String type, String method, Class<?> owner, String condition)
      implements Edit {}

  /** The method answers this number. */
  public record Answers(String type, String method, long number) implements Edit {}

  /** Calls of this name in the method, all of them boolean, answer this. */
  public record CallAnswers(String type, String method, String call, boolean answer)
      implements Edit {}

  /** Calls of this name in the method, which take a long and answer one, answer what they take. */
  public record CallEchoes(String type, String method, String call) implements Edit {}

  /** Calls of this name in the method, which take and answer nothing, are not made. */
  public record CallIsLost(String type, String method, String call) implements Edit {}

  /** The method does not store into this field. */
  public record StoreIsLost(String type, String method, String field) implements Edit {}

  /** The method reads this field, a long, as one more than it is. */
  public record FieldIsOneMore(String type, String method, String field) implements Edit {}

  /**
   * In place of the method, a static one of the same name and parameters runs.
   *
   * @param owner its class; it must be on the class path of who runs the product
   */
  public record RunsInstead(String type, String method, Class<?> owner) implements Edit {}

  /** Calls of this name in the method, all of them static, go to a method like it of this class. */
  public record CallGoesTo(String type, String method, String call, Class<?> owner)
      implements Edit {}

  /**
   * Changes a class if it is one of those that are to be changed.
   *
   * @param type its name, with dots
   * @param bytes the class file
   * @param loader knows the classes that it names
   */
  public byte[] applyTo(String type, byte[] bytes, ClassLoader loader) {
    byte[] changed = bytes;
    for (Edit edit : edits) {
      if (edit.type().equals(type)) {
        changed = apply(edit, changed, loader);
      }
    }
    return changed;
  }

  private byte[] apply(Edit edit, byte[] bytes, ClassLoader loader) {
    ClassFile file =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(loader)));
    ClassModel model = file.parse(bytes);
    int[] changes = {0};
    ClassTransform transform =
        (builder, element) -> {
          if (element instanceof MethodModel method
              && (method.methodName().stringValue() + method.methodType().stringValue())
                  .startsWith(edit.method())
              && method.code().isPresent()) {
            builder.transformMethod(
                method,
                (methodBuilder, part) -> {
                  if (part instanceof CodeModel code) {
                    methodBuilder.withCode(b -> changes[0] += write(edit, method, code, b));
                  } else {
                    methodBuilder.with(part);
                  }
                });
          } else {
            builder.with(element);
          }
        };
    byte[] changed = file.transformClass(model, transform);
    if (changes[0] == 0) {
      throw new IllegalStateException("there is nothing to change for '" + name + "' in " + edit);
    }
    return changed;
  }

  private static int write(Edit edit, MethodModel method, CodeModel code, CodeBuilder builder) {
    return switch (edit) {
      case DoesNothing e -> answer(method, builder, 0);
      case DoesNothingWhen e -> {
        builder.invokestatic(
            e.owner().describeConstable().orElseThrow(),
            e.condition(),
            MethodTypeDesc.of(ConstantDescs.CD_boolean));
        builder.ifThen(CodeBuilder::return_);
        code.forEach(builder::with);
        yield 1;
      }
      case Answers e -> answer(method, builder, e.number());
      case RunsInstead e -> {
        MethodTypeDesc type = method.methodTypeSymbol();
        for (int i = 0; i < type.parameterCount(); i++) {
          builder.loadLocal(TypeKind.from(type.parameterType(i)), builder.parameterSlot(i));
        }
        callReplacement(builder, e.owner(), method.methodName().stringValue(), type);
        builder.return_(TypeKind.from(type.returnType()));
        yield 1;
      }
      case CallAnswers e -> {
        int changes = 0;
        for (var element : code) {
          if (element instanceof InvokeInstruction call
              && call.name().stringValue().equals(e.call())) {
            for (var _ : call.typeSymbol().parameterList()) {
              builder.pop();
            }
            builder.pop();
            builder.loadConstant(e.answer() ? 1 : 0);
            changes++;
          } else {
            builder.with(element);
          }
        }
        yield changes;
      }
      case CallGoesTo e -> {
        int changes = 0;
        for (var element : code) {
          if (element instanceof InvokeInstruction call
              && call.name().stringValue().equals(e.call())) {
            callReplacement(builder, e.owner(), e.call(), call.typeSymbol());
            changes++;
          } else {
            builder.with(element);
          }
        }
        yield changes;
      }
      case CallEchoes e -> {
        int changes = 0;
        for (var element : code) {
          if (element instanceof InvokeInstruction call
              && call.name().stringValue().equals(e.call())) {
            builder.dup2_x1().pop2().pop(); // the object goes from under the argument
            changes++;
          } else {
            builder.with(element);
          }
        }
        yield changes;
      }
      case CallIsLost e -> {
        int changes = 0;
        for (var element : code) {
          if (element instanceof InvokeInstruction call
              && call.name().stringValue().equals(e.call())) {
            builder.pop();
            changes++;
          } else {
            builder.with(element);
          }
        }
        yield changes;
      }
      case StoreIsLost e -> {
        int changes = 0;
        for (var element : code) {
          if (element instanceof FieldInstruction store
              && store.opcode() == Opcode.PUTFIELD
              && store.name().stringValue().equals(e.field())) {
            builder.pop2(); // the object and a value of one word
            changes++;
          } else {
            builder.with(element);
          }
        }
        yield changes;
      }
      case FieldIsOneMore e -> {
        int changes = 0;
        for (var element : code) {
          builder.with(element);
          if (element instanceof FieldInstruction read
              && read.opcode() == Opcode.GETFIELD
              && read.name().stringValue().equals(e.field())) {
            builder.lconst_1().ladd();
            changes++;
          }
        }
        yield changes;
      }
    };
  }

  /** Fails now if the replacement is missing, which the JVM would notice only in a slow test. */
  private static void callReplacement(
      CodeBuilder builder, Class<?> owner, String name, MethodTypeDesc type) {
    String wanted = name + type.descriptorString();
    for (Method method : owner.getMethods()) {
      MethodType found = MethodType.methodType(method.getReturnType(), method.getParameterTypes());
      if (wanted.equals(method.getName() + found.descriptorString())) {
        builder.invokestatic(owner.describeConstable().orElseThrow(), name, type);
        return;
      }
    }
    throw new IllegalStateException(owner.getName() + " needs the public static method " + wanted);
  }

  private static int answer(MethodModel method, CodeBuilder builder, long number) {
    switch (method.methodTypeSymbol().returnType().descriptorString()) {
      case "V" -> builder.return_();
      case "J" -> builder.loadConstant(number).lreturn();
      case "I", "Z" -> builder.loadConstant((int) number).ireturn();
      default ->
          builder
              .invokestatic(
                  ConstantDescs.CD_List, "of", MethodTypeDesc.of(ConstantDescs.CD_List), true)
              .areturn();
    }
    return 1;
  }

  /**
   * Writes the changed classes into a directory, as a class path has them: who has it there before
   * the product runs the product with the fault.
   */
  public void writeTo(Path directory) throws IOException {
    ClassLoader loader = Mutant.class.getClassLoader();
    for (String type : edits.stream().map(Edit::type).distinct().toList()) {
      String file = type.replace('.', '/') + ".class";
      try (InputStream in = loader.getResourceAsStream(file)) {
        if (in == null) {
          throw new IOException("there is no class " + type);
        }
        Path written = directory.resolve(file);
        Files.createDirectories(written.resolveSibling("."));
        Files.write(written, applyTo(type, in.readAllBytes(), loader));
      }
    }
  }
}
