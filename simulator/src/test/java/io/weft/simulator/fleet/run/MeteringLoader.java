package io.weft.simulator.fleet.run;

import static java.lang.constant.ConstantDescs.CD_boolean;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.Label;
import java.lang.classfile.MethodModel;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.instruction.BranchInstruction;
import java.lang.classfile.instruction.LabelTarget;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.HashSet;
import java.util.Set;

/** Loads Weft again, with calls to {@link WorkMeter} in every method and loop of the product. */
final class MeteringLoader extends ClassLoader {
  /** Each host hashes its whole registry on a timer. A hash counts as one step. */
  static final String STATE_HASH = "RegistryState.stateHash";

  private static final ClassDesc METER = ClassDesc.of(WorkMeter.class.getName());
  private static final MethodTypeDesc STEP = MethodTypeDesc.of(CD_void, CD_int);
  private static final MethodTypeDesc ENTER = MethodTypeDesc.of(CD_boolean, CD_boolean);
  private static final Set<String> CORE_ENTRIES =
      Set.of("HostCore.step", "HostCore.nextDeadlineNanos");

  /** Through these classes a core calls back into the simulator, whose checks are not its work. */
  private static final Set<String> CORE_EXITS = Set.of("SimulatedEffects", "EndpointClients");

  private final ClassFile files =
      ClassFile.of(
          ClassFile.ClassHierarchyResolverOption.of(
              ClassHierarchyResolver.ofResourceParsing(getParent()).cached()));

  MeteringLoader() {
    super(MeteringLoader.class.getClassLoader());
    clearAssertionStatus(); // an agent runs without assertions
  }

  @Override
  protected Class<?> loadClass(String name, boolean resolve) throws ClassNotFoundException {
    if (name.equals(WorkMeter.class.getName())
        || !(name.startsWith("io.weft.") || name.startsWith("io.atomix."))) {
      return super.loadClass(name, resolve);
    }
    synchronized (getClassLoadingLock(name)) {
      Class<?> loaded = findLoadedClass(name);
      return loaded == null ? define(name) : loaded;
    }
  }

  private Class<?> define(String name) throws ClassNotFoundException {
    try (InputStream in = getResourceAsStream(name.replace('.', '/') + ".class")) {
      if (in == null) {
        throw new ClassNotFoundException(name);
      }
      String type = name.substring(name.lastIndexOf('.') + 1);
      byte[] bytes = in.readAllBytes();
      if (!name.startsWith("io.weft.simulator.") || CORE_EXITS.contains(type)) {
        bytes = instrument(type, bytes);
      }
      return defineClass(name, bytes, 0, bytes.length);
    } catch (IOException e) {
      throw new ClassNotFoundException(name, e);
    }
  }

  private byte[] instrument(String type, byte[] bytes) {
    return files.transformClass(
        files.parse(bytes),
        (builder, member) -> {
          if (member instanceof MethodModel method && method.code().isPresent()) {
            String name = type + "." + method.methodName().stringValue();
            builder.withMethodBody(
                method.methodName(),
                method.methodType(),
                method.flags().flagsMask(),
                out -> instrument(type, name, method.code().orElseThrow(), out));
          } else {
            builder.with(member);
          }
        });
  }

  private static void instrument(String type, String method, CodeModel code, CodeBuilder out) {
    if (method.startsWith("HostCore.check")) {
      out.return_(); // these enable self-checks that only the simulator runs
    } else if (method.equals(STATE_HASH)) {
      out.loadConstant(WorkMeter.register(method)).invokestatic(METER, "step", STEP);
      switchSides(false, code, out);
    } else if (CORE_ENTRIES.contains(method) || CORE_EXITS.contains(type)) {
      switchSides(CORE_ENTRIES.contains(method), code, out);
    } else {
      countSteps(WorkMeter.register(method), code, out);
    }
  }

  private static void switchSides(boolean core, CodeModel code, CodeBuilder out) {
    int previous = ((CodeAttribute) code).maxLocals();
    out.loadConstant(core ? 1 : 0).invokestatic(METER, "enter", ENTER).istore(previous);
    for (CodeElement element : code) {
      if (element instanceof ReturnInstruction) {
        out.iload(previous).invokestatic(METER, "enter", ENTER).pop();
      }
      out.with(element);
    }
  }

  private static void countSteps(int method, CodeModel code, CodeBuilder out) {
    Set<Label> passed = new HashSet<>();
    out.loadConstant(method).invokestatic(METER, "step", STEP);
    for (CodeElement element : code) {
      if (element instanceof LabelTarget target) {
        passed.add(target.label());
      } else if (element instanceof BranchInstruction jump && passed.contains(jump.target())) {
        out.loadConstant(method).invokestatic(METER, "step", STEP);
      }
      out.with(element);
    }
  }
}
