package io.weft.raft.mend;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.util.List;

/**
 * All mends, in the order in which they are applied, numbered as in the list of what is wrong in
 * Atomix 3.1.12: 1 {@link StepDownOnConfigure}, 2 {@link KeepVote}, 3 {@link ReadAfterFirstEntry},
 * 4 {@link RefuseStaleConfigure}, 8 {@link GuardSessionSequence}; and 11 {@link CommitOnHeartbeat},
 * 12 {@link CountOnlyMembers}, 13 {@link FollowLaterLeader}, 14 {@link VoteForUnknown}, 15 {@link
 * VoteAfterForgetting}, 16 {@link KeepWhatWasPromised}, 17 {@link OneChangeAtATime} and 18 {@link
 * StandOnlyWithAll}, found since. Numbers 5, 6, 7, 9 and 10 were faults of its storage, which
 * {@link io.weft.raft.store} stands in place of.
 */
public final class Mends {
  /** What makes Atomix fit for use: faults repaired. */
  public static final List<Mend> REPAIRS =
      List.of(
          new StepDownOnConfigure(),
          new KeepVote(),
          new ReadAfterFirstEntry(),
          new RefuseStaleConfigure(),
          new GuardSessionSequence(),
          new CommitOnHeartbeat(),
          new CountOnlyMembers(),
          new FollowLaterLeader(),
          new VoteForUnknown(),
          new VoteAfterForgetting(),
          new KeepWhatWasPromised(),
          new OneChangeAtATime(),
          new StandOnlyWithAll());

  /** What makes it fit into Weft: no libraries it hardly uses, our clock, times and thread. */
  public static final List<Mend> FITTINGS =
      List.of(new ReadElectionTimeout(), new InjectRuntime(), new RenameLibraries());

  private Mends() {}

  /**
   * Applies mends to a class file.
   *
   * @param original the bytes as Atomix ships them
   * @param mends which to apply, in order
   * @param classes finds the superclasses that stack maps need
   */
  public static byte[] apply(byte[] original, List<Mend> mends, ClassLoader classes) {
    ClassFile classFile =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(classes)
                    .orElse(ClassHierarchyResolver.defaultResolver())));
    byte[] bytes = original;
    for (Mend mend : mends) {
      bytes = mend.apply(classFile, classFile.parse(bytes), bytes);
    }
    return bytes;
  }
}
