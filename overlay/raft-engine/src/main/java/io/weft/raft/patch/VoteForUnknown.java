package io.weft.raft.patch;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/**
 * Patch 14: Atomix denies votes to candidates outside the local configuration, which may be
 * uncommitted. Suppose leader a removes c but is partitioned before b learns of it. If b later
 * leaves, c needs a's vote and never gets it. A server must respond regardless of its configuration
 * (Raft paper, section 6); senders are authorized earlier.
 *
 * <p>Atomix also looks up its earlier vote for logging, and that candidate may be unknown too.
 */
public final class VoteForUnknown extends ClassPatch {
  private static final String ACTIVE_ROLE = Atomix.ROLES + "ActiveRole";
  private static final ClassDesc MEMBER =
      ClassDesc.of("io.atomix.protocols.raft.cluster.impl.DefaultRaftMember");
  private static final ClassDesc MEMBER_ID = ClassDesc.of("io.atomix.cluster.MemberId");

  @Override
  boolean concerns(String className) {
    return className.equals(ACTIVE_ROLE) || className.equals(Atomix.CONTEXT_NAME);
  }

  @Override
  int expectedHits(String className) {
    return className.equals(ACTIVE_ROLE) ? 3 : 1;
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return className.equals(ACTIVE_ROLE)
        ? anyCandidate(hits).andThen(anyMember("handleVote", hits))
        : anyMember("setLastVotedFor", hits);
  }

  /** Skips the membership check. */
  private static ClassTransform anyCandidate(Hits hits) {
    return inMethods(
        method -> method.methodName().equalsString("handleVote"),
        (code, element) -> {
          if (element instanceof InvokeInstruction call && call.name().equalsString("contains")) {
            hits.hit();
            code.pop2().iconst_1(); // the set and the candidate
          } else {
            code.with(element);
          }
        });
  }

  /** Makes the method's member lookups succeed for non-members. */
  private static ClassTransform anyMember(String methodName, Hits hits) {
    return inMethods(
        method -> method.methodName().equalsString(methodName),
        (code, element) -> {
          if (element instanceof InvokeInstruction call && call.name().equalsString("getMember")) {
            hits.hit();
            code.invokestatic(
                Atomix.HOOKS,
                "candidate",
                MethodTypeDesc.of(MEMBER, ClassDesc.of(Atomix.CLUSTER), MEMBER_ID));
          } else {
            code.with(element);
          }
        });
  }
}
