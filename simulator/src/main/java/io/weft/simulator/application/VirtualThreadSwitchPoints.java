package io.weft.simulator.application;

import static java.lang.constant.ConstantDescs.CD_Object;
import static java.lang.constant.ConstantDescs.CD_int;
import static java.lang.constant.ConstantDescs.CD_void;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeBuilder;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.Opcode;
import java.lang.classfile.TypeKind;
import java.lang.classfile.attribute.CodeAttribute;
import java.lang.classfile.attribute.StackMapTableAttribute;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.MonitorInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.reflect.AccessFlag;
import java.security.ProtectionDomain;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.ObjIntConsumer;
import java.util.regex.Pattern;
import org.jspecify.annotations.Nullable;

/**
 * Inserts a callback wherever the tested project's code synchronizes: before it enters a monitor,
 * accesses a volatile field, or calls a lock, an atomic or a concurrent collection.
 *
 * <p>Libraries and the JDK get none. They fill caches once per JVM, so a switch inside them would
 * make a seed's first run differ from its replay.
 */
final class VirtualThreadSwitchPoints implements ClassFileTransformer {
  private static final ClassDesc CALLBACK = ClassDesc.of(ObjIntConsumer.class.getName());
  private static final MethodTypeDesc ACCEPT = MethodTypeDesc.of(CD_void, CD_Object, CD_int);

  /** The JDK types through which code may call a thread-safe object. */
  private static final Pattern JDK_OWNERS =
      Pattern.compile(
          "java/util/(concurrent/(?!TimeUnit|ThreadLocalRandom).*|\\w*(Map|Set|List|Queue|Deque)|Collection|Hashtable|Vector)");

  private static final Pattern THREAD_SAFE =
      Pattern.compile(
          "java\\.util\\.(concurrent\\..*|Collections\\$(Synchronized|SetFromMap).*|Hashtable|Vector)");

  /** The project's classes that have a synchronized method. */
  private static final Set<String> SYNCHRONIZED = ConcurrentHashMap.newKeySet();

  private static boolean installed;

  private final String bridge = "java.lang.WeftSwitches" + System.identityHashCode(this);

  /** The first two segments of the test's package, which identify the project's other modules. */
  private final String projectPackage;

  private VirtualThreadSwitchPoints(String testClass) {
    projectPackage = testClass.replaceFirst("^(\\w+\\.\\w+\\.).*", "$1").replace('.', '/');
  }

  /** The script's thread must make the first call. */
  static synchronized void install() throws ReflectiveOperationException {
    if (installed) {
      return;
    }
    String testClass =
        StackWalker.getInstance()
            .walk(frames ->
                frames
                    .map(StackWalker.StackFrame::getClassName)
                    .filter(type -> !type.startsWith("io.weft.") && Failure.isUserCode(type))
                    .filter(type -> !VirtualJdk.startsWithAny(type, VirtualJdk.INFRASTRUCTURE))
                    .findFirst())
            .orElse("io.weft.");
    var points = new VirtualThreadSwitchPoints(testClass);
    ObjIntConsumer<@Nullable Object> callback = VirtualThreadSwitchPoints::reached;
    VirtualThreadHooks.defineBridge(points.bridge, ObjIntConsumer.class, callback, _ -> {});
    ClockCallSites.apply(points, List.of());
    installed = true;
  }

  private static void reached(@Nullable Object receiver, int site) {
    VirtualHostThread thread = VirtualThreadHooks.current();
    if (thread != null) {
      thread.process().stepper().hostThreads().preemption().reached(thread, receiver, site);
    }
  }

  /** Plain collections are not switch points, because tests keep their own records in them. */
  static boolean synchronizes(Object receiver) {
    for (Class<?> type = receiver.getClass(); type != null; type = type.getSuperclass()) {
      if (SYNCHRONIZED.contains(type.getName()) || THREAD_SAFE.matcher(type.getName()).matches()) {
        return true;
      }
    }
    return false;
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> type,
      @Nullable ProtectionDomain domain,
      byte[] bytes) {
    if (loader == null
        || name == null
        || name.startsWith("io/weft/")
        || domain == null
        || (Escapes.inJar(domain.getCodeSource()) && !name.startsWith(projectPackage))) {
      return null;
    }
    // The original stack maps stay valid, and new ones would need the class hierarchy.
    ClassFile format =
        ClassFile.of(
            ClassFile.StackMapsOption.DROP_STACK_MAPS,
            ClassFile.ShortJumpsOption.FAIL_ON_SHORT_JUMPS);
    ClassModel model = format.parse(bytes);
    if (model.methods().stream().anyMatch(method -> method.flags().has(AccessFlag.SYNCHRONIZED))) {
      SYNCHRONIZED.add(name.replace('/', '.'));
    }
    Inserter inserter = new Inserter(loader, model);
    return format.transformClass(
        model,
        (out, member) -> {
          if (member instanceof MethodModel method) {
            out.transformMethod(
                method,
                (body, part) -> {
                  if (part instanceof CodeModel code) {
                    body.withCode(builder -> inserter.copy(code, builder));
                  } else {
                    body.with(part);
                  }
                });
          } else {
            out.with(member);
          }
        });
  }

