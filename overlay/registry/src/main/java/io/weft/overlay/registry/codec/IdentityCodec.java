package io.weft.overlay.registry.codec;

import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** Encodes workload identities and their roots, for the log and snapshots. */
public final class IdentityCodec {
  private IdentityCodec() {}

  public static io.weft.overlay.registry.proto.WorkloadIdentity encode(WorkloadIdentity identity) {
    var proto =
        io.weft.overlay.registry.proto.WorkloadIdentity.newBuilder()
            .setName(identity.name())
            .setNetwork(identity.network())
            .setSelector(identity.selector().encode())
            .setLifetimeMillis(identity.lifetimeMillis())
            .setFiles(Objects.toString(identity.files(), ""));
    for (String name : identity.hosts()) {
      var host = proto.addHostsBuilder().setName(name);
      Optional.ofNullable(identity.pins().get(name)).map(ProtoValues::node).ifPresent(host::setId);
    }
    return proto.build();
  }

  public static WorkloadIdentity decode(io.weft.overlay.registry.proto.WorkloadIdentity proto)
      throws MalformedRegistryException {
    List<String> hosts = new ArrayList<>();
    SortedMap<String, NodeId> pins = new TreeMap<>();
    for (var host : proto.getHostsList()) {
      hosts.add(host.getName());
      if (!host.getId().isEmpty()) {
        pins.put(host.getName(), ProtoValues.node(host.getId()));
      }
    }
    try {
      return new WorkloadIdentity(
          proto.getName(),
          proto.getNetwork(),
          PolicyCodec.selector(proto.getSelector()),
          hosts,
          proto.getLifetimeMillis(),
          proto.getFiles().isEmpty() ? null : WorkloadIdentity.FileOwner.parse(proto.getFiles()),
          pins);
    } catch (IllegalArgumentException e) {
      throw new MalformedRegistryException("invalid identity: " + e.getMessage());
    }
  }

  public static io.weft.overlay.registry.proto.WorkloadRoot encode(WorkloadRoot root) {
    return io.weft.overlay.registry.proto.WorkloadRoot.newBuilder()
        .setCertificate(ProtoValues.bytes(root.certificate()))
        .setCaHash(ProtoValues.bytes(root.caHash()))
        .setSinceMillis(root.sinceMillis())
        .build();
  }

  public static WorkloadRoot decode(io.weft.overlay.registry.proto.WorkloadRoot proto) {
    return new WorkloadRoot(
        ProtoValues.blob(proto.getCertificate()),
        ProtoValues.blob(proto.getCaHash()),
        proto.getSinceMillis());
  }
}
