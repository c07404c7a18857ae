package io.weft.node.bootstrap;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.RecoveryView;
import io.weft.node.api.view.RegistryCopyView;
import io.weft.node.backup.Backup;
import io.weft.node.config.Settings;
import io.weft.node.control.HostLookup;
import io.weft.node.datadir.DirectoryLock;
import io.weft.node.datadir.HostFiles;
import io.weft.node.datadir.InstanceFile;
import io.weft.overlay.agent.control.HostOptions.SavedRegistry;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.consensus.ReplicaHaltedException;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.GossipEpochs;
import io.weft.overlay.registry.Host;
import io.weft.overlay.registry.MalformedRegistryException;
import io.weft.overlay.registry.RegistryLimits;
import io.weft.overlay.registry.RegistryView;
import io.weft.overlay.registry.atomix.EpochFounder;
import io.weft.overlay.registry.atomix.EpochFounder.Founded;
import io.weft.overlay.registry.atomix.EpochLogs;
import io.weft.overlay.registry.cluster.ClusterCommands;
import io.weft.overlay.registry.cluster.RecoveryEpoch;
import io.weft.overlay.registry.machine.RegistryCodec;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.state.Requester;
import io.weft.security.custody.CaCustody;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.NodeId;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.identity.Pem;
import io.weft.security.keyring.GossipKeys;
import java.io.IOException;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.SecureRandom;
import java.time.Instant;
import java.time.temporal.ChronoUnit;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import java.util.SortedMap;
import java.util.SortedSet;
import java.util.TreeMap;
import java.util.TreeSet;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.function.LongUnaryOperator;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.slf4j.LoggerFactory;

/**
 * Makes a stopped host the sole voter of a new recovery epoch, or makes it follow an epoch that the
 * CA did not sign.
 */
public final class RegistryRecovery {
  static final String NO_REPLICA =
      "this host has no replica of the registry: recover on another host, or restore a backup";

  private static final long WRITE_SECONDS = 60;

  enum Mode {
    KEEP_CA,
    NEW_CA,
    NEW_CA_IF_LOST,
    FOLLOW
  }

  private final SecureRandom random = new SecureRandom();

  /** Continues from this host's replica. Without {@code commit}, it is a dry run. */
  public RecoveryView recover(
      @Nullable Path config, SortedMap<String, String> overrides, boolean commit)
      throws IOException {
    return run(Settings.load(config, overrides), null, Mode.KEEP_CA, commit);
  }

  public RecoveryView recoverWithNewCa(
      @Nullable Path config, SortedMap<String, String> overrides, boolean commit)
      throws IOException {
    return run(Settings.load(config, overrides), null, Mode.NEW_CA, commit);
  }

  public RecoveryView restore(
      @Nullable Path config, SortedMap<String, String> overrides, Path backup, boolean commit)
      throws IOException {
    return run(Settings.load(config, overrides), Backup.read(backup), Mode.KEEP_CA, commit);
  }

  public RecoveryView follow(
      @Nullable Path config, SortedMap<String, String> overrides, Path backup, boolean commit)
      throws IOException {
    return run(Settings.load(config, overrides), Backup.read(backup), Mode.FOLLOW, commit);
  }

  /** Begins the epoch that an arbiter assigned, with a new CA if this host lacks the key. */
  public RecoveryView recoverInto(WeftConfig settings, long recoveryEpoch) throws IOException {
    return run(
        settings,
        null,
        Mode.NEW_CA_IF_LOST,
        true,
        last -> Math.max(recoveryEpoch, RecoveryEpoch.after(last, 0)));
  }

  RecoveryView run(WeftConfig settings, @Nullable Backup given, Mode mode, boolean commit)
      throws IOException {
    return run(
        settings,
        given,
        mode,
        commit,
        last -> RecoveryEpoch.after(last, random.nextInt(RecoveryEpoch.CHOICES)));
  }

