package io.weft.node.agent;

import io.netty.handler.ssl.SslContext;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.signing.IdentitySigner;
import io.weft.gossip.transport.netty.JoinClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.InstanceFile;
import io.weft.overlay.agent.control.Instance;
import io.weft.overlay.agent.identity.Sighting;
import io.weft.overlay.agent.identity.StartCheck;
import io.weft.overlay.agent.proto.JoinReply;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.tls.PeerCheck;
import io.weft.security.tls.TlsContexts;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.concurrent.ExecutorService;
import java.util.concurrent.Executors;
import java.util.concurrent.Future;
import java.util.concurrent.TimeUnit;
import java.util.stream.Stream;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Runs the {@link StartCheck} against the real peers. */
final class IdentityCheck {
  private static final Logger LOG = LoggerFactory.getLogger("weft");
  private static final int PEERS_PER_ROUND = 4;
  private static final long QUERY_MILLIS = 4_000;

  /**
   * A peer check that accepts any member, since the whole cluster may have been off until its
   * certificates expired.
   */
  private static final PeerCheck ANY_MEMBER =
      new PeerCheck() {
        @Override
        public boolean revoked(NodeId id) {
          return false;
        }

        @Override
        public boolean renewable(NodeId id) {
          return true;
        }
      };

  private IdentityCheck() {}

  /**
   * Checks that this data directory may act as the host. Changes nothing on disk.
   *
   * @param offline whether the host does not have its address yet
   * @return the record to save for this start
   * @throws ApiException if this directory must not act as the host
   */
  static Instance run(
      HostFiles files,
      NodeIdentity identity,
      PeerAddress own,
      List<PeerAddress> seeds,
      boolean offline)
      throws IOException {
    InstanceFile file = new InstanceFile(files.directory());
    Instance stored = file.load();
    if (stored.halted()) {
      throw halted(stored.state(), files.directory());
    }
    PeerAddress former = stored.placement().address();
    List<PeerAddress> peers =
        new ArrayList<>(
            seeds.stream().distinct().filter(a -> !a.equals(own) && !a.equals(former)).toList());
    StartCheck check =
        new StartCheck(stored, file.here(own), files.lastGeneration(), !peers.isEmpty());
    if (offline && check.needsSightings()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s was moved or restored, and this host does not have its last address: bring the network up, or correct 'advertise'"
              .formatted(files.directory()));
    } else if (offline) {
      return stored.in(Instance.State.RUNNING); // with the old boot, so a new address is checked
    }
    if (check.needsSightings()) {
      LOG.info(
          "event=identity-check cause=\"asking peers whether this host is running elsewhere\"");
    }
    long began = System.nanoTime();
    try {
      while (true) {
        List<PeerAddress> asked =
            Stream.concat(Stream.ofNullable(former), peers.stream().limit(PEERS_PER_ROUND))
                .toList();
        List<Sighting> seen = check.needsSightings() ? query(identity, asked) : List.of();
        long waited = TimeUnit.NANOSECONDS.toMillis(System.nanoTime() - began);
        switch (check.decide(seen, waited, System.currentTimeMillis())) {
          case StartCheck.Start start -> {
            return start.instance();
          }
          case StartCheck.Refuse refuse -> throw copy(files.directory(), refuse.cause());
          case StartCheck.Retry _ -> Thread.sleep(StartCheck.ROUND_MILLIS);
        }
        if (seen.isEmpty()) {
          Collections.rotate(peers, -PEERS_PER_ROUND);
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while checking for copies of this host", e);
    }
  }

  /** Queries the peers, and returns the responses that arrive in time. */
  private static List<Sighting> query(NodeIdentity identity, List<PeerAddress> peers)
      throws InterruptedException {
    SslContext tls = TlsContexts.anonymous(identity, ANY_MEMBER);
    byte[] request = Sighting.request(identity.id(), new IdentitySigner(identity)).toByteArray();
    List<Callable<Sighting>> queries = new ArrayList<>();
    for (PeerAddress peer : peers) {
      queries.add(
          () -> Sighting.of(JoinReply.parseFrom(JoinClient.ask(peer, tls, request, QUERY_MILLIS))));
    }
    try (ExecutorService threads = Executors.newCachedThreadPool()) {
      return threads.invokeAll(queries).stream()
          .filter(response -> response.state() == Future.State.SUCCESS)
          .map(Future::resultNow)
          .toList();
    }
  }

  static ApiException halted(Instance.State state, Path dataDir) {
    return state == Instance.State.SUPERSEDED
        ? copy(dataDir, "the host has moved to another machine")
        : new ApiException(
            ErrorKind.REFUSED,
            "%s was restored from an old snapshot and lacks registry writes that other hosts have seen: run 'weft registry recover', or 'weft registry restore' with a newer backup"
                .formatted(dataDir));
  }

  private static ApiException copy(Path dataDir, String cause) {
    return new ApiException(
        ErrorKind.REFUSED,
        ("%1$s is a copy of a host's data directory, and %2$s. To rejoin as a new host, remove %1$s and run 'weft join'."
                + " To replace the other machine, stop it permanently and run 'weft node adopt' here")
            .formatted(dataDir, cause));
  }
}
