package io.weft.node.datadir;

import io.weft.overlay.agent.control.Generations;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.atomix.EpochLogs;
import io.weft.security.files.SecretFiles;
import io.weft.security.identity.NodeIdentity;
import io.weft.security.keyring.GossipKeys;
import io.weft.security.keyring.KeyringFile;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.LinkOption;
import java.nio.file.Path;
import java.util.Comparator;
import java.util.List;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/**
 * The layout of the data directory. Files are private to the owner and, except for logs and
 * journals, replaced atomically.
 *
 * <pre>
 * identity/       key.pem, cert.pem, ca.pem: who this host is
 * gossip-keys     the secrets of the gossip keyring
 * ca-key.wrapped  only on the host that founds the cluster, until it has
 * generation      the number of the last start; generation.spares/ counts starts on a full disk
 * instance        where this directory was last used (design/identity.md)
 * underlay        the address and link of the last start
 * peers.json      where the other members were, under a checksum
 * detoured-peers  the peers whose tunnel is off its default path
 * aliased-peers   the peers that have a tunnel alias (design/paths.md)
 * endpoints.json  the endpoints attached here, under a checksum
 * registry        the registry as this host last knew it
 * raft/           the registry's log, vote and snapshot (design/registry.md); raft-N/ and raft.era
 *                 after a recovery; raft-clock, the log's time for the next process
 * svids/          the workload identities' certificates and keys
 * backups/        automatic backups of the registry
 * damaged/        see {@link DamagedFiles}
 * discarded/      the files of former hosts, see {@link DiscardedState}
 * audit.log       joins, refusals, changes, each line chained to the one before; audit.log.partN
 *                 after a rotation; audit.head, the end of the chain
 * </pre>
 */
public final class HostFiles {
  public static final String SAVED_SETTINGS = "saved-flags.yaml";

  /** The log of an agent that {@code weft up} started without systemd. */
  public static final String AGENT_LOG = "agent.log";

  /** The token that {@code weft up} last printed. */
  public static final String JOIN_TOKEN = "join-token";

  /** The token for workers that {@code weft up} last printed. */
  public static final String WORKER_TOKEN = "worker-join-token";

  /** The CA fingerprint in the token that {@code weft up} was given. */
  public static final String JOINED_CA = "joined-ca";

  public static final String DISCOVERY_TOKEN = "discovery-token";
  public static final String DASHBOARD_TOKEN = "dashboard-token";

  /** The flows that this host has observed. */
  public static final String FLOWS = "flows.json";

  /** The labels of the images of containers, which may outlive their images. */
  public static final String IMAGE_LABELS = "image-labels";

  /** The networks that Compose removed on this host only. */
  public static final String COMPOSE_DOWN = "compose-down";

  /**
   * The size limit of state files. They grow with the host's endpoints and the cluster's networks,
   * so the limit for secrets is too low.
   */
  static final long MAX_STATE_BYTES = 64L << 20;

  private static final long MAX_PEERS_BYTES = 1L << 20;

  /** The name of an automatic backup; the groups are its number and its day. */
  public static final Pattern AUTOMATIC_BACKUP =
      Pattern.compile("(\\d{6,18})-(\\d{4}-\\d\\d-\\d\\d)T\\d{6}Z\\.backup");

  public static final String AUDIT_HEAD = "audit.head";

  /** A rotated audit log has this name and a serial number. logrotate uses other names. */
  public static final String AUDIT_PART = "audit.log.part";

  private static final Pattern AUDIT_PARTS = Pattern.compile(Pattern.quote(AUDIT_PART) + "\\d{9}");

  /** The replica from before a restore or recovery. */
  private static final Pattern REPLACED = Pattern.compile("registry-\\d{4}-.*Z\\.backup");

  /** What a host keeps when it leaves, along with the automatic backups. None holds a key. */
  private static final Pattern LOGS = Pattern.compile("(agent|audit)\\..*");

