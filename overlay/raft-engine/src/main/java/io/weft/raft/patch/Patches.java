package io.weft.raft.patch;

import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassHierarchyResolver;
import java.util.List;

/**
 * The patches to Atomix 3.1.12, in the order applied (design/atomix-patches.md). Each fix has the
 * number of its defect. Defects 5, 6, 7, 9 and 10 have no patch: they are in the storage layer,
 * which {@link io.weft.raft.store} replaces.
 */
public final class Patches {
  /** Bug fixes. */
  public static final List<Patch> FIXES =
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
          new VoteAfterLogReset(),
          new KeepAcknowledgedEntries(),
          new OneChangeAtATime(),
          new CampaignAfterCatchUp(),
          new KeepElectionTimer(),
          new ClampPendingAppends(),
          new TimeAppendsMonotonically());

  /** Adaptations: injected clock, timeouts and thread, and fewer dependencies. */
  public static final List<Patch> ADAPTATIONS =
      List.of(new ReadElectionTimeout(), new InjectRuntime(), new RenameLibraries());

  private Patches() {}

  /**
   * Patches a class file.
   *
   * @param original the bytes as Atomix ships them
   * @param patches the patches, in order
   * @param classes resolves the superclasses that stack maps need
   */
  public static byte[] apply(byte[] original, List<Patch> patches, ClassLoader classes) {
    ClassFile classFile =
        ClassFile.of(
            ClassFile.ClassHierarchyResolverOption.of(
                ClassHierarchyResolver.ofResourceParsing(classes)
                    .orElse(ClassHierarchyResolver.defaultResolver())));
    byte[] bytes = original;
    for (Patch patch : patches) {
      bytes = patch.apply(classFile, classFile.parse(bytes), bytes);
    }
    return bytes;
  }
}
