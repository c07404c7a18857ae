package io.weft.raft.mend;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;

/**
 * Mend 14: no vote for who is not in one's own configuration. That one may never have been
 * committed: a leader took c out, was cut off from b before b had it, and b and c went on. When b
 * leaves in good order, c has the longer log and needs the vote of the former leader, which refused
 * it for ever. Raft paper, section 6: a server answers candidates whatever its configuration says.
 * Who may ask at all is decided before. Found by the simulator, seed 30000202.
 *
 * <p>Atomix also looks up whom it has voted for, to name it in its log, whenever another asks in
 * the same term; that one need be no member either (seed 630982457232).
 */
public final class VoteForUnknown extends ClassMend {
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

  /** The candidate counts as one of those that are known. */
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

  /** Whoever has the vote is found in that method, also when it is no member. */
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