  private static final List<String> OWN_NAMES =
      List.of(
          "identity",
          "gossip-keys",
          "ca-key.wrapped",
          "generation",
          GenerationFile.SPARES,
          InstanceFile.NAME,
          PeerIdFile.ALIASED,
          PeerIdFile.DETOURED,
          LastUnderlay.NAME,
          "peers.json",
          "endpoints.json",
          "docker.json",
          "docker-defaults.json",
          AGENT_LOG,
          AGENT_LOG + ".1",
          JOIN_TOKEN,
          WORKER_TOKEN,
          JOINED_CA,
          DISCOVERY_TOKEN,
          DASHBOARD_TOKEN,
          FLOWS,
          IMAGE_LABELS,
          COMPOSE_DOWN,
          SAVED_SETTINGS,
          "registry",
          "registry.tail",
          "raft",
          "svids",
          "audit.log",
          AUDIT_HEAD,
          DamagedFiles.DIRECTORY,
          DirectoryLock.FILE);

  /** The subdirectory used by {@link Staging}. */
  static final String STAGING = ".new";

  private static final List<String> STATE = List.of("raft", "registry", "endpoints.json");

  private final Path directory;
  private final EndpointJournal journal;
  private final ReplicaFiles replica;
  private final PendingWrites pending;

  public HostFiles(Path directory) {
    this.directory = directory;
    this.journal = new EndpointJournal(endpoints());
    this.replica = new ReplicaFiles(directory);
    this.pending = new PendingWrites(directory);
  }

  public ReplicaFiles replica() {
    return replica;
  }

  public PendingWrites pending() {
    return pending;
  }

  public Path directory() {
    return directory;
  }

  public Path identity() {
    return directory.resolve("identity");
  }

  /** Whether the directory holds a cluster identity. */
  public boolean initialised() {
    return Files.exists(identity().resolve(NodeIdentity.CERTIFICATE_FILE));
  }

  /** State left by a former identity, which a new one must not inherit. */
  List<String> stateWithoutIdentity() {
    return initialised()
        ? List.of()
        : STATE.stream().filter(name -> Files.exists(directory.resolve(name))).toList();
  }

  public Path gossipKeys() {
    return directory.resolve("gossip-keys");
  }

  /** The CA key, sealed to this host. Exists only during cluster bootstrap. */
  public Path wrappedCaKey() {
    return directory.resolve("ca-key.wrapped");
  }

  public Path raft() {
    return directory.resolve("raft");
  }

  /** Exists only while this host holds a workload identity's key. */
  public Path svids() {
    return directory.resolve("svids");
  }

  public Path backups() {
    return directory.resolve("backups");
  }

  public Path auditLog() {
    return directory.resolve("audit.log");
  }

  /** The names of the rotated audit logs, oldest first. */
  public List<String> auditParts() throws IOException {
    return names(directory, AUDIT_PARTS);
  }

  List<String> ownNames() throws IOException {
    return Stream.of(OWN_NAMES, auditParts(), names(directory, REPLACED))
        .flatMap(List::stream)
        .toList();
  }

  /** The matching names in a directory, sorted. */
  public static List<String> names(Path directory, Pattern pattern) throws IOException {
    if (!Files.isDirectory(directory)) {
      return List.of();
    }
    try (Stream<Path> children = Files.list(directory)) {
      return children
          .map(child -> String.valueOf(child.getFileName()))
          .filter(pattern.asMatchPredicate())
          .sorted()
          .toList();
    }
  }

  Path peers() {
    return directory.resolve("peers.json");
  }

  private Path endpoints() {
    return directory.resolve("endpoints.json");
  }

  private Path generation() {
    return directory.resolve("generation");
  }

  public NodeIdentity loadIdentity() throws IOException {
    return NodeIdentity.load(identity());
  }

  public GossipKeys loadGossipKeys() throws IOException {
    return KeyringFile.load(gossipKeys());
  }

  public void saveGossipKeys(GossipKeys keys) throws IOException {
    KeyringFile.save(gossipKeys(), keys);
  }

  /** The generation of the last start; 0 for none. */
  public long lastGeneration() throws IOException {
    return new GenerationFile(generation()).last();
  }

  /** Begins a new generation, see {@link Generations#next}. */
  public long nextGeneration(long wallMillis) throws IOException {
    GenerationFile file = new GenerationFile(generation());
    if (ranBefore()) {
      return file.next(wallMillis, pending);
    }
    long next = Generations.next(0, wallMillis);
    file.save(next);
    return next;
  }

  /** Removes temporary files left by a crash, which may hold secrets. */
  public void removeLeftovers() throws IOException {
    deleteTree(directory.resolve(STAGING));
    for (Path folder : List.of(directory, identity())) {
      if (Files.isDirectory(folder)) {
        SecretFiles.removeTemporaries(folder);
      }
    }
  }

