package io.weft.overlay.agent;

import io.weft.gossip.core.GossipCore;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryState;

/** What most controllers need to read the cluster's state and to change it. */
public record Cluster(
    HostContext context,
    Directory directory,
    RegistryMirror mirror,
    Links links,
    Voters voters,
    Registrar registrar,
    Authority authority) {
  public static Cluster of(HostContext context, GossipCore gossip)
      throws MalformedRegistryException {
    HostOptions.SavedRegistry saved = context.options.registry();
    RegistryMirror mirror =
        saved == null
            ? new RegistryMirror(new RegistryState(), 0)
            : new RegistryMirror(RegistryState.restore(saved.state().toByteArray()), saved.index());
    Directory directory = new Directory(context.self, gossip);
    Links links = new Links(context, mirror);
    Voters voters = new Voters(context.self, directory, links, mirror);
    return new Cluster(
        context,
        directory,
        mirror,
        links,
        voters,
        new Registrar(context, links, voters, mirror),
        new Authority(context, directory, mirror));
  }
}
