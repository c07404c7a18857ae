package io.weft.overlay.registry.identities;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.CommandResult.Refused;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.HostState;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.RefusalCode;
import io.weft.overlay.registry.RegistryChange;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.overlay.registry.state.Refusals;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.security.identity.NodeId;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The rules for workload identities. */
public final class IdentityRules {
  private static final CommandResult DONE = new CommandResult.Done(new CommandResult.Nothing());

  /** At least {@link NodeId#shortForm}. Never a name, which any host that joins could choose. */
  private static final Pattern ID = Pattern.compile("[0-9a-f]{12,}");

  /** Rotations can follow each other within an old root's hour of trust. */
  private static final int MAX_ROOTS = 8;

  private IdentityRules() {}

  /**
   * With {@code keepDeparted}, a name keeps a host that is out, and so does not pass to its
   * namesake.
   */
  static CommandResult put(
      RegistryData data, WorkloadIdentity identity, boolean replace, boolean keepDeparted) {
    Network network = data.networks.named(identity.network());
    if (network == null) {
      return Refusals.noNetwork(data, identity.network());
    }
    if (network.kind() == NetworkKind.POOL) {
      return Refusals.invalid(
          "a pool has no interfaces of Weft's; use an overlay or internal network");
    }
    WorkloadIdentity old = data.identities.get(identity.name());
    if (old != null && !replace) {
      return new Refused(
          RefusalCode.EXISTS,
          "identity '%s' exists; add --replace to change it".formatted(identity.name()));
    }
    if (old == null && data.identities.size() >= RegistryLimits.MAX_IDENTITIES) {
      return new Refused(
          RefusalCode.LIMIT,
          "a cluster can have %d identities; remove some".formatted(RegistryLimits.MAX_IDENTITIES));
    }
    SortedMap<String, NodeId> pins = new TreeMap<>();
    for (String name : identity.hosts()) {
      if (name.equals(WorkloadIdentity.ADMINS)) {
        continue;
      }
      NodeId before = old == null ? null : old.pins().get(name);
      if (keepDeparted
          && old != null
          && old.hosts().contains(name)
          && (before == null || isOut(data, before))) {
        Optional.ofNullable(before).ifPresent(id -> pins.put(name, id));
        continue;
      }
      List<Host> found = candidates(data, name, before);
      if (found.size() != 1) {
        return Refusals.invalid(
            found.isEmpty()
                ? "there is no host '%s'; join it first, or give an ID from 'weft node ls'"
                    .formatted(name)
                : "several hosts are named '%s'; give one's ID: %s"
                    .formatted(
                        name,
                        found.stream()
                            .map(host ->
                                host.id().shortForm()
                                    + " (joined "
                                    + Instant.ofEpochMilli(host.sinceMillis())
                                        .truncatedTo(ChronoUnit.SECONDS)
                                    + ")")
                            .collect(Collectors.joining(", "))));
      }
      if (!found.getFirst().grant().scope().allowsNetwork(network.name())) {
        return Refusals.invalid(
            "the scope of host '%s' excludes network %s; widen it with 'weft node demote'"
                .formatted(name, network.name()));
      }
      pins.put(name, found.getFirst().id());
    }
    if (data.identities.isEmpty()) {
      dropFormerRoots(data);
    }
    WorkloadIdentity pinned = identity.withPins(pins);
    if (!pinned.equals(old)) {
      store(data, pinned);
    }
    return DONE;
  }

  private static boolean isOut(RegistryData data, NodeId id) {
    Host host = data.host(id);
    return host == null || host.isOut(data.featureLevel);
  }

  /** Gives a host's identities to the one that replaces it. */
  public static void movePins(RegistryData data, Host from, NodeId to) {
    for (WorkloadIdentity identity : data.identities.values()) {
      if (identity.names(from)) {
        SortedMap<String, NodeId> pins = new TreeMap<>(identity.pins());
        identity.hosts().stream()
            .filter(name -> identity.means(name, from))
            .forEach(name -> pins.put(name, to));
        store(data, identity.withPins(pins));
      }
    }
  }

  private static void store(RegistryData data, WorkloadIdentity identity) {
    data.identities = data.identities.with(identity.name(), identity);
    data.changedByName.add(new RegistryChange.IdentityIs(identity));
  }

  /**
   * Before the first identity, no certificate needs an older root, whose hour of trust would begin
   * only now.
   */
  public static void dropFormerRoots(RegistryData data) {
    Blob ca = Objects.requireNonNull(data.caCertificate);
    data.workloadRoots = data.workloadRoots.stream().filter(root -> root.belongsTo(ca)).toList();
  }

  /** A name keeps its host while that is active, so that a namesake cannot block or take it. */
  private static List<Host> candidates(RegistryData data, String name, @Nullable NodeId pinned) {
    Host known = pinned == null ? null : data.host(pinned);
    if (known != null && known.state() == HostState.ACTIVE) {
      return List.of(known);
    }
    boolean byId = ID.matcher(name).matches();
    return data.hostList().stream()
        .filter(host -> host.state() == HostState.ACTIVE)
        .filter(host -> byId ? host.id().hex().startsWith(name) : host.name().equals(name))
        .toList();
  }

  static CommandResult remove(RegistryData data, String name) {
    if (!data.identities.containsKey(name)) {
      return new Refused(RefusalCode.UNKNOWN, "there is no such identity; see 'weft identity ls'");
    }
    data.identities = data.identities.without(name);
    data.disown(WorkloadIdentity.id(name));
    data.changedByName.add(new RegistryChange.IdentityGone(name));
    return DONE;
  }

  public static void removeAll(RegistryData data, Network network) {
    data.identitiesByNetwork.get(network.name()).forEach(identity -> remove(data, identity.name()));
  }

  /** Keeps earlier roots too, whose certificates may still be in use. */
  static CommandResult publish(RegistryData data, WorkloadRoot root) {
    Refused bad = Refusals.blob("the root certificate", root.certificate());
    if (bad != null) {
      return bad;
    }
    if (!root.belongsTo(Objects.requireNonNull(data.caCertificate))) {
      return new Refused(RefusalCode.CONFLICT, "that is the root of a CA that was replaced");
    }
    if (data.workloadRoots.stream().noneMatch(known -> known.caHash().equals(root.caHash()))) {
      data.workloadRoots =
          Stream.concat(Stream.of(root), data.workloadRoots.stream()).limit(MAX_ROOTS).toList();
    }
    return DONE;
  }
}
