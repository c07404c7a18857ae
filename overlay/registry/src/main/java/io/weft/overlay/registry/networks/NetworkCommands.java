package io.weft.overlay.registry.networks;

import static io.weft.overlay.registry.NetworkSetting.DOCKER_INTERFACES;
import static io.weft.overlay.registry.NetworkSetting.EGRESS_BANDWIDTH;
import static io.weft.overlay.registry.NetworkSetting.INGRESS_BANDWIDTH;
import static io.weft.overlay.registry.NetworkSetting.KIND;
import static io.weft.overlay.registry.NetworkSetting.LABEL_SERVICES;

import io.weft.linux.ip.IpPrefix;
import io.weft.overlay.registry.AddressRanges;
import io.weft.overlay.registry.Capability;
import io.weft.overlay.registry.CommandResult;
import io.weft.overlay.registry.ComposeOrigin;
import io.weft.overlay.registry.DockerInterfaces;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.Network;
import io.weft.overlay.registry.NetworkKind;
import io.weft.overlay.registry.NetworkSetting;
import io.weft.overlay.registry.NetworkSettings;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.codec.ProtoValues;
import io.weft.overlay.registry.codec.StateCodec;
import io.weft.overlay.registry.proto.Command;
import io.weft.overlay.registry.state.CommandOutcome;
import io.weft.overlay.registry.state.RegistryCommand;
import io.weft.overlay.registry.state.RegistryData;
import io.weft.overlay.registry.state.Requester;
import io.weft.vxlan.desired.Bandwidth;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.StringJoiner;
import java.util.function.Consumer;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** The commands for networks. */
public final class NetworkCommands {
  private NetworkCommands() {}

