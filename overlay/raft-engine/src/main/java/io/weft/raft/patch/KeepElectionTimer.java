package io.weft.raft.patch;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;

/**
 * Patch 19: a follower drops its election timer if it fires before the follower has applied the
 * first commit index that it received after starting. If that leader has failed or has removed it,
 * the follower waits forever and still reports a leader. This makes the timer ignore that index,
 * which is safe because voters reject a candidate whose log is behind (Raft paper, section 5.4.1).
 */
public final class KeepElectionTimer extends ClassPatch {
  @Override
  boolean concerns(String className) {
    return className.equals(Atomix.ROLES + "FollowerRole");
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return inMethods(
        method -> true,
        (code, element) -> {
          if (element instanceof InvokeInstruction call
              && call.name().equalsString("getFirstCommitIndex")) {
            hits.hit();
            code.pop().lconst_0();
          } else {
            code.with(element);
          }
        });
  }
}
