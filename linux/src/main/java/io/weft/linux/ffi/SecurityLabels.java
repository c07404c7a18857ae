package io.weft.linux.ffi;

import static io.weft.linux.ffi.Downcall.checked;
import static io.weft.linux.ffi.Downcall.handle;
import static java.lang.foreign.ValueLayout.ADDRESS;
import static java.lang.foreign.ValueLayout.JAVA_INT;
import static java.lang.foreign.ValueLayout.JAVA_LONG;

import java.lang.foreign.Arena;
import java.lang.foreign.FunctionDescriptor;
import java.lang.foreign.MemorySegment;
import java.lang.invoke.MethodHandle;
import java.nio.file.Path;

/** Files' SELinux labels, which Java's own attribute views cannot reach. Follows no links. */
public final class SecurityLabels {
  private static final MethodHandle LGETXATTR =
      handle("lgetxattr", FunctionDescriptor.of(JAVA_LONG, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG));
  private static final MethodHandle LSETXATTR =
      handle(
          "lsetxattr",
          FunctionDescriptor.of(JAVA_INT, ADDRESS, ADDRESS, ADDRESS, JAVA_LONG, JAVA_INT));
  private static final MemorySegment NAME = Arena.global().allocateFrom("security.selinux");
  private static final long MAX_BYTES = 4_096;

  private SecurityLabels() {}

  /** A file's label; empty if it has none or does not exist. */
  public static String get(Path file) {
    try (Arena arena = Arena.ofConfined()) {
      MemorySegment path = arena.allocateFrom(file.toString());
      MemorySegment label = arena.allocate(MAX_BYTES + 1);
      int _ =
          Downcall.call((state, _) ->
              (int) (long) LGETXATTR.invokeExact(state, path, NAME, label, MAX_BYTES));
      return label.getString(0);
    }
  }

  /** Gives a file the label, unless it has it already or the label is empty. */
  public static void set(Path file, String label) {
    Downcall.Body call =
        (state, memory) -> {
          MemorySegment path = memory.allocateFrom(file.toString());
          MemorySegment value = memory.allocateFrom(label);
          return (int) LSETXATTR.invokeExact(state, path, NAME, value, value.byteSize(), 0);
        };
    if (!label.isEmpty() && !label.equals(get(file))) {
      int _ = checked("lsetxattr " + file, Downcall.call(call));
    }
  }
}
