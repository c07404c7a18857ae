package io.weft.simulator.application;

import java.io.ByteArrayOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.CodeModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ConstantPool;
import java.lang.classfile.constantpool.MethodRefEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.lang.classfile.instruction.InvokeDynamicInstruction;
import java.lang.classfile.instruction.LineNumber;
import java.lang.constant.ClassDesc;
import java.lang.constant.DirectMethodHandleDesc;
import java.lang.instrument.ClassFileTransformer;
import java.lang.instrument.IllegalClassFormatException;
import java.lang.instrument.Instrumentation;
import java.lang.instrument.UnmodifiableClassException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.security.ProtectionDomain;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;
import net.bytebuddy.agent.ByteBuddyAgent;
import org.jspecify.annotations.Nullable;

/**
 * Points the callers of {@code System.nanoTime()} and {@code currentTimeMillis()} at the hooks'
 * bridge class. Both methods are native, and the JIT replaces them, so they cannot hold a hook.
 *
 * <p>Only the constant pool changes. That covers method references, and keeps stack maps valid.
 */
final class ClockCallSites implements ClassFileTransformer {
  static final List<String> METHODS = List.of("nanoTime", "currentTimeMillis");

  /** The JDK classes that tell an application the time. The others time real waits. */
  private static final List<String> JDK_CLOCKS =
      List.of(
          "java.time.Clock",
          "java.util.Date",
          "java.util.Timer",
          "java.util.GregorianCalendar",
          "java.util.JapaneseImperialCalendar",
          "sun.util.locale.provider.CalendarProviderImpl");

  private static final int POOL_COUNT_OFFSET = 8;

  private final String bridge;

  /** The bridges of simulators in other class loaders, which must pass their calls on to ours. */
  private final List<Class<?>> olderBridges;

  private ClockCallSites(String bridge, List<Class<?>> olderBridges) {
    this.bridge = bridge;
    this.olderBridges = olderBridges;
  }

  /** Rewrites the classes that are loaded, and all later ones. Warns of what stays real. */
  static void redirect(Instrumentation instrumentation, String bridge) {
    List<Class<?>> olderBridges =
        loaded(instrumentation)
            .filter(type -> type.getName().startsWith(JdkHooks.BRIDGE))
            .filter(type -> !type.getName().equals(bridge))
            .toList();
    ClockCallSites sites = new ClockCallSites(bridge, olderBridges);
    // Loads what the transformer needs now, because it runs during class loading.
    sites.covers(ClockCallSites.class.getClassLoader(), "", null);
    sites.rewrite(classFile(System.class));
    instrumentation.addTransformer(sites, true);

    List<Class<?>> lambdas = loaded(instrumentation).filter(Class::isHidden).toList();
    List<Class<?>> callers = new ArrayList<>();
    for (Class<?> type :
        loaded(instrumentation).filter(instrumentation::isModifiableClass).toList()) {
      if (sites.covers(type.getClassLoader(), type.getName(), type)) {
        byte[] bytes = classFile(type);
        if (bytes.length == 0) {
          callers.add(type); // generated, so only the transformer can read it
        } else if (mentionsClock(bytes)) {
          callers.add(type);
          warnOfBoundReferences(type, bytes, lambdas);
        }
      }
    }
    retransform(instrumentation, callers);
  }

  /**
   * Adds another transformer of call sites, and applies it to the loaded classes that it changes.
   *
   * @param jdkClasses the prefixes of the only JDK classes that it may change
   */
  static void apply(ClassFileTransformer transformer, List<String> jdkClasses) {
    Instrumentation instrumentation = ByteBuddyAgent.install();
    // The trial also loads what the transformer needs, before it runs during class loading.
    List<Class<?>> changed =
        loaded(instrumentation)
            .filter(instrumentation::isModifiableClass)
            .filter(type ->
                !isJdk(type.getClassLoader())
                    || VirtualJdk.startsWithAny(type.getName(), jdkClasses))
            .filter(type -> changes(transformer, type))
            .toList();
    instrumentation.addTransformer(transformer, true);
    retransform(instrumentation, changed);
  }

  private static boolean changes(ClassFileTransformer transformer, Class<?> type) {
    String name = type.getName().replace('.', '/');
    try {
      byte[] bytes = classFile(type);
      return bytes.length > 0
          && transformer.transform(
                  type.getClassLoader(), name, type, type.getProtectionDomain(), bytes)
              != null;
    } catch (IllegalClassFormatException | RuntimeException e) {
      warn(type.getName() + " cannot be intercepted: " + e);
      return false;
    }
  }

  static boolean isJdk(@Nullable ClassLoader loader) {
    return loader == null || loader.equals(ClassLoader.getPlatformClassLoader());
  }

  /** No run can fail for these, because no hook sees whether it uses the class. */
  private static void warn(String message) {
    System.err.println("WARNING: Weft simulation " + message);
  }

  private static Stream<Class<?>> loaded(Instrumentation instrumentation) {
    return Stream.<Class<?>>of(instrumentation.getAllLoadedClasses());
  }

  private static byte[] classFile(Class<?> type) {
    try (InputStream in =
        type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
      return in == null ? new byte[0] : in.readAllBytes();
    } catch (IOException | IllegalStateException e) {
      return new byte[0]; // its class loader is closed
    }
  }

  private static void retransform(Instrumentation instrumentation, List<Class<?>> types) {
    try {
      instrumentation.retransformClasses(types.toArray(Class<?>[]::new));
    } catch (UnmodifiableClassException | RuntimeException | LinkageError | InternalError e) {
      if (types.size() == 1) {
        warn(types.getFirst().getName() + " cannot be intercepted: " + e);
      } else { // one class that cannot be linked fails the whole batch
        retransform(instrumentation, types.subList(0, types.size() / 2));
        retransform(instrumentation, types.subList(types.size() / 2, types.size()));
      }
    }
  }

