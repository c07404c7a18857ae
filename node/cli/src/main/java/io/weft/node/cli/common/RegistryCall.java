package io.weft.node.cli.common;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RegistryRead;
import picocli.CommandLine.Option;

/** A command that reads the registry. */
public abstract class RegistryCall<T extends RegistryRead> extends AgentCall<T> {
  @Option(
      names = "--local",
      description = "Read this host's replica without contacting a voter; results may be stale.")
  private boolean local;

  protected abstract T read(ApiClient client);

  protected final boolean isLocal() {
    return local;
  }

  @Override
  protected final T ask(ApiClient client) {
    return read(local ? client.local() : client);
  }
}
