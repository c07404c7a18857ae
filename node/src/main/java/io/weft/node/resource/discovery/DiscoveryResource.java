package io.weft.node.resource.discovery;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.DiscoveryTokenView;
import io.weft.node.control.CoreClient;
import io.weft.node.datadir.HostFiles;
import io.weft.node.http.Route;
import io.weft.node.report.Redaction;
import io.weft.overlay.agent.labels.LabelProblems;
import io.weft.overlay.agent.query.ServiceQueries;
import io.weft.overlay.labels.DiscoveryQuery;
import io.weft.overlay.labels.Labelled;
import io.weft.overlay.labels.PrometheusTargets;
import io.weft.overlay.labels.TraefikConfig;
import io.weft.overlay.records.LabelGroup;
import io.weft.security.files.SecretFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.MessageDigest;
import java.security.SecureRandom;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;

/**
 * Lists labelled endpoints for the holder of a token: any local user can reach the admin port, and
 * labels may hold secrets.
 */
public final class DiscoveryResource {
  private static final int TOKEN_LENGTH = 64;

  private final CoreClient calls;
  private final Path file;

  public DiscoveryResource(CoreClient calls, Path dataDir) {
    this.calls = calls;
    file = dataDir.resolve(HostFiles.DISCOVERY_TOKEN);
  }

  @Route(
      value = "POST /v1/discovery",
      summary = "Enable discovery on this host",
      description = "Returns the bearer token for /discovery on the admin port. Idempotent.")
  public synchronized DiscoveryTokenView enableDiscovery() {
    try {
      if (token().isEmpty()) {
        byte[] secret = new byte[TOKEN_LENGTH / 2];
        new SecureRandom().nextBytes(secret);
        String prefix = DiscoveryQuery.TOKEN_PREFIX;
        String issued = prefix + HexFormat.of().formatHex(secret).substring(prefix.length());
        SecretFiles.write(file, issued.getBytes(StandardCharsets.US_ASCII));
      }
      return new DiscoveryTokenView(token().orElseThrow());
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  @Route(
      value = "DELETE /v1/discovery",
      summary = "Disable discovery on this host",
      description = "Revokes the token.")
  public synchronized DiscoveryTokenView disableDiscovery() {
    try {
      Files.deleteIfExists(file);
      return new DiscoveryTokenView(null);
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  /** The document for Prometheus or Traefik, or empty if the token is wrong. */
  public Optional<Object> discover(DiscoveryQuery query, String bearer) {
    if (token()
        .filter(
            token ->
                MessageDigest.isEqual(
                    token.getBytes(StandardCharsets.UTF_8),
                    bearer.getBytes(StandardCharsets.UTF_8)))
        .isEmpty()) {
      return Optional.empty();
    }
    List<Labelled> endpoints = calls.services(core -> labelled(core, query.tool()));
    if (query.tool() == LabelGroup.TRAEFIK) {
      TraefikConfig config = new TraefikConfig(endpoints, query);
      calls.put(new LabelProblems.Served(query, config.rejections()));
      return Optional.of(config.document());
    }
    PrometheusTargets targets = PrometheusTargets.of(endpoints, query, Redaction::label);
    calls.put(new LabelProblems.Served(query, targets.rejections()));
    return Optional.of(targets.groups());
  }

  /**
   * Lists the labelled endpoints, or throws if the list could be incomplete. On an error,
   * Prometheus and Traefik keep their last result, which is better than a partial one.
   */
  private static List<Labelled> labelled(ServiceQueries core, LabelGroup tool) {
    if (!core.registry().created() || core.isCatchingUp()) {
      throw new ApiException(
          ErrorKind.REFUSED, "the agent is still receiving the cluster's endpoints");
    }
    return core.labelledEndpoints(tool, LabelGroup.SIDECARS);
  }

  private Optional<String> token() {
    try {
      return Files.exists(file)
          ? Optional.of(new String(SecretFiles.read(file), StandardCharsets.US_ASCII).strip())
              .filter(token -> token.length() == TOKEN_LENGTH)
          : Optional.empty();
    } catch (IOException e) {
      throw unusable(e);
    }
  }

  private ApiException unusable(IOException e) {
    return new ApiException(ErrorKind.REFUSED, "cannot use " + file + ": " + e.getMessage(), e);
  }
}
