package io.weft.raft.patch;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;

/**
 * Patch 2: a node can vote twice in one term. {@code RaftContext.setLeader} clears the vote, in
 * memory and on disk, whenever a leader is found or lost, contrary to figure 2 of the Raft paper.
 * This drops both writes; {@code setTerm} still clears the vote.
 */
public final class KeepVote extends ClassPatch {
  @Override
  boolean concerns(String className) {
    return className.equals("io.atomix.protocols.raft.impl.RaftContext");
  }

  @Override
  int expectedHits(String className) {
    return 2;
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return inMethods(
        named("setLeader", "(Lio/atomix/cluster/MemberId;)V"),
        (code, element) -> {
          boolean forgets =
              switch (element) {
                case FieldInstruction field ->
                    field.opcode() == Opcode.PUTFIELD && field.name().equalsString("lastVotedFor");
                case InvokeInstruction call -> call.name().equalsString("storeVote");
                default -> false;
              };
          if (forgets) {
            hits.hit();
            code.pop2(); // the target and the null that was to be stored
          } else {
            code.with(element);
          }
        });
  }
}
