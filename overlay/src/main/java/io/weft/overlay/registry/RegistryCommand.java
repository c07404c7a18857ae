package io.weft.overlay.registry;

import io.weft.security.identity.NodeId;
import io.weft.vxlan.ip.IpAddress;
import io.weft.vxlan.ip.IpPrefix;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** What can be asked of the registry. Each is applied by every voter, in the log's order. */
public sealed interface RegistryCommand {

  /**
   * The first entry of a cluster's log: it makes the cluster.
   *
   * @param caCertificateDer the public part of the cluster's CA
   * @param host the first host, which becomes the first wanted voter
   * @param wrappedCaKey the CA's private key, sealed to the first host's identity key
   * @param quarantineMillis how long a released or fenced block rests; for the whole cluster
   * @param featureLevel the initial {@link FeatureLevel}
   */
  record CreateGenesis(
      String cluster,
      Blob caCertificateDer,
      NodeId host,
      String hostName,
      Blob wrappedCaKey,
      long quarantineMillis,
      int featureLevel)
      implements RegistryCommand {
    /** At the base feature level. */
    public CreateGenesis(
        String cluster,
        Blob caCertificateDer,
        NodeId host,
        String hostName,
        Blob wrappedCaKey,
        long quarantineMillis) {
      this(
          cluster,
          caCertificateDer,
          host,
          hostName,
          wrappedCaKey,
          quarantineMillis,
          FeatureLevel.BASE);
    }
  }

  /** Raises the cluster's feature level; see {@link FeatureLevel#raiseTo}. */
  record RaiseFeatureLevel(int level, Blob hostsDigest) implements RegistryCommand {}

  /**
   * A host that is a member by certificate makes itself known, or comes back, or is renamed. One
   * that was fenced gets back, under a higher fence, those of its blocks that nobody had since.
   */
  record RegisterHost(NodeId host, String name) implements RegistryCommand {}

  /**
   * Makes a network.
   *
   * @param subnet IPv4, or null: the next free /16 of {@link RegistryLimits#AUTOMATIC_SUBNETS}
   * @param subnet6 IPv6, or null: none
   * @param vni 1 to 16777214, or 0: the next free one from {@link
   *     RegistryLimits#FIRST_AUTOMATIC_VNI}
   * @param mtu bytes, or 0: {@link RegistryLimits#DEFAULT_MTU}
   * @param hostBlockLength prefix length of one host's IPv4 block, or 0: 24 where it fits
   * @param avoid what no subnet may overlap: where the hosts themselves have addresses, as far as
   *     the host that asks knows
   * @param reserved see {@link Network#reserved}
   */
  record CreateNetwork(
      String name,
      @Nullable IpPrefix subnet,
      @Nullable IpPrefix subnet6,
      int vni,
      int mtu,
      int hostBlockLength,
      List<IpPrefix> avoid,
      @Nullable IpPrefix reserved,
      NetworkKind kind)
      implements RegistryCommand {
    /** Copies the list. */
    public CreateNetwork {
      avoid = List.copyOf(avoid);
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
      this(name, subnet, subnet6, vni, mtu, hostBlockLength, avoid, reserved, NetworkKind.OVERLAY);
    }

    /** With nothing to avoid, and nothing reserved. */
    public CreateNetwork(
        String name,
        @Nullable IpPrefix subnet,
        @Nullable IpPrefix subnet6,
        int vni,
        int mtu,
        int hostBlockLength) {
      this(name, subnet, subnet6, vni, mtu, hostBlockLength, List.of(), null);
    }

    /** The same with these blocks to avoid. */
    public CreateNetwork avoiding(List<IpPrefix> blocks) {
      return new CreateNetwork(
          name, subnet, subnet6, vni, mtu, hostBlockLength, blocks, reserved, kind);
    }

    /** The same with this part of the subnet reserved. */
    public CreateNetwork reserving(@Nullable IpPrefix part) {
      return new CreateNetwork(name, subnet, subnet6, vni, mtu, hostBlockLength, avoid, part, kind);
    }

    /** The same with another kind. */
    public CreateNetwork ofKind(NetworkKind other) {
      return new CreateNetwork(
          name, subnet, subnet6, vni, mtu, hostBlockLength, avoid, reserved, other);
    }

    /** With everything chosen by the registry. */
    public static CreateNetwork named(String name) {
      return new CreateNetwork(name, null, null, 0, 0, 0);
    }
  }

  /** Removes a network; its leases, subnet and VNI go into quarantine. */
  record RemoveNetwork(String name) implements RegistryCommand {}

  /** Makes a policy, or puts it in the place of the one of its name. */
  record ApplyPolicy(Policy policy) implements RegistryCommand {}

  /** Removes a policy. */
  record RemovePolicy(String name) implements RegistryCommand {}

  /**
   * Leases a block of the network (one of each family that it has) to the host. A host that holds
   * one is answered with those it holds.
   *
   * @param avoid blocks that may not be given, because the host has seen them in foreign use
   * @param additional one IPv4 block more than the host holds already
   */
  record LeaseBlock(String network, NodeId host, List<IpPrefix> avoid, boolean additional)
      implements RegistryCommand {
    /** Copies the list. */
    public LeaseBlock {
      avoid = List.copyOf(avoid);
    }
  }