  public Path dockerState() {
    return directory.resolve("docker.json");
  }

  /** Deletes a directory recursively, if it exists. */
  public static void deleteTree(Path root) throws IOException {
    if (!Files.exists(root, LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    try (Stream<Path> paths = Files.walk(root)) {
      for (Path path : paths.sorted(Comparator.reverseOrder()).toList()) {
        Files.deleteIfExists(path);
      }
    }
  }

  /** Removes all but the logs and automatic backups, so that the next join makes a new host. */
  public void eraseKeys() throws IOException {
    eraseCurrentKeys();
    deleteTree(directory.resolve(DiscardedState.DIRECTORY));
  }

  private void eraseCurrentKeys() throws IOException {
    // First, so that an interruption leaves no partial identity that counts as one.
    if (Files.isDirectory(identity(), LinkOption.NOFOLLOW_LINKS)) {
      Files.deleteIfExists(identity().resolve(NodeIdentity.CERTIFICATE_FILE));
    }
    for (String name : ownNames()) {
      if (!LOGS.matcher(name).matches()) {
        deleteTree(directory.resolve(name));
      }
    }
    EpochLogs.purge(raft());
    removeLeftovers();
  }

  /** Removes Weft's files, and the directory if it is then empty. */
  public void purge() throws IOException {
    deleteTree(directory.resolve(DiscardedState.DIRECTORY));
    purgeCurrent();
  }

  void purgeCurrent() throws IOException {
    eraseCurrentKeys();
    for (String name : ownNames()) {
      deleteTree(directory.resolve(name));
    }
    purgeBackups();
    // It stays if it holds other files or is a mount point, as in a container.
    boolean _ = directory.toFile().delete();
  }

  /**
   * Deletes only the automatic backups. An operator may keep other backups in the same directory,
   * or link it to another disk.
   */
  private void purgeBackups() throws IOException {
    if (!Files.isDirectory(backups(), LinkOption.NOFOLLOW_LINKS)) {
      return;
    }
    SecretFiles.removeTemporaries(backups());
    try (Stream<Path> files = Files.list(backups())) {
      for (Path file : files.toList()) {
        if (AUTOMATIC_BACKUP.matcher(String.valueOf(file.getFileName())).matches()) {
          Files.delete(file);
        }
      }
    }
    boolean _ = backups().toFile().delete();
  }

  /**
   * Deletes the sealed CA key once it is in the registry, so that it cannot bootstrap a second
   * cluster.
   */
  public void forgetWrappedCaKey() throws IOException {
    Files.deleteIfExists(wrappedCaKey());
  }

  public @Nullable Blob loadWrappedCaKey() throws IOException {
    return Files.exists(wrappedCaKey()) ? Blob.of(SecretFiles.read(wrappedCaKey())) : null;
  }

  /**
   * Loads the saved peer addresses.
   *
   * @throws IOException if the file is corrupt
   */
  public List<KnownPeer> loadPeers() throws IOException {
    if (!Files.exists(peers())) {
      return List.of();
    }
    try {
      return PeersFile.read(readBounded(peers(), MAX_PEERS_BYTES));
    } catch (IOException e) {
      throw new IOException(peers() + " is damaged", e);
    }
  }

  /** Whether this host ever knew another member. */
  public boolean metOthers() {
    return Files.exists(peers());
  }

  public void savePeers(List<KnownPeer> peers) throws IOException {
    SecretFiles.write(peers(), PeersFile.write(peers));
  }

  public boolean hasLocal() {
    return Files.exists(endpoints());
  }

  public LocalState loadLocal() throws IOException {
    if (!hasLocal()) {
      return LocalState.NONE;
    }
    try {
      return EndpointJournal.read(readBounded(endpoints(), MAX_STATE_BYTES));
    } catch (IOException e) {
      throw damaged(endpoints(), e);
    }
  }

  public void saveLocal(LocalState state) throws IOException {
    journal.save(state);
  }

  public boolean ranBefore() {
    return Files.exists(generation());
  }

  static byte[] readBounded(Path file, long maxBytes) throws IOException {
    if (Files.size(file) > maxBytes) {
      throw damaged(file, null);
    }
    return Files.readAllBytes(file);
  }

  static IOException damaged(Path file, @Nullable Exception cause) {
    return new IOException(
        file + " is damaged; move it aside and the agent will rebuild what it can", cause);
  }
}
