package io.weft.raft.patch;

import static java.lang.constant.ConstantDescs.CD_long;

import java.lang.classfile.ClassTransform;
import java.lang.classfile.Opcode;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.MethodTypeDesc;
import java.util.Map;
import java.util.Objects;

/**
 * Patch 21: a leader times its heartbeats with the log's clock, which can step back when a new
 * leader adopts the cluster's time. An unconfirmed heartbeat then lies in the future, and the
 * leader repeats it without pause until the clock has caught up. This uses the monotonic clock for
 * every interval, and leaves the log's clock to the entries.
 */
public final class TimeAppendsMonotonically extends ClassPatch {
  private static final String LEADER_APPENDER = Atomix.ROLES + "LeaderAppender";
  private static final MethodTypeDesc MILLIS = MethodTypeDesc.of(CD_long);
  private static final Map<String, Integer> SITES =
      Map.ofEntries(
          Map.entry(Atomix.ROLES + "AbstractAppender", 4),
          Map.entry(LEADER_APPENDER, 9),
          Map.entry(LEADER_APPENDER + "$TimestampedFuture", 1),
          Map.entry("io.atomix.protocols.raft.cluster.impl.RaftMemberContext", 3));

  @Override
  boolean concerns(String className) {
    return SITES.containsKey(className);
  }

  @Override
  int expectedHits(String className) {
    return Objects.requireNonNull(SITES.get(className));
  }

  @Override
  ClassTransform transform(String className, Hits hits) {
    return inMethods(
        _ -> true,
        (code, element) -> {
          if (element instanceof InvokeInstruction call
              && call.name().equalsString("currentTimeMillis")) {
            hits.hit();
            code.invokestatic(Atomix.HOOKS, "monotonicMillis", MILLIS);
            return;
          }
          if (element instanceof FieldInstruction field && setsFirstEntrysTime(field)) {
            hits.hit();
            code.pop2().invokestatic(ClassDesc.of("java.lang.System"), "currentTimeMillis", MILLIS);
          }
          code.with(element);
        });
  }

  /** Despite its name, this field is only the timestamp of the term's first entry. */
  private static boolean setsFirstEntrysTime(FieldInstruction field) {
    return field.opcode() == Opcode.PUTFIELD
        && field.owner().asSymbol().equals(Atomix.APPENDER)
        && field.name().equalsString("heartbeatTime");
  }
}