  /**
   * Leases the host block (IPv4 or IPv6) that contains the address, unless the host holds it
   * already. The response lists all of the host's leases in the network.
   */
  record LeaseBlockAt(String network, NodeId host, IpAddress address) implements RegistryCommand {}

  /**
   * Leases one address of a network's reserved part to the host, for an endpoint that asks for it.
   * Each time under a new fence, also where the host has it: a release that is still on its way
   * means the lease before.
   */
  record LeaseAddress(String network, NodeId host, IpAddress address) implements RegistryCommand {}

  /**
   * The host has no endpoint with this reserved address any more, and any host may have it at once.
   *
   * @param fence of the lease that is given back; one of a higher fence stays
   */
  record ReleaseAddress(NodeId host, String networkId, IpAddress address, long fence)
      implements RegistryCommand {}

  /**
   * Asks for nothing. A copy of the registry that holds it holds all that was acknowledged before
   * it was sent, so what is read there then is linearizable (docs/internals/registry.md).
   */
  record Barrier() implements RegistryCommand {}

  /** A host leaves in good order: its blocks go into quarantine. */
  record ReleaseHost(NodeId host) implements RegistryCommand {}

  /**
   * An operator's word that a host will not come back: its blocks are fenced, and reusable after
   * the quarantine, and it votes no more. Should it come back after all, it registers again.
   */
  record FenceHost(NodeId host) implements RegistryCommand {}

  /** Makes a join token known; the secret itself never stands in the log. */
  record CreateToken(String id, Blob secretHash, long expiresAtMillis, int uses)
      implements RegistryCommand {}

  /** A host joins by token: counts one use, once for each host, and registers the host. */
  record UseToken(String id, Blob secretHash, NodeId host, String hostName)
      implements RegistryCommand {}

  /** A token is not to be used any more. */
  record RevokeToken(String id) implements RegistryCommand {}

  /** Which hosts should be voters; the engine follows as they are reachable. */
  record SetWantedVoters(List<NodeId> voters) implements RegistryCommand {
    /** Copies the list. */
    public SetWantedVoters {
      voters = List.copyOf(voters);
    }
  }

  /** What the leader has to heed when it chooses voters. */
  record SetVoterPolicy(VoterPolicy policy) implements RegistryCommand {}

  /**
   * Keeps the CA's private key, sealed to this voter's identity key.
   *
   * @param rotation which CA's, see {@link CaRotation#number}
   */
  record StoreWrappedCaKey(NodeId voter, Blob wrapped, int rotation) implements RegistryCommand {}

  /**
   * Begins a {@link CaRotation}: from now on this is the CA. Join tokens are void.
   *
   * @param certificate DER
   * @param keys its private key, sealed to each wanted voter
   */
  record RotateCa(int number, Blob certificate, Blob endorsement, SortedMap<NodeId, Blob> keys)
      implements RegistryCommand {
    /** Copies the map. */
    public RotateCa {
      keys = Collections.unmodifiableSortedMap(new TreeMap<>(keys));
    }
  }

  /**
   * A host believes the CA of this rotation, also after a crash.
   *
   * @param renewed whether it shows a certificate of it, too
   */
  record FollowCa(int number, NodeId host, boolean renewed) implements RegistryCommand {}

  /**
   * Gives a {@link Service} its address.
   *
   * @param address of the network's reserved part, or null: the lowest that is free
   */
  record CreateService(String name, String network, @Nullable IpAddress address)
      implements RegistryCommand {}

  /** Takes a service's name from its address, which no endpoint may have. */
  record RemoveService(String name) implements RegistryCommand {}

  /**
   * Begins a rotation of the gossip key: from now on this one is accepted beside the one in use.
   *
   * @param epoch one more than the highest there ever was
   * @param fingerprint see {@link io.weft.security.keyring.GossipKeys#fingerprint}; the key itself
   *     never stands in the log
   */
  record InstallGossipKey(int epoch, Blob fingerprint) implements RegistryCommand {}

  /** All have the key: it seals from now on. */
  record UseGossipKey(int epoch) implements RegistryCommand {}

  /** A key is accepted no more: all seal with its successor, or nobody has it any more. */
  record RemoveGossipKey(int epoch) implements RegistryCommand {}

  /** Every host that hears of this agrees on new tunnel keys with each of its peers. */
  record BeginTunnelEpoch() implements RegistryCommand {}

  /**
   * A part of the state with which a new era begins; the last part puts the state in the place of
   * whatever there is. Never asked for by a member: it is written into a log before that log's
   * first agent runs.
   */
  record RestoreState(long offset, long totalBytes, Blob part) implements RegistryCommand {}

  /**
   * A host's endpoints lie in these blocks of a network, and the registry does not say that they
   * are its own: an era began with a state that is older than their lease.
   *
   * @param fence of the lease that the addresses came from
   */
  record ReclaimBlocks(NodeId host, String networkId, List<IpPrefix> blocks, long fence)
      implements RegistryCommand {
    /** Copies the list. */
    public ReclaimBlocks {
      blocks = List.copyOf(blocks);
    }
  }

  /** A host is shut out for good: its identity is refused, its blocks are fenced. */
  record RevokeHost(NodeId host) implements RegistryCommand {}
}
