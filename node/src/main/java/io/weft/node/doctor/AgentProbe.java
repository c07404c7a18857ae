package io.weft.node.doctor;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.NetworkView;
import io.weft.node.api.view.ServiceView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.TunnelCountsView;
import io.weft.node.api.view.WarningView;
import io.weft.node.datadir.HostFiles;
import io.weft.overlay.config.WeftConfig;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.Supplier;

/**
 * The self-reported status of the running agent, if any.
 *
 * @param running whether something listens on its socket
 * @param responsive whether it returned its status
 */
public record AgentProbe(
    ApiClient client, boolean running, boolean responsive, List<Check> checks) {
  private static final int TIMEOUT_SECONDS = 15;
  private static final String AGENT = "agent";

  /** Probes the socket from the command line, then the one from the configuration. */
  public static AgentProbe of(ApiClient named, Path configuredSocket) {
    AgentProbe first = probe(named);
    AgentProbe second = first.running() ? first : probe(new ApiClient(configuredSocket));
    return second.running() ? second : first;
  }

  /** Calls the agent with a shorter timeout than the client's, since it may hang. */
  public static <T> T promptly(Supplier<T> call) {
    try {
      return CompletableFuture.supplyAsync(call, Thread.ofPlatform().daemon()::start)
          .orTimeout(TIMEOUT_SECONDS, TimeUnit.SECONDS)
          .join();
    } catch (CompletionException e) {
      throw switch (e.getCause()) {
        case ApiException failure -> failure;
        case TimeoutException _ ->
            new ApiException(ErrorKind.REFUSED, "no response within " + TIMEOUT_SECONDS + " s", e);
        case null, default -> e;
      };
    }
  }

  public static AgentProbe probe(ApiClient client) {
    try {
      return new AgentProbe(client, true, true, checksOf(promptly(client::status)));
    } catch (ApiException e) {
      Check check =
          switch (e.kind()) {
            case UNREACHABLE -> Check.warn(AGENT, "not running", e.line());
            case NOT_PERMITTED -> Check.warn(AGENT, "its health could not be checked", e.line());
            case REFUSED, USAGE, NOT_FOUND_OR_FALSE ->
                Check.fail(AGENT, e.line(), "save 'weft report', then restart the agent");
          };
      return new AgentProbe(client, e.kind() != ErrorKind.UNREACHABLE, false, List.of(check));
    }
  }

  private static List<Check> checksOf(StatusView status) {
    TunnelCountsView tunnels = status.tunnels();
    List<Check> checks = new ArrayList<>();
    checks.add(Check.ok(AGENT, "running as " + status.name()));
    if (tunnels.up() == tunnels.total()) {
      checks.add(Check.ok("tunnels", tunnels.up() + " of " + tunnels.total() + " up"));
    }
    if (status.quorum().available()) {
      checks.add(Check.ok("quorum", "available"));
    }
    for (WarningView warning : status.warnings()) {
      Level level = warning.level().equals(Level.FAIL.label()) ? Level.FAIL : Level.WARN;
      checks.add(new Check(warning.code(), level, warning.message(), warning.remedy()));
    }
    return checks;
  }

  /** The host's checks, followed by the agent's. */
  public Diagnosis diagnose(WeftConfig config) {
    HostFiles files = new HostFiles(config.dataDir());
    List<Check> all = new ArrayList<>();
    List<NetworkView> networks = List.of();
    List<ServiceView> services = List.of();
    try {
      networks = responsive ? promptly(client::networks).networks() : networks;
      services = responsive ? promptly(client::services).services() : services;
    } catch (ApiException e) {
      all.add(Check.warn("networks", "not checked against the firewall", e.line()));
    }
    all.addAll(Doctor.examine(config, running, networks, services).checks());
    ComposeCheck.examine().ifPresent(all::add);
    if (!running && files.ranBefore()) {
      all.add(
          Check.fail(
              AGENT,
              "not running, although it has run from " + config.dataDir(),
              "start it with 'weft up'; if it crashed, its log has the cause"));
    } else {
      all.addAll(checks);
    }
    return Diagnosis.of(all);
  }
}