  /** The JVM cannot rewrite the hidden class of a method reference that was already evaluated. */
  private static void warnOfBoundReferences(Class<?> type, byte[] bytes, List<Class<?>> lambdas) {
    List<ClassDesc> bound =
        lambdas.stream()
            .filter(lambda -> lambda.getName().startsWith(type.getName() + "$$Lambda"))
            .flatMap(lambda -> Stream.of(lambda.getInterfaces()))
            .flatMap(implemented -> implemented.describeConstable().stream())
            .toList();
    if (bound.isEmpty()) {
      return;
    }
    var model = ClassFile.of().parse(bytes);
    String file =
        model
            .findAttribute(Attributes.sourceFile())
            .map(source -> source.sourceFile().stringValue())
            .orElse(type.getName());
    for (MethodModel method : model.methods()) {
      int line = 0;
      for (CodeElement element : method.code().map(CodeModel::elementList).orElse(List.of())) {
        if (element instanceof LineNumber number) {
          line = number.line();
        } else if (element instanceof InvokeDynamicInstruction call
            && bound.contains(call.typeSymbol().returnType())
            && call.bootstrapArgs().size() > 1
            && call.bootstrapArgs().get(1) instanceof DirectMethodHandleDesc target
            && target.owner().descriptorString().equals(System.class.descriptorString())
            && METHODS.contains(target.methodName())) {
          warn(
              "at %s:%d: System::%s keeps the real clock if it was evaluated before the first simulation: write () -> System.%3$s()"
                  .formatted(file, line, target.methodName()));
        }
      }
    }
  }

  private boolean covers(@Nullable ClassLoader loader, String name, @Nullable Class<?> type) {
    if (isJdk(loader)) {
      return VirtualJdk.startsWithAny(name, JDK_CLOCKS)
          || (type != null && olderBridges.contains(type));
    }
    return !VirtualJdk.startsWithAny(name, VirtualJdk.INFRASTRUCTURE)
        && !name.startsWith("org.junit.")
        && !(name.startsWith("io.weft.simulator.")
            && (name.endsWith(".Stopwatch") || name.endsWith(".HangWatchdog")));
  }

  @Override
  public byte @Nullable [] transform(
      @Nullable ClassLoader loader,
      @Nullable String name,
      @Nullable Class<?> type,
      ProtectionDomain domain,
      byte[] bytes) {
    if (name == null || !covers(loader, name.replace('/', '.'), type)) {
      return null;
    }
    try {
      return rewrite(bytes);
    } catch (RuntimeException e) { // the JVM would ignore it
      warn(name + " keeps the real clock: " + e);
      return null;
    }
  }

  private static boolean mentionsClock(byte[] bytes) {
    String text = new String(bytes, StandardCharsets.ISO_8859_1);
    return text.contains(METHODS.getFirst()) || text.contains(METHODS.getLast());
  }

  private byte @Nullable [] rewrite(byte[] bytes) {
    return mentionsClock(bytes) ? redirect(bytes, ClockCallSites::isClock, bridge) : null;
  }

  private static boolean isClock(MethodRefEntry method) {
    return method.owner().name().equalsString("java/lang/System")
        && METHODS.contains(method.name().stringValue());
  }

  /** Makes the bridge the owner of the matching static methods; null if there are none. */
  static byte @Nullable [] redirect(byte[] bytes, Predicate<MethodRefEntry> calls, String bridge) {
    ConstantPool pool = ClassFile.of().parse(bytes).constantPool();
    int nameIndex = pool.size();
    ByteBuffer patched = ByteBuffer.wrap(bytes.clone());
    patched.putChar(POOL_COUNT_OFFSET, (char) (nameIndex + 2));
    boolean found = false;
    int offset = POOL_COUNT_OFFSET + 2;
    for (PoolEntry entry : pool) {
      if (entry instanceof MethodRefEntry method && calls.test(method)) {
        patched.putChar(offset + 1, (char) (nameIndex + 1));
        found = true;
      }
      offset += 1 + length(entry, patched.getChar(offset + 1));
    }
    if (!found) {
      return null;
    }
    if (nameIndex + 2 > Character.MAX_VALUE) {
      throw new IllegalArgumentException("its constant pool is full");
    }
    ByteArrayOutputStream result = new ByteArrayOutputStream();
    try (DataOutputStream out = new DataOutputStream(result)) {
      out.write(patched.array(), 0, offset);
      out.writeByte(PoolEntry.TAG_UTF8);
      out.writeUTF(bridge.replace('.', '/'));
      out.writeByte(PoolEntry.TAG_CLASS);
      out.writeShort(nameIndex);
      out.write(bytes, offset, bytes.length - offset);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return result.toByteArray();
  }

  /** An entry's bytes after its tag (JVMS 4.4). */
  private static int length(PoolEntry entry, int firstTwoBytes) {
    return switch (entry.tag()) {
      case PoolEntry.TAG_UTF8 -> 2 + firstTwoBytes;
      case PoolEntry.TAG_LONG, PoolEntry.TAG_DOUBLE -> 8;
      case PoolEntry.TAG_METHOD_HANDLE -> 3;
      case PoolEntry.TAG_CLASS,
          PoolEntry.TAG_STRING,
          PoolEntry.TAG_METHOD_TYPE,
          PoolEntry.TAG_MODULE,
          PoolEntry.TAG_PACKAGE ->
          2;
      default -> 4;
    };
  }
}
