package io.weft.raft.patch;

import java.lang.classfile.ClassTransform;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.constant.MethodTypeDesc;

/**
 * Patch 18: a node that discarded its log can campaign before catching up, and win the votes of
 * equally stale nodes. This makes it wait until its log reaches the discarded one's end; see {@link
 * VoteAfterLogReset}.
 */
public final class CampaignAfterCatchUp extends ClassPatch {
  @Override
  boolean concerns(String className) {
    return className.equals(Atomix.ROLES + "FollowerRole");
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    ClassDesc role = ClassDesc.of(Atomix.ROLES + "FollowerRole");
    return inMethods(
        named("sendPollRequests", "()V"),
        first(
            hits,
            code -> {
              code.aload(0).getfield(role, "raft", Atomix.CONTEXT);
              code.invokestatic(
                  Atomix.HOOKS,
                  "lacksForgotten",
                  MethodTypeDesc.of(ConstantDescs.CD_boolean, Atomix.CONTEXT));
              code.ifThen(then ->
                  then.aload(0)
                      .invokespecial(
                          role, "resetHeartbeatTimeout", MethodTypeDesc.of(ConstantDescs.CD_void))
                      .return_());
            }));
  }
}
