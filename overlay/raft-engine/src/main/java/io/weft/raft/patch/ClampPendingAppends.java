package io.weft.raft.patch;

import static java.lang.constant.ConstantDescs.CD_int;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/**
 * Patch 20: a leader resets its count of pending appends to a member when it is elected, and when
 * it promotes that member. An earlier append that ends afterwards makes the count negative. The
 * leader waits for a count of exactly zero, so it stops replicating to that member.
 *
 * <p>This clamps the count at zero. Keeping the count across the reset would instead make a new
 * leader wait for a lost append to time out.
 */
public final class ClampPendingAppends extends ClassPatch {
  @Override
  boolean concerns(String className) {
    return className.equals("io.atomix.protocols.raft.cluster.impl.RaftMemberContext");
  }

  @Override
  int expectedHits(String className) {
    return 2; // one overload for heartbeats, and one for entries
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return inMethods(
        method -> method.methodName().equalsString("completeAppend"),
        (code, element) -> {
          if (element instanceof FieldInstruction field
              && field.opcode() == Opcode.PUTFIELD
              && field.name().equalsString("appending")) {
            hits.hit();
            code.iconst_0()
                .invokestatic(
                    ClassDesc.of("java.lang.Math"),
                    "max",
                    MethodTypeDesc.of(CD_int, CD_int, CD_int));
          }
          code.with(element);
        });
  }
}
