package io.weft.overlay.registry;

import io.weft.overlay.registry.ClusterCommands.RestoreState;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedSet;
import java.util.TreeSet;
import org.jspecify.annotations.Nullable;

/**
 * How the registry goes on where its voters are lost for good, or what they hold is not wanted any
 * more: one host begins a new era with a state that it has, as the only voter.
 *
 * @param era above every index of the eras before, see {@link #after}
 * @param voter the host that begins it
 * @param caKey the CA's key, sealed to it; empty where it has none
 * @param gossipEpochs the gossip keys that this host has
 * @param revoked who was shut out since the state was kept, as far as is known
 * @param newCa the CA that {@code caKey} belongs to, if it replaces a lost one
 */
public record NewEra(
    long era,
    NodeId voter,
    String voterName,
    Blob caKey,
    GossipEpochs gossipEpochs,
    SortedSet<NodeId> revoked,
    @Nullable NewCa newCa) {
  /** The DER certificates of a CA whose key is lost, and of its replacement. */
  public record NewCa(Blob former, Blob certificate) {}

  /**
   * Eras begin at multiples of this, so that the indexes of two never meet: a log grows by this in
   * thirty years of ten entries a second, and all stay within what JSON's readers take exactly.
   */
  static final long SPAN = 10_000_000_000L;

  /** Of so many possible eras that could follow, one is drawn. */
  public static final int CHOICES = 1000;

  /**
   * Automatic VNIs that an era has to itself; there is one share more than {@link #after} draws.
   */
  private static final int VNIS =
      (RegistryLimits.LAST_AUTOMATIC_VNI - RegistryLimits.FIRST_AUTOMATIC_VNI + 1) / (CHOICES + 2);

  /** Copies the set. */
  public NewEra {
    revoked = Collections.unmodifiableSortedSet(new TreeSet<>(revoked));
  }

  /** Keeps the CA. */
  public NewEra(
      long era,
      NodeId voter,
      String voterName,
      Blob caKey,
      GossipEpochs gossipEpochs,
      SortedSet<NodeId> revoked) {
    this(era, voter, voterName, caKey, gossipEpochs, revoked, null);
  }

  /**
   * An era after this index.
   *
   * @param chance 0 to {@link #CHOICES} - 1, at random: two hosts that are both made the only voter
   *     begin two eras then, of which all follow the later one
   */
  public static long after(long index, int chance) {
    return (index / SPAN + 1 + chance) * SPAN;
  }

  /** The era that an entry or a state of this index belongs to. */
  public static long of(long index) {
    return index / SPAN * SPAN;
  }

  /**
   * What the CA signs for who is to follow from an earlier era: the whole state, as of this index.
   * Whoever has its key may sign, at any time, so it is of no matter who began the era.
   */
  public static String statement(long index, byte[] state) {
    return "weft registry at %d: %s".formatted(index, Blob.sha256(state));
  }

  /**
   * The VNI from which on an era chooses. Networks that were lost with an earlier one may be in use
   * on hosts that have not heard of it, and no frame may cross (INV-NET-5): an era's first {@value
   * #VNIS} networks share no VNI with those of the founding era, nor of the one before.
   */
  static int firstVni(long era) {
    int share = era == 0 ? 0 : 1 + Math.toIntExact(era / SPAN % (CHOICES + 1));
    return RegistryLimits.FIRST_AUTOMATIC_VNI + share * VNIS;
  }

  /**
   * The commands with which the new log begins.
   *
   * <p>Hosts, networks and leases stay as they are. Join tokens are void: how often they were used
   * since is not known.
   *
   * @param state a snapshot of the registry
   */
  public List<RegistryCommand> begin(byte[] state) throws MalformedRegistryException {
    RegistryData data = SnapshotCodec.decode(state);
    if (data.caCertificate == null) {
      throw new MalformedRegistryException("the registry is not initialized");
    }
    data.era = era;
    data.restoring.reset();
    data.tokens.clear();
    HostRules.put(data, voter, voterName, HostState.ACTIVE);
    data.voterPolicy = VoterPolicy.AUTOMATIC; // it may name voters that are lost
    data.wantedVoters.clear();
    data.wantedVoters.add(voter);
    data.gossipEpochs = gossipEpochs;
    // The lost writes may have given the CA key to any host.
    data.hosts.values().stream()
        .filter(host -> host.state() != HostState.REVOKED)
        .forEach(host -> data.revocations.mayHoldCaKey(host.id()));
    for (NodeId host : revoked) {
      shutOut(data, host);
    }
    if (caKey.size() > 0) {
      data.wrappedCaKeys.clear(); // whoever votes next is given it anew
      data.wrappedCaKeys.put(voter, caKey);
    }

    if (newCa != null) {
      // A rotation of this host alone. It has no endorsement, so no other host follows (INV-SEC-4).
      data.caRotation =
          new CaRotation(
              data.caRotation.number() + 1, newCa.former(), Blob.EMPTY, List.of(), List.of(voter));
      data.caCertificate = newCa.certificate();
      data.revocations.caRotationBegan();
    }
    return parts(Blob.of(SnapshotCodec.encode(data)));
  }

  /** Also one that the state does not know yet: its certificate is as good as any other. */
  private void shutOut(RegistryData data, NodeId host) {
    Host known = data.hosts.get(host);
    if (known == null) {
      HostRules.put(data, host, host.shortForm(), HostState.REVOKED);
      data.revocations.mayHoldCaKey(host);
      data.revocations.revoked(host);
    } else if (known.state() != HostState.REVOKED && !host.equals(voter)) {
      CommandResult result = HostRules.revoke(data, new HostCommands.RevokeHost(host));
      if (result instanceof CommandResult.Refused refused) {
        throw new IllegalStateException(refused.message());
      }
    }
  }

  private static List<RegistryCommand> parts(Blob state) {
    byte[] bytes = state.toByteArray();
    List<RegistryCommand> parts = new ArrayList<>();
    for (int from = 0; from < bytes.length; from += RegistryLimits.RESTORE_PART_BYTES) {
      int to = Math.min(bytes.length, from + RegistryLimits.RESTORE_PART_BYTES);
      parts.add(
          new RestoreState(
              from, bytes.length, Blob.of(java.util.Arrays.copyOfRange(bytes, from, to))));
    }
    return parts;
  }

  /** Takes a part in, if it follows; the first one always does. */
  static boolean take(RegistryData data, RestoreState part) {
    if (part.offset() == 0) {
      data.restoring.reset();
    }
    boolean follows =
        part.offset() == data.restoring.size()
            && part.totalBytes() <= RegistryLimits.MAX_STATE_BYTES
            && part.part().size() > 0
            && part.offset() + part.part().size() <= part.totalBytes();
    if (follows) {
      data.restoring.writeBytes(part.part().toByteArray());
    }
    return follows;
  }

  /**
   * The state whose last part has come. Nothing of the one before has a say in it: replicas that
   * began with another one are the same from here on.
   */
  static RegistryData begun(RegistryData before) throws MalformedRegistryException {
    RegistryData data = SnapshotCodec.decode(before.restoring.toByteArray());
    data.index = before.index;
    data.sequence = Math.max(data.sequence + 1, before.index);
    data.entryMillis = before.entryMillis;
    data.timeMillis = Math.max(data.timeMillis, before.entryMillis);
    data.restUntilMillis = RegistryData.REST_NOT_BEGUN;
    return data;
  }
}
