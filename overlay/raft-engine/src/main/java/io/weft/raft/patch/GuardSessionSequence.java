package io.weft.raft.patch;

import java.lang.classfile.AccessFlags;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodElement;
import java.lang.classfile.MethodModel;
import java.util.Set;

/**
 * Patch 8: a session's pipelined commands can hang. The Raft and state threads update {@code
 * RaftSession.requestSequence} without a lock, and a lost update blocks the next command forever.
 * This synchronizes the methods; {@link io.weft.raft.EngineContext} also runs both on one thread,
 * so the lock is uncontended.
 */
public final class GuardSessionSequence extends ClassPatch {
  private static final Set<String> METHODS =
      Set.of(
          "getRequestSequence",
          "nextRequestSequence",
          "setRequestSequence",
          "resetRequestSequence",
          "registerCommand",
          "getCommand",
          "removeCommand",
          "clearCommands",
          "registerResult",
          "clearResults",
          "getResult");

  @Override
  boolean concerns(String className) {
    return className.equals("io.atomix.protocols.raft.session.RaftSession");
  }

  @Override
  int expectedHits(String className) {
    return METHODS.size();
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return ClassTransform.transformingMethods(
        GuardSessionSequence::touchesSequence,
        (builder, element) -> {
          MethodElement kept = element;
          if (element instanceof AccessFlags flags) {
            hits.hit();
            builder.withFlags(flags.flagsMask() | ClassFile.ACC_SYNCHRONIZED);
          } else {
            builder.with(kept);
          }
        });
  }

  private static boolean touchesSequence(MethodModel method) {
    return METHODS.contains(method.methodName().stringValue());
  }
}
