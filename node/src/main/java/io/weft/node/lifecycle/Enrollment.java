package io.weft.node.lifecycle;

import io.weft.gossip.PeerAddress;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.AdvertiseRequest;
import io.weft.node.bootstrap.Admission;
import io.weft.node.bootstrap.Bootstrap;
import io.weft.node.bootstrap.Standing;
import io.weft.node.config.Seeds;
import io.weft.node.config.Settings;
import io.weft.node.config.Underlay;
import io.weft.node.datadir.HostFiles;
import io.weft.node.doctor.Check;
import io.weft.node.doctor.Diagnosis;
import io.weft.node.doctor.Doctor;
import io.weft.node.doctor.Level;
import io.weft.overlay.config.WeftConfig;
import io.weft.security.files.SecretFiles;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.token.InvalidTokenException;
import io.weft.security.token.JoinToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Consumer;
import org.jspecify.annotations.Nullable;

/**
 * The part of {@code weft up} that needs no agent: checks the host and makes it a cluster member.
 */
public record Enrollment(
    Bootstrap bootstrap,
    List<String> seeds,
    @Nullable String token,
    boolean replace,
    boolean skipChecks,
    Duration joinTimeout) {

  /**
   * The result of {@link #ensure}.
   *
   * @param enrolled whether the host has a new identity
   * @param routes those of a replaced host, which this one is to advertise
   */
  record Outcome(boolean enrolled, List<AdvertiseRequest> routes) {}

  /** Enrolls the host, unless it is a member. One that was removed gets a new identity. */
  Outcome ensure(HostConfig config, Consumer<String> notes)
      throws IOException, InterruptedException {
    JoinToken parsed = token == null ? null : parse(token);
    if (!config.files().initialised()) {
      return enroll(config, notes);
    }
    if (parsed == null) {
      return new Outcome(false, List.of());
    }
    Standing standing = new Standing(config.settings(), seeds, parsed, replace);
    if (standing.isOut()) {
      notes.accept(
          "this host was removed from its cluster, and joins as a new one; restart its containers afterwards");
      HostConfig kept = config.withSavedSettingsAsFlags();
      HostDown.run(config, true, List.of(), notes);
      config.files().eraseKeys();
      return enroll(kept, notes);
    }
    requireSameCluster(config, parsed);
    Optional<Admission> admission = standing.admission();
    // After a replacement the CA may have been rotated, so a repeated command gets no response.
    if (replace
        && admission.isEmpty()
        && config.files().loadIdentity().believes(parsed.caFingerprint())) {
      throw new ApiException(
          ErrorKind.UNREACHABLE,
          "no admin responds at "
              + String.join(", ", seeds)
              + ", so nothing was replaced: check the address");
    }
    admission
        .flatMap(Admission::note)
        .or(() ->
            Optional.of("no other host of this name has anything left to take over")
                .filter(_ -> replace))
        .ifPresent(notes);
    return new Outcome(false, admission.map(Admission::routes).orElse(List.of()));
  }

  private Outcome enroll(HostConfig config, Consumer<String> notes)
      throws IOException, InterruptedException {
    HostDown.claimNamespace().close();
    if (!skipChecks) {
      check(config, notes);
    }
    List<AdvertiseRequest> routes = List.of();
    if (token == null) {
      bootstrap.init(config.file(), config.flags());
    } else {
      Admission admission = join(config, token, notes);
      admission.note().ifPresent(notes);
      if (replace && !admission.replaced()) {
        notes.accept("warning: nothing was replaced; upgrade every host, and repeat this command");
      }
      routes = admission.routes();
    }
    notes.accept(
        Underlay.explain(
            config.settings(), Seeds.of(config.settings(), config.files()).addresses()));
    return new Outcome(true, routes);
  }

  /**
   * Joins, retrying while the cluster is unreachable. Provisioning runs only once, and the seed may
   * be restarting just then.
   */
  private Admission join(HostConfig config, String secret, Consumer<String> notes)
      throws IOException, InterruptedException {
    Deadline deadline = Deadline.after(joinTimeout);
    for (boolean first = true; ; first = false) {
      try {
        return bootstrap.join(config.file(), config.flags(), seeds, secret, replace);
      } catch (ApiException e) {
        if (e.kind() != ErrorKind.UNREACHABLE || !deadline.pause()) {
          throw e;
        }
        if (first) {
          notes.accept(
              "cannot reach the cluster; retrying for up to " + joinTimeout.toSeconds() + " s");
        }
        Thread.sleep(Duration.ofSeconds(1));
      }
    }
  }

  private static JoinToken parse(String text) {
    try {
      return JoinToken.parse(text);
    } catch (InvalidTokenException e) {
      throw new ApiException(ErrorKind.USAGE, String.valueOf(e.getMessage()), e);
    }
  }

  /**
   * Throws if the token is for another cluster. The token may have expired since the first run, and
   * the CA that it pins may have been rotated.
   */
  private static void requireSameCluster(HostConfig config, JoinToken token) throws IOException {
    Path joinedCa = config.files().directory().resolve(HostFiles.JOINED_CA);
    NodeIdentity identity = config.files().loadIdentity();
    if (!identity.believes(token.caFingerprint())
        && !(Files.exists(joinedCa)
            && Files.readString(joinedCa, StandardCharsets.ISO_8859_1)
                .equals(token.caFingerprint()))) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "this host already belongs to another cluster than the token's: run 'weft up' to stay in it, or 'weft leave --purge' before joining");
    }
  }

  /**
   * Saves the token's CA fingerprint, so that the same command line succeeds after a CA rotation.
   */
  void rememberCa(HostFiles files) throws IOException {
    if (token != null) {
      SecretFiles.write(
          files.directory().resolve(HostFiles.JOINED_CA),
          parse(token).caFingerprint().getBytes(StandardCharsets.UTF_8));
    }
  }

  private void check(HostConfig config, Consumer<String> notes) throws IOException {
    WeftConfig settings = config.settings();
    SortedMap<String, String> flags = new TreeMap<>(config.flags());
    if (!seeds.isEmpty() && settings.advertise().isEmpty()) {
      // The agent will use the route to its peers, which need not be the default route.
      List<PeerAddress> peers =
          seeds.stream()
              .flatMap(seed -> Underlay.resolve(seed, settings.gossip().port()).stream())
              .toList();
      flags.put("advertise", Underlay.of(settings, peers).local().getHostAddress());
    }
    Diagnosis diagnosis = Doctor.examine(Settings.load(config.file(), flags), false);
    if (!diagnosis.ok()) {
      Check first = diagnosis.at(Level.FAIL).getFirst();
      throw new ApiException(
          first.name().equals("capabilities") ? ErrorKind.NOT_PERMITTED : ErrorKind.REFUSED,
          "this host cannot run Weft: " + describe(first) + " (see 'weft doctor')");
    }
    diagnosis.at(Level.WARN).forEach(check -> notes.accept("warning: " + describe(check)));
  }

  private static String describe(Check check) {
    return check.name() + ": " + check.detail() + "; " + check.hint();
  }
}