  private RecoveryView run(
      WeftConfig settings,
      @Nullable Backup given,
      Mode mode,
      boolean commit,
      LongUnaryOperator epochAfter)
      throws IOException {
    boolean follows = mode == Mode.FOLLOW;
    HostFiles files = new HostFiles(settings.dataDir());
    if (!files.initialised()) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "%s does not belong to a cluster member: run this on a member, or create a cluster with 'weft init'"
              .formatted(settings.dataDir()));
    }
    NodeIdentity identity = files.loadIdentity();
    try (DirectoryLock _ = DirectoryLock.take(settings.dataDir())) {
      EpochLogs logs = new EpochLogs(Settings.engine(settings, identity.id()));
      LogReplay replay = new LogReplay(logs);
      Backup own = loadReplica(files, replay, identity, given != null);
      Backup restored = follows ? null : given;
      if (restored != null && own == null) {
        own = genesis(settings, files, identity);
      }
      // The hosts, keys and revocations come from this state.
      Backup from =
          given != null && (own == null || follows || supersedes(given, own, identity))
              ? given
              : own;
      if (from == null) {
        throw new ApiException(ErrorKind.REFUSED, NO_REPLICA);
      }
      if (follows
          && own != null
          && from.state().caRotation().number() < own.state().caRotation().number()) {
        throw new ApiException(
            ErrorKind.REFUSED,
            "that registry predates this cluster's CA rotation: use a backup taken after the rotation");
      }
      if (!identity.believes(from.head().caFingerprint())) {
        throw new ApiException(
            ErrorKind.REFUSED,
            restored != null
                ? "this host has no replica of the registry, and the backup is of another CA: start the agent once so that it gets one, or restore on another admin"
                : "that is the registry of another cluster ('%s', CA %.12s): this host's has CA %.12s"
                    .formatted(
                        from.head().cluster(),
                        from.head().caFingerprint(),
                        identity.caFingerprint()));
      }
      if (mode == Mode.KEEP_CA) {
        requireAdmin(from.state(), identity.id());
      }
      Optional<Blob> caKey = from.state().wrappedCaKey(identity.id());
      if (caKey.isEmpty() && own != null) {
        caKey = own.state().wrappedCaKey(identity.id());
      }
      if (mode == Mode.NEW_CA) {
        checkKeyIsLost(caKey, identity);
      }
      long last = Math.max(logs.recoveryEpoch(), own == null ? 0 : own.head().index());
      long recoveryEpoch =
          Math.max(logs.recoveryEpoch(), own == null ? 0 : own.state().recoveryEpoch());
      if (follows && from.state().recoveryEpoch() <= recoveryEpoch) {
        throw new ApiException(
            ErrorKind.REFUSED,
            ("that registry is from recovery epoch %d, but this host is already at epoch %d: use a"
                        + " backup")
                    .formatted(from.state().recoveryEpoch(), recoveryEpoch)
                + " taken on the recovered host");
      }
      long epoch = epochAfter.applyAsLong(Math.max(last, from.head().index()));
      RestorePlan plan =
          restored == null
              ? null
              : RestorePlan.of(
                  from.state(),
                  restored.state(),
                  own == null ? new RegistryState() : own.state(),
                  identity.id(),
                  epoch);
      Path kept = commit ? saveBackup(files, own) : null;
      if (commit && follows) {
        // The next start discards the previous epoch's log.
        files.replica().save(from.head().index(), from.bytes());
      } else if (commit) {
        ClusterCa newCa = null;
        if (mode != Mode.KEEP_CA && !decrypts(caKey, identity)) {
          newCa = ClusterCa.successor(identity.caCertificate(), Instant.now());
          caKey =
              Optional.of(Blob.of(CaCustody.wrap(newCa, identity.certificate().getPublicKey())));
        }
        write(
            logs,
            epoch,
            files,
            identity,
            plan == null ? from.state() : plan.state(),
            own,
            caKey,
            newCa,
            plan != null && plan.view().lossless());
      }
      if (mode == Mode.KEEP_CA
          && (from.state().caExposed()
              || (own != null
                  && !revoked(own.state(), from.state()).stream()
                      .allMatch(from.state()::revoked)))) {
        LoggerFactory.getLogger("weft")
            .warn(
                "event=token-required cause=\"a revoked host may know the CA key, so hosts that this registry"
                    + " does not list must run 'weft join --renew' before the quarantine ends\"");
      }
      InstanceFile record = new InstanceFile(settings.dataDir());
      if (commit
          && (record.load().halted() || !record.load().placement().sameDisk(record.here(null)))) {
        record.adopt();
      }
      return new RecoveryView(
          identity.name(),
          identity.cluster(),
          commit,
          (given == null ? from : given).head().index(),
          given == null ? replay.term() : 0,
          (given == null ? from : given).head().time(),
          kept == null ? null : kept.toString(),
          otherVoters(from.state(), identity.id()),
          caKey.isPresent(),
          pinnedVoters(from.state()),
          plan == null ? null : plan.view());
    }
  }

  /** Whether the backup is a later state of this cluster, which knows its hosts better. */
  private static boolean supersedes(Backup backup, Backup own, NodeIdentity identity) {
    return identity.believes(backup.head().caFingerprint())
        && backup.head().index() >= own.head().index()
        && backup.state().caRotation().number() >= own.state().caRotation().number();
  }

  /** The registry of a cluster whose first agent has not run yet, or null. */
  private static @Nullable Backup genesis(
      WeftConfig settings, HostFiles files, NodeIdentity identity) throws IOException {
    Blob caKey = files.metOthers() ? null : files.loadWrappedCaKey();
    if (caKey == null) {
      return null;
    }
    RegistryState state = new RegistryState();
    var create =
        new ClusterCommands.CreateGenesis(
            identity.cluster(),
            Blob.of(Pem.der(identity.caCertificate())),
            identity.id(),
            identity.name(),
            caKey,
            settings.registry().quarantineMillis(),
            settings.registry().maxFeatureLevel());
    Instant now = Instant.now();
    byte[] _ =
        state.apply(
            1,
            now.toEpochMilli(),
            RegistryCodec.encode(new byte[RegistryLimits.IDEMPOTENCY_KEY_BYTES], create));
    return backupOf(new SavedRegistry(1, Blob.of(state.snapshot())), now, identity);
  }

  private static Backup backupOf(SavedRegistry saved, Instant time, NodeIdentity identity)
      throws IOException {
    return Backup.of(
        new RegistryCopyView(
            identity.cluster(),
            identity.caFingerprint(),
            saved.index(),
            time.toString(),
            identity.name(),
            Base64.getEncoder().encodeToString(saved.state().toByteArray())));
  }

  static List<String> pinnedVoters(RegistryView view) {
    return view.voterPolicy().pinned().stream()
        .map(id -> HostLookup.name(view, id))
        .sorted()
        .toList();
  }

  static List<String> otherVoters(RegistryView view, NodeId self) {
    return view.wantedVoters().stream()
        .filter(id -> !id.equals(self))
        .map(id -> HostLookup.name(view, id))
        .sorted()
        .toList();
  }

  static void requireAdmin(RegistryView view, NodeId self) {
    if (view.isWorker(self)) {
      throw new ApiException(
          ErrorKind.NOT_PERMITTED,
          new Requester(view, self).needsAdmin("a recovery")
              + "; if every admin is lost, stop the agent and run 'weft registry recover --new-ca'");
    }
  }

  /**
   * Throws if this host has the CA key. A new CA disconnects every other host, so it is only a last
   * resort.
   */
  static void checkKeyIsLost(Optional<Blob> caKey, NodeIdentity identity) {
    if (decrypts(caKey, identity)) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "this host has the CA key: omit --new-ca, and use 'weft ca rotate' to replace the CA");
    }
  }

  private static boolean decrypts(Optional<Blob> caKey, NodeIdentity identity) {
    try {
      CaCustody.unwrap(caKey.orElse(Blob.EMPTY).toByteArray(), identity);
      return true;
    } catch (GeneralSecurityException _) {
      return false;
    }
  }

  /**
   * Loads the local replica, or returns null.
   *
   * @param optional whether to treat a corrupt replica as missing
   */
  private static @Nullable Backup loadReplica(
      HostFiles files, LogReplay replay, NodeIdentity identity, boolean optional)
      throws IOException {
    try {
      SavedRegistry saved = files.replica().load();
      if (saved == null) {
        return null;
      }
      Backup copy = backupOf(replay.onto(saved), files.replica().savedAt(), identity);
      return copy.state().created() ? copy : null;
    } catch (ReplicaHaltedException e) {
      throw new ApiException(ErrorKind.REFUSED, String.valueOf(e.getMessage()), e);
    } catch (IOException e) {
      if (optional) {
        return null;
      }
      throw e;
    }
  }

  /** Backs up the local replica before it is replaced. */
  private static @Nullable Path saveBackup(HostFiles files, @Nullable Backup own)
      throws IOException {
    if (own == null) {
      return null;
    }
    String time = Instant.now().truncatedTo(ChronoUnit.MILLIS).toString().replace(":", "");
    Path file = files.directory().resolve("registry-" + time + ".backup");
    own.write(file);
    return file;
  }

  private void write(
      EpochLogs logs,
      long recoveryEpoch,
      HostFiles files,
      NodeIdentity identity,
      RegistryState from,
      @Nullable Backup own,
      Optional<Blob> caKey,
      @Nullable ClusterCa newCa,
      boolean lossless)
      throws IOException {
    NodeIdentity trusting = newCa == null ? identity : identity.believing(newCa.certificate());
    caKey.ifPresent(key -> checkDecrypts(key, trusting));
    RecoveryEpoch begin =
        new RecoveryEpoch(
            recoveryEpoch,
            identity.id(),
            identity.name(),
            caKey.orElse(Blob.EMPTY),
            epochs(files.loadGossipKeys(), from.gossipEpochs(), recoveryEpoch),
            own == null ? new TreeSet<>() : revoked(own.state(), from),
            newCa == null
                ? null
                : new RecoveryEpoch.NewCa(
                    Blob.of(Pem.der(identity.caCertificate())),
                    Blob.of(Pem.der(newCa.certificate()))),
            lossless);
    Founded founded;
    try (EpochFounder founder = new EpochFounder(logs, recoveryEpoch, random)) {
      founded = founder.found(begin, from.snapshot()).get(WRITE_SECONDS, TimeUnit.SECONDS);
      if (newCa != null) {
        trusting.save(files.identity()); // the agent finishes the rotation when it starts
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new ApiException(ErrorKind.REFUSED, "interrupted; nothing was changed", e);
    } catch (IOException | ExecutionException | TimeoutException | MalformedRegistryException e) {
      logs.discard(recoveryEpoch);
      throw new ApiException(
          ErrorKind.REFUSED,
          "the new registry could not be written to %s, and nothing was changed: %s"
              .formatted(files.directory(), e.getMessage()),
          e);
    }
    logs.begin(recoveryEpoch); // the commit point
    files.replica().save(founded.index(), founded.state());
    files.forgetWrappedCaKey();
  }

  /**
   * Throws unless this host can decrypt the CA key. Other hosts follow only a recovery epoch signed
   * with the CA key.
   */
  private static void checkDecrypts(Blob caKey, NodeIdentity identity) {
    try {
      CaCustody.unwrap(caKey.toByteArray(), identity);
    } catch (GeneralSecurityException e) {
      throw new ApiException(
          ErrorKind.REFUSED, "cannot decrypt the CA key on this host: " + e.getMessage(), e);
    }
  }

  private static SortedSet<NodeId> revoked(RegistryState own, RegistryState backup) {
    return Stream.concat(own.hosts().stream(), backup.hosts().stream())
        .map(Host::id)
        .filter(own::revoked)
        .collect(Collectors.toCollection(TreeSet::new));
  }

  /** The registry's gossip key epochs if this host holds those keys, otherwise its own. */
  static GossipEpochs epochs(GossipKeys keys, GossipEpochs known, long recoveryEpoch) {
    TreeMap<Integer, Blob> held = new TreeMap<>();
    keys.secrets()
        .forEach(
            (epoch, secret) -> held.put(epoch, Blob.of(GossipKeys.fingerprint(epoch, secret))));
    boolean hasAll =
        known.accepted().keySet().stream()
            .allMatch(epoch -> {
              Blob own = held.get(epoch);
              return own != null && known.accepts(epoch, own.toByteArray());
            });
    if (hasAll) {
      return known;
    }
    int newest = Math.max(known.newest(), held.lastKey());
    held.keySet().retainAll(Set.of(keys.sealEpoch()));
    return new GossipEpochs(recoveryEpoch, held, keys.sealEpoch(), newest);
  }
}
