package io.weft.chaos.service;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.MemberView;
import io.weft.node.api.view.StatusView;
import io.weft.node.api.view.VoterView;
import io.weft.node.api.view.VotersView;
import java.nio.file.Path;
import java.util.Collections;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.SortedMap;
import java.util.TreeMap;

/** The agents behind some sockets, by the names that they give. Nothing here changes anything. */
public final class Reached {
  private static final int FEWEST_VOTERS = 3;

  private final SortedMap<String, Path> sockets;

  private Reached(SortedMap<String, Path> sockets) {
    this.sockets = Collections.unmodifiableSortedMap(sockets);
  }

  /**
   * Asks each who it is.
   *
   * @throws ApiException when one does not answer, two are the same or of different clusters, or
   *     the cluster could not do without one of them
   */
  public static Reached of(List<String> paths) {
    SortedMap<String, Path> sockets = new TreeMap<>();
    // By identity: two clusters may have one name.
    List<String> known =
        new ApiClient(Path.of(paths.getFirst()))
            .members().members().stream().map(MemberView::id).toList();
    for (String path : paths) {
      StatusView agent = new ApiClient(Path.of(path)).status();
      Path other = sockets.put(agent.name(), Path.of(path));
      if (other != null) {
        throw new ApiException(
            ErrorKind.USAGE,
            "%s and %s both lead to a host '%s': give one --socket for each host"
                .formatted(other, path, agent.name()));
      }
      if (!known.contains(agent.node())) {
        throw new ApiException(
            ErrorKind.USAGE,
            "%s and %s lead to different clusters: give the sockets of one"
                .formatted(paths.getFirst(), path));
      }
    }
    Reached reached = new Reached(sockets);
    reached
        .weakness()
        .ifPresent(
            why -> {
              throw new ApiException(
                  ErrorKind.REFUSED, why + ": mend that first; see 'weft doctor'");
            });
    return reached;
  }

  List<String> hosts() {
    return List.copyOf(sockets.keySet());
  }

  Path socket(String host) {
    return Objects.requireNonNull(sockets.get(host), host);
  }

  /** Whether a host's agent is there, though it may refuse. */
  boolean answers(String host) {
    try {
      var _ = new ApiClient(socket(host)).status();
      return true;
    } catch (ApiException e) {
      return e.kind() != ErrorKind.UNREACHABLE;
    }
  }

  /** Why the cluster could not do without one host now; nothing if it could. */
  Optional<String> weakness() {
    for (String host : hosts()) {
      try {
        VotersView view = new ApiClient(socket(host)).voters();
        if (view.stale() || view.leader() == null) {
          return Optional.of(host + " does not hear from the registry");
        }
        if (view.voters().size() < FEWEST_VOTERS) {
          return Optional.of("the registry has fewer than three voters");
        }
        if (!view.voters().stream().allMatch(VoterView::reachable)) {
          return Optional.of(host + " does not hold all voters alive");
        }
      } catch (ApiException e) {
        return Optional.of(host + " does not say who votes: " + e.line());
      }
    }
    return Optional.empty();
  }
}
