package io.weft.raft.mend;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/**
 * A leader goes by the election timeout as it is, not as it was at its election: Weft changes it
 * with how slow the answers are (docs/internals/registry.md).
 */
public final class ReadElectionTimeout extends ClassMend {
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
