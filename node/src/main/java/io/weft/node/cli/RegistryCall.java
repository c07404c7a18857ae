package io.weft.node.cli;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.RegistryRead;
import picocli.CommandLine.Option;

/** A command that reads the registry. */
abstract class RegistryCall<T extends RegistryRead> extends AgentCall<T> {
  @Option(
      names = "--local",
      description = "Read this host's replica without contacting a voter; results may be stale.")
  private boolean local;

  abstract T read(ApiClient client);

  @Override
  final T ask(ApiClient client) {
    return read(local ? client.local() : client);
  }
}