  /**
   * Creates a network.
   *
   * @param subnet null for one from the {@link SubnetPool}
   * @param subnet6 null for no IPv6
   * @param vni 0 for the next free one from {@link RegistryLimits#FIRST_AUTOMATIC_VNI}
   * @param mtu 0 for {@link RegistryLimits#DEFAULT_MTU}
   * @param hostBlockLength 0 for /24 where it fits
   * @param avoid the underlay ranges known to the requester, which no subnet may overlap
   * @param reserved see {@link Network#reserved}
   * @param settings without {@code label-services}, which only an {@link UpdateNetwork} carries
   */
  public record CreateNetwork(
      String name,
      @Nullable IpPrefix subnet,
      @Nullable IpPrefix subnet6,
      int vni,
      int mtu,
      int hostBlockLength,
      List<IpPrefix> avoid,
      @Nullable IpPrefix reserved,
      String composeKey,
      ComposeOrigin composeOrigin,
      AddressRanges ranges,
      NetworkSettings settings)
      implements RegistryCommand {

    public CreateNetwork {
      avoid = List.copyOf(avoid);
      settings = settings.with(LABEL_SERVICES, null).withoutDefaults();
    }

    /** An overlay network. */
    public CreateNetwork(
        String name,
        @Nullable IpPrefix subnet,
        @Nullable IpPrefix subnet6,
        int vni,
        int mtu,
        int hostBlockLength,
        List<IpPrefix> avoid,
        @Nullable IpPrefix reserved) {
      this(
          name,
          subnet,
          subnet6,
          vni,
          mtu,
          hostBlockLength,
          avoid,
          reserved,
          "",
          ComposeOrigin.NONE,
          AddressRanges.NONE,
          NetworkSettings.NONE);
    }

    /** Creates a network with no subnets to avoid and no reserved addresses. */
    public CreateNetwork(
        String name,
        @Nullable IpPrefix subnet,
        @Nullable IpPrefix subnet6,
        int vni,
        int mtu,
        int hostBlockLength) {
      this(name, subnet, subnet6, vni, mtu, hostBlockLength, List.of(), null);
    }

    public CreateNetwork avoiding(List<IpPrefix> blocks) {
      return copy(next -> next.avoid = blocks);
    }

    public CreateNetwork reserving(@Nullable IpPrefix part) {
      return copy(next -> next.reserved = part);
    }

    public CreateNetwork ofKind(NetworkKind other) {
      return withSettings(settings.with(KIND, other));
    }

    /** A copy of this command with a {@link Network#composeKey}. */
    public CreateNetwork withComposeKey(String key) {
      return copy(next -> next.composeKey = key);
    }

    public CreateNetwork withComposeOrigin(ComposeOrigin origin) {
      return copy(next -> next.composeOrigin = origin);
    }

    public CreateNetwork withSettings(NetworkSettings values) {
      return copy(next -> next.settings = values);
    }

    public CreateNetwork withRanges(AddressRanges limits) {
      return copy(next -> next.ranges = limits);
    }

    private CreateNetwork copy(Consumer<Builder> change) {
      Builder next = new Builder();
      change.accept(next);
      return new CreateNetwork(
          name,
          subnet,
          subnet6,
          vni,
          mtu,
          hostBlockLength,
          next.avoid,
          next.reserved,
          next.composeKey,
          next.composeOrigin,
          next.ranges,
          next.settings);
    }

    /** The components of a copy, which start as this command's. */
    private final class Builder {
      List<IpPrefix> avoid = avoid();
      @Nullable IpPrefix reserved = reserved();
      String composeKey = composeKey();
      ComposeOrigin composeOrigin = composeOrigin();
      NetworkSettings settings = settings();
      AddressRanges ranges = ranges();
    }

    public NetworkKind kind() {
      return settings.valueOf(KIND);
    }

    /** Null for the default at the cluster's feature level. */
    public @Nullable DockerInterfaces dockerInterfaces() {
      return settings.get(DOCKER_INTERFACES);
    }

    /** Whether the block length is one that this subnet can get without being asked for. */
    public boolean hasDefaultHostBlock() {
      IpPrefix range = ranges.within(Objects.requireNonNull(subnet));
      return hostBlockLength == NetworkRules.defaultHostBlock(range)
          || hostBlockLength == SubnetPool.hostBlock(range);
    }

    /** Whether the registry accepts this key. */
    public static boolean isComposeKey(String key) {
      return key.matches("[A-Za-z0-9._-]{0,255}");
    }

    /** Creates a network whose settings are all chosen by the registry. */
    public static CreateNetwork named(String name) {
      return new CreateNetwork(name, null, null, 0, 0, 0);
    }

    @Override
    public Capability requirement() {
      // Any kind could be created long before it could be changed.
      return Capability.BASIC.orHigher(
          Stream.concat(settings.with(KIND, null).requirements(), Stream.of(fixedRequirement())));
    }

    private Capability fixedRequirement() {
      if (!ranges.isEmpty()) {
        return Capability.ADDRESS_RANGES;
      }
      if (!composeOrigin.equals(ComposeOrigin.NONE)) {
        return Capability.COMPOSE_ORIGINS;
      }
      if (!composeKey.isEmpty()) {
        return Capability.COMPOSE_KEYS;
      }
      return switch (kind()) {
        case OVERLAY -> Capability.BASIC;
        case INTERNAL -> Capability.INTERNAL_NETWORKS;
        case POOL -> Capability.POOL_NETWORKS;
      };
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return NetworkRules.create(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.setCreateNetwork(createNetwork(this));
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("network-created", name, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft networks'; retrying cannot create a duplicate";
    }
  }

  /** Changes the stated settings of a network. */
  public record UpdateNetwork(String name, NetworkSettings settings) implements RegistryCommand {
    public UpdateNetwork(String name, boolean labelServices) {
      this(name, NetworkSettings.of(LABEL_SERVICES, labelServices));
    }

    public UpdateNetwork(String name, DockerInterfaces dockerInterfaces) {
      this(name, NetworkSettings.of(DOCKER_INTERFACES, dockerInterfaces));
    }

    @Override
    public Capability requirement() {
      // Older builds read an omitted label-services as false.
      Capability least =
          settings.states(LABEL_SERVICES) ? Capability.LABEL_GROUPS : Capability.DOCKER_INTERFACES;
      return Capability.BASIC.orHigher(Stream.concat(settings.requirements(), Stream.of(least)));
    }

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return NetworkRules.update(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      var update =
          envelope
              .getUpdateNetworkBuilder()
              .setName(name)
              .setLabelServices(settings.valueOf(LABEL_SERVICES))
              .setKeepLabelServices(!settings.states(LABEL_SERVICES));
      Optional.ofNullable(settings.get(DOCKER_INTERFACES))
          .map(StateCodec::dockerInterfaces)
          .ifPresent(update::setDockerInterfaces);
      Optional.ofNullable(settings.get(KIND)).map(StateCodec::kind).ifPresent(update::setKind);
      Optional.ofNullable(settings.get(INGRESS_BANDWIDTH)).ifPresent(update::setIngressBandwidth);
      Optional.ofNullable(settings.get(EGRESS_BANDWIDTH)).ifPresent(update::setEgressBandwidth);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      StringJoiner changes = new StringJoiner(", ");
      for (NetworkSetting<?> setting : settings.stated()) {
        changes.add(
            setting.equals(LABEL_SERVICES)
                ? "label services are " + (settings.valueOf(LABEL_SERVICES) ? "on" : "off")
                : setting.name() + " is " + settings.text(setting));
      }
      outcome.event("network-updated", name, changes.toString());
    }
  }

  /** Removes a network; its leases, subnet and VNI go into quarantine. */
  public record RemoveNetwork(String name) implements RegistryCommand {

    @Override
    public boolean permits(Requester from) {
      return from.isAdmin();
    }

    @Override
    public CommandResult apply(RegistryData data) {
      return NetworkRules.remove(data, this);
    }

    @Override
    public void encode(Command.Builder envelope) {
      envelope.getRemoveNetworkBuilder().setName(name);
    }

    @Override
    public void announce(CommandOutcome outcome) {
      outcome.event("network-removed", name, "by request");
    }

    @Override
    public String retryAdvice() {
      return "check with 'weft networks'; it is safe to retry";
    }
  }

  public static @Nullable RegistryCommand decode(Command envelope)
      throws MalformedRegistryException {
    return switch (envelope.getBodyCase()) {
      case CREATE_NETWORK -> createNetwork(envelope.getCreateNetwork());
      case UPDATE_NETWORK -> updateNetwork(envelope.getUpdateNetwork());
      case REMOVE_NETWORK -> new RemoveNetwork(envelope.getRemoveNetwork().getName());
      default -> null;
    };
  }

  private static io.weft.overlay.registry.proto.CreateNetwork createNetwork(CreateNetwork c) {
    var network =
        io.weft.overlay.registry.proto.CreateNetwork.newBuilder()
            .setName(c.name())
            .setVni(c.vni())
            .setMtu(c.mtu())
            .setIngressBandwidth(c.settings().valueOf(INGRESS_BANDWIDTH))
            .setEgressBandwidth(c.settings().valueOf(EGRESS_BANDWIDTH))
            .setKind(StateCodec.kind(c.kind()))
            .setComposeKey(c.composeKey())
            .setComposeProject(c.composeOrigin().project())
            .setComposeHash(c.composeOrigin().hash())
            .setHostBlockLength(c.hostBlockLength())
            .addAllAvoid(c.avoid().stream().map(ProtoValues::block).toList());
    if (c.subnet() != null) {
      network.setSubnet(ProtoValues.block(c.subnet()));
    }
    if (c.subnet6() != null) {
      network.setSubnet6(ProtoValues.block(c.subnet6()));
    }
    if (c.reserved() != null) {
      network.setReserved(ProtoValues.block(c.reserved()));
    }
    if (c.dockerInterfaces() != null) {
      network.setDockerInterfaces(StateCodec.dockerInterfaces(c.dockerInterfaces()));
    }
    if (!c.ranges().isEmpty()) {
      network.setRanges(StateCodec.ranges(c.ranges()));
    }
    return network.build();
  }

  private static CreateNetwork createNetwork(io.weft.overlay.registry.proto.CreateNetwork c)
      throws MalformedRegistryException {
    return new CreateNetwork(
        c.getName(),
        c.hasSubnet() ? ProtoValues.block(c.getSubnet()) : null,
        c.hasSubnet6() ? ProtoValues.block(c.getSubnet6()) : null,
        c.getVni(),
        c.getMtu(),
        c.getHostBlockLength(),
        ProtoValues.blocks(c.getAvoidList()),
        c.hasReserved() ? ProtoValues.block(c.getReserved()) : null,
        c.getComposeKey(),
        new ComposeOrigin(c.getComposeProject(), c.getComposeHash()),
        StateCodec.ranges(c.getRanges()),
        NetworkSettings.of(KIND, StateCodec.kind(c.getKind()))
            .with(
                DOCKER_INTERFACES,
                c.hasDockerInterfaces()
                    ? StateCodec.dockerInterfaces(c.getDockerInterfaces())
                    : null)
            .with(new Bandwidth(c.getIngressBandwidth(), c.getEgressBandwidth())));
  }

  private static UpdateNetwork updateNetwork(io.weft.overlay.registry.proto.UpdateNetwork c)
      throws MalformedRegistryException {
    return new UpdateNetwork(
        c.getName(),
        NetworkSettings.of(LABEL_SERVICES, c.getKeepLabelServices() ? null : c.getLabelServices())
            .with(
                DOCKER_INTERFACES,
                c.hasDockerInterfaces()
                    ? StateCodec.dockerInterfaces(c.getDockerInterfaces())
                    : null)
            .with(KIND, c.hasKind() ? StateCodec.kind(c.getKind()) : null)
            .with(INGRESS_BANDWIDTH, c.hasIngressBandwidth() ? c.getIngressBandwidth() : null)
            .with(EGRESS_BANDWIDTH, c.hasEgressBandwidth() ? c.getEgressBandwidth() : null));
  }
}