  private final class Inserter {
    private final ClassLoader loader;
    private final Map<String, Optional<ClassModel>> classes = new LinkedHashMap<>();
    private int site;

    Inserter(ClassLoader loader, ClassModel model) {
      this.loader = loader;
      classes.put(model.thisClass().asInternalName(), Optional.of(model));
    }

    void copy(CodeModel original, CodeBuilder code) {
      // The JVM passes a loaded class's methods in an order that differs from run to run.
      MethodModel method = original.parent().orElseThrow();
      site =
          Objects.hash(
              method.parent().orElseThrow().thisClass().asInternalName(),
              method.methodName().stringValue(),
              method.methodType().stringValue());
      int spare = ((CodeAttribute) original).maxLocals();
      for (CodeElement element : original) {
        if (element instanceof InvokeInstruction call && maySynchronize(call)) {
          beforeCall(code, call, spare);
        } else if ((element instanceof MonitorInstruction monitor
                && monitor.opcode() == Opcode.MONITORENTER)
            || (element instanceof FieldInstruction field
                && isVolatile(field.owner().asInternalName(), field))) {
          callBack(code.aconst_null());
        }
        code.with(element);
      }
      original
          .findAttribute(Attributes.stackMapTable())
          .ifPresent(frames -> code.with(StackMapTableAttribute.of(frames.entries())));
    }

    /** The receiver lies below the arguments, which move to spare local variables meanwhile. */
    private void beforeCall(CodeBuilder code, InvokeInstruction call, int spare) {
      if (call.opcode() == Opcode.INVOKESTATIC) {
        callBack(code.aconst_null());
        return;
      }
      List<ClassDesc> parameters = call.typeSymbol().parameterList();
      for (int i = parameters.size() - 1; i >= 0; i--) {
        code.storeLocal(TypeKind.from(parameters.get(i)), spare + 2 * i);
      }
      callBack(code.dup());
      for (int i = 0; i < parameters.size(); i++) {
        code.loadLocal(TypeKind.from(parameters.get(i)), spare + 2 * i);
      }
    }

    private void callBack(CodeBuilder code) {
      code.getstatic(ClassDesc.of(bridge), JdkHooks.FIELD, CALLBACK).swap().loadConstant(site++);
      code.invokeinterface(CALLBACK, "accept", ACCEPT);
    }

    private boolean maySynchronize(InvokeInstruction call) {
      String owner = call.owner().asInternalName();
      if (call.name().equalsString("<init>")) {
        return false;
      }
      if (owner.startsWith("java/")) {
        return call.opcode() != Opcode.INVOKESTATIC && JDK_OWNERS.matcher(owner).matches();
      }
      return call.opcode() == Opcode.INVOKEINTERFACE || isSynchronized(owner, call);
    }

    private boolean isSynchronized(String owner, InvokeInstruction call) {
      ClassModel model = read(owner).orElse(null);
      return model == null
          ? JDK_OWNERS.matcher(owner).matches() && call.opcode() != Opcode.INVOKESTATIC
          : model.methods().stream()
                  .filter(method -> method.flags().has(AccessFlag.SYNCHRONIZED))
                  .anyMatch(method -> method.methodName().equalsString(call.name().stringValue()))
              || isSynchronized(model.superclass().orElseThrow().asInternalName(), call);
    }

    private boolean isVolatile(String owner, FieldInstruction access) {
      ClassModel model = read(owner).orElse(null);
      return model != null
          && model.fields().stream()
              .filter(field -> field.fieldName().equalsString(access.name().stringValue()))
              .findFirst()
              .map(field -> field.flags().has(AccessFlag.VOLATILE))
              .orElseGet(
                  () -> isVolatile(model.superclass().orElseThrow().asInternalName(), access));
    }

    private Optional<ClassModel> read(String name) {
      return name.startsWith("java/") || name.startsWith("[")
          ? Optional.empty()
          : classes.computeIfAbsent(name, this::parse);
    }

    private Optional<ClassModel> parse(String name) {
      try (InputStream in = loader.getResourceAsStream(name + ".class")) {
        return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
    }
  }
}
