package io.weft.overlay.registry.state;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.ipam.BlockBag;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.Subnets;
import java.util.ArrayList;
import java.util.BitSet;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Current and quarantined networks, indexed by name, ID, VNI and subnet. */
public final class NetworkTable {

  /** A removed network, whose subnet and VNI are quarantined. */
  public record Retired(Network network, long reusableAtMillis) {}

  private final TreeMap<String, Network> byName = new TreeMap<>();
  private final TreeMap<String, Network> byId = new TreeMap<>();
  private final TreeMap<Integer, Network> byVni = new TreeMap<>();
  private final TreeMap<String, Retired> retired = new TreeMap<>();
  private final TreeMap<Integer, Retired> retiredByVni = new TreeMap<>();
  private final ExpiryQueue<String> quarantined = new ExpiryQueue<>();
  private Subnets subnets = Subnets.NONE;
  private final BlockBag retiredSubnets = new BlockBag();

  /** The used or quarantined VNIs, as offsets into the automatic range. */
  private final BitSet automaticVnis = new BitSet();

  /** By ID, the former value of each network that changed since {@link #clearChanges}. */
  private final TreeMap<String, Optional<Network>> changed = new TreeMap<>();

  void clearChanges() {
    changed.clear();
  }

  List<RegistryChange> changes() {
    List<RegistryChange> changes = new ArrayList<>();
    for (String id : changed.keySet()) {
      Network network = byId.get(id);
      changes.add(
          network == null
              ? new RegistryChange.NetworkGone(id)
              : new RegistryChange.NetworkIs(network));
    }
    return changes;
  }

  public int size() {
    return byName.size();
  }

  /** Current networks, by name. */
  public Collection<Network> all() {
    return Collections.unmodifiableCollection(byName.values());
  }

  /** Quarantined networks, by ID. */
  public Collection<Retired> retired() {
    return Collections.unmodifiableCollection(retired.values());
  }

  /** The IPv4 subnets of quarantined networks, each with the end of its last quarantine. */
  public Map<IpPrefix, Long> quarantinedSubnets() {
    Map<IpPrefix, Long> ends = new LinkedHashMap<>();
    retired
        .values()
        .forEach(gone -> ends.merge(gone.network().subnet(), gone.reusableAtMillis(), Math::max));
    return ends;
  }

  public @Nullable Network named(String name) {
    return byName.get(name);
  }

  public @Nullable Network withId(String id) {
    return byId.get(id);
  }

  public @Nullable Network withVni(int vni) {
    return byVni.get(vni);
  }

  public @Nullable Retired retiredWithVni(int vni) {
    return retiredByVni.get(vni);
  }

  /** Changes settings other than the name, VNI and subnets. */
  public void replace(Network network) {
    remove(network);
    add(network);
  }

  /** Undoes {@link #add} and {@link #replace}. */
  void undoChanges() {
    new TreeMap<>(changed)
        .forEach((id, former) -> {
          remove(Objects.requireNonNull(byId.get(id)));
          former.ifPresent(this::add);
        });
    changed.clear();
  }

  public void add(Network network) {
    changed.putIfAbsent(network.id(), Optional.empty());
    byName.put(network.name(), network);
    byId.put(network.id(), network);
    byVni.put(network.vni(), network);
    mark(network.vni(), true);
    subnets = subnets.with(network);
  }

  /** Removes a network, and quarantines its subnet and VNI. */
  public void retire(Network network, long reusableAtMillis) {
    remove(network);
    addRetired(new Retired(network, reusableAtMillis));
  }

  private void remove(Network network) {
    changed.putIfAbsent(network.id(), Optional.ofNullable(byId.get(network.id())));
    mark(network.vni(), false);
    byName.remove(network.name());
    byId.remove(network.id());
    byVni.remove(network.vni());
    subnets = subnets.without(network);
  }

  void addRetired(Retired gone) {
    retired.put(gone.network().id(), gone);
    retiredByVni.put(gone.network().vni(), gone);
    mark(gone.network().vni(), true);
    retiredSubnets.add(gone.network().subnet());
    quarantined.add(gone.network().id(), gone.reusableAtMillis());
  }

  /** Drops the networks whose quarantine has expired. */
  public void expireQuarantines(long nowMillis) {
    quarantined.removeExpired(nowMillis).forEach(this::endQuarantine);
  }

  /** Frees the subnet and VNI of a removed network. */
  public void endQuarantine(String id) {
    Retired gone = retired.remove(id);
    if (gone != null) {
      retiredByVni.remove(gone.network().vni());
      mark(gone.network().vni(), false);
      retiredSubnets.remove(gone.network().subnet());
    }
  }

  private void mark(int vni, boolean taken) {
    if (vni >= RegistryLimits.FIRST_AUTOMATIC_VNI && vni <= RegistryLimits.LAST_AUTOMATIC_VNI) {
      automaticVnis.set(vni - RegistryLimits.FIRST_AUTOMATIC_VNI, taken);
    }
  }

  /** The first free automatic VNI at or after {@code from}, wrapping around; 0 if none. */
  public int freeVni(int from) {
    int first = RegistryLimits.FIRST_AUTOMATIC_VNI;
    int vni = first + automaticVnis.nextClearBit(from - first);
    vni = vni <= RegistryLimits.LAST_AUTOMATIC_VNI ? vni : first + automaticVnis.nextClearBit(0);
    return vni <= RegistryLimits.LAST_AUTOMATIC_VNI ? vni : 0;
  }

  /** Whether the block overlaps a current network. */
  public boolean overlaps(IpPrefix block) {
    return subnets.overlapping(block).findAny().isPresent();
  }

  public Subnets subnets() {
    return subnets;
  }

  /** Whether the block overlaps a quarantined IPv4 subnet. */
  public boolean overlapsRetired(IpPrefix block) {
    return retiredSubnets.overlaps(block);
  }
}
