package io.weft.overlay.endpoint;

import io.weft.collect.PersistentMap;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.leases.LeaseCommands.ReturnRange;
import io.weft.security.identity.NodeId;
import java.util.Collection;
import java.util.List;

/**
 * The endpoint state that only this host holds, persisted across restarts.
 *
 * @param byId the endpoints in every stage
 * @param lastGiven the positions of the round-robin allocator
 * @param releaseAsked whether a release of this host's blocks has an unknown outcome, so that they
 *     may be reassigned (INV-IPAM-2)
 * @param returns ranges that are being returned and must not be used
 * @param claims which container last had which address, by {@link AddressClaim#key}
 * @param releases those that some peer has yet to confirm, by {@link AddressRelease#key}
 */
public record LocalState(
    PersistentMap<String, LocalEndpoint> byId,
    List<LastGiven> lastGiven,
    boolean releaseAsked,
    List<ReturnRange> returns,
    PersistentMap<String, AddressClaim> claims,
    PersistentMap<String, AddressRelease> releases) {

  /** The empty state of a new host. */
  public static final LocalState NONE = new LocalState(List.of(), List.of(), false);

  /** Copies the list. */
  public LocalState {
    lastGiven = List.copyOf(lastGiven);
    returns = List.copyOf(returns);
  }

  /** Creates a state from a list of endpoints. */
  public LocalState(
      List<LocalEndpoint> endpoints, List<LastGiven> lastGiven, boolean releaseAsked) {
    this(
        PersistentMap.index(endpoints, e -> e.record().id()),
        lastGiven,
        releaseAsked,
        List.of(),
        PersistentMap.empty(),
        PersistentMap.empty());
  }

  /**
   * The state of a host whose endpoint file is missing. The file may have recorded the release of
   * any lease that the stored replica still lists, so a release counts as pending (INV-IPAM-2).
   */
  public static LocalState missing(RegistryView replica, NodeId self) {
    boolean holdsLeases = replica.leases().stream().anyMatch(lease -> lease.holder().equals(self));
    return new LocalState(List.of(), List.of(), holdsLeases);
  }

  /** The endpoints, ordered by ID. */
  public List<LocalEndpoint> endpoints() {
    return List.copyOf(byId.values());
  }

  /**
   * Reconciles the stored state with the kernel at startup. An endpoint whose interfaces vanished
   * with its container or in a reboot reverts to {@code ALLOCATED}, like an unfinished attach.
   *
   * @param attached the endpoints whose interfaces are there
   */
  public LocalState found(Collection<String> attached) {
    return with(
        byId.values().stream()
            .map(e ->
                e.record().gateway() != null || attached.contains(e.record().id())
                    ? e
                    : e.at(Stage.ALLOCATED))
            .toList());
  }

  /** A copy of this state with the given endpoints. */
  public LocalState with(List<LocalEndpoint> others) {
    return new LocalState(others, lastGiven, releaseAsked)
        .returning(returns)
        .claiming(claims)
        .releasing(releases);
  }

  /** A copy of this state with the given pending returns. */
  public LocalState returning(List<ReturnRange> ranges) {
    return new LocalState(byId, lastGiven, releaseAsked, ranges, claims, releases);
  }

  /** A copy of this state with the given claims. */
  public LocalState claiming(PersistentMap<String, AddressClaim> others) {
    return new LocalState(byId, lastGiven, releaseAsked, returns, others, releases);
  }

  /** A copy of this state with the given unconfirmed releases. */
  public LocalState releasing(PersistentMap<String, AddressRelease> others) {
    return new LocalState(byId, lastGiven, releaseAsked, returns, claims, others);
  }
}
