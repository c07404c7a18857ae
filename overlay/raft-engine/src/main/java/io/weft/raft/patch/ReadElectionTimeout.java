package io.weft.raft.patch;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/**
 * Makes a leader use the current election timeout, which adapts to latency, rather than the value
 * at its election (design/registry.md).
 */
public final class ReadElectionTimeout extends ClassPatch {
  private static final ClassDesc DURATION = ClassDesc.of("java.time.Duration");

  @Override
  boolean concerns(String className) {
    return className.equals(Atomix.ROLES + "LeaderAppender");
  }

  @Override
  int expectedHits(String className) {
    return 3;
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return inMethods(
        method -> true,
        (code, element) -> {
          if (element instanceof FieldInstruction read
              && read.opcode() == Opcode.GETFIELD
              && read.name().equalsString("electionTimeout")) {
            hits.hit();
            code.getfield(Atomix.APPENDER, "raft", Atomix.CONTEXT)
                .invokevirtual(Atomix.CONTEXT, "getElectionTimeout", MethodTypeDesc.of(DURATION))
                .invokevirtual(DURATION, "toMillis", MethodTypeDesc.of(ConstantDescs.CD_long));
          } else {
            code.with(element);
          }
        });
  }
}
