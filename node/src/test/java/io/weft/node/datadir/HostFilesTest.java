package io.weft.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.gossip.PeerAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.linux.ip.MacAddress;
import io.weft.node.api.ApiException;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.config.Seeds;
import io.weft.node.config.Settings;
import io.weft.overlay.agent.control.KnownPeer;
import io.weft.overlay.config.WeftConfig;
import io.weft.overlay.endpoint.LastGiven;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.records.EndpointRecord;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.leases.LeaseCommands;
import io.weft.security.files.SecretFiles;
import io.weft.security.identity.NodeId;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.util.List;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** What a host keeps, and what it does not leave behind. */
class HostFilesTest {
  @TempDir Path directory = Path.of("set by JUnit");

  private Path data() {
    return directory.resolve("data");
  }

  private HostFiles initialised() throws IOException {
    TreeMap<String, String> overrides = new TreeMap<>();
    overrides.put("dataDir", data().toString());
    overrides.put("name", "one");
    new HostBootstrap().init(null, overrides);
    return new HostFiles(data());
  }

  private static List<String> names(Path folder) throws IOException {
    try (Stream<Path> files = Files.list(folder)) {
      return files.map(file -> file.getFileName().toString()).sorted().toList();
    }
  }

  private static LocalEndpoint endpoint(String id, boolean wired) {
    EndpointRecord record =
        new EndpointRecord(
            id,
            "web",
            "n1",
            77,
            List.of(InetAddress.ofLiteral("10.42.0.1")),
            MacAddress.parse("02:00:00:00:00:01"),
            new TreeMap<>(),
            3);
    return new LocalEndpoint(record, "blue", "/run/netns/a", "eth0", wired);
  }

  @Test
  void erasingTheKeysKeepsOnlyLogsAndBackupsAndAllowsANewHost() throws Exception {
    initialised();
    HostFiles files = new HostFiles(data());
    DiscardedState.discard(files);
    initialised();
    Files.createDirectories(files.backups());
    Files.createDirectories(data().resolve("raft-2"));
    for (String name : List.of("audit.log", "svids", "registry-2027-01-05T101500Z.backup")) {
      Files.writeString(data().resolve(name), "");
    }
    files.eraseKeys();
    assertThat(data().toFile().list()).containsExactlyInAnyOrder("audit.log", "backups");
    initialised();
  }

  @Test
  void initLeavesAWholeDataDirectoryOfTheOwnersAndNothingBesideIt() throws IOException {
    HostFiles files = initialised();
    assertThat(files.initialised()).isTrue();
    assertThat(names(data()))
        .containsExactly(
            "ca-key.wrapped",
            "gossip-keys",
            "identity",
            "instance",
            "lock",
            HostFiles.SAVED_SETTINGS);
    assertThat(names(directory)).containsExactly("data");
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data())))
        .isEqualTo("rwx------");
    assertThatThrownBy(this::initialised)
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("already belongs to a cluster member")
        .hasMessageContaining("weft leave");
  }

  @Test
  void stateOfAFormerHostIsNeitherTakenUpNorTouched() throws IOException { // INV-RAFT-1
    Files.createDirectories(data().resolve("raft"));
    Files.writeString(data().resolve("registry"), "of somebody else");
    assertThatThrownBy(this::initialised)
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("no host key, but contains raft, registry from a previous host");
    assertThat(names(data())).containsExactly("raft", "registry");
    assertThat(Files.readString(data().resolve("registry"))).isEqualTo("of somebody else");
  }

  @Test
  void anEmptyDirectoryThatWasThereIsTakenFromOthersEyes() throws IOException {
    Files.createDirectory(
        data(), PosixFilePermissions.asFileAttribute(PosixFilePermissions.fromString("rwxr-xr-x")));
    initialised();
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(data())))
        .isEqualTo("rwx------");
  }

  @Test
  void oneProcessAtATimeFillsADirectoryAndOneThatGivesUpLeavesNothing() throws IOException {
    TreeMap<String, String> overrides = new TreeMap<>();
    overrides.put("dataDir", data().toString());
    WeftConfig settings = Settings.load(null, overrides);
    try (Staging staging = Staging.begin(settings)) {
      SecretFiles.write(staging.staged().gossipKeys(), new byte[] {1});
      assertThatThrownBy(this::initialised)
          .isInstanceOf(ApiException.class)
          .hasMessageContaining("init or join is using");
      assertThat(staging.staged().gossipKeys()).exists();
    }
    assertThat(names(directory)).isEmpty();
    initialised();
  }

  @Test
  void aPathThatCanBeNoDirectoryIsRefusedWithTheWayOut() throws IOException {
    Files.writeString(data(), "a file");
    assertThatThrownBy(this::initialised)
        .isInstanceOf(ApiException.class)
        .hasMessageContaining(data().toString())
        .hasMessageContaining("use a different dataDir");
  }

  @Test
  void unfinishedFilesAreRemovedAtStartupAndByPurge() throws IOException {
    HostFiles files = initialised();
    Path key = data().resolve(".gossip-keys123.weft-tmp");
    Path inside = files.identity().resolve(".key.pem9.weft-tmp");
    Path staged = data().resolve(HostFiles.STAGING).resolve("identity");
    for (int round = 0; round < 2; round++) {
      Files.writeString(key, "secret");
      if (round == 0) {
        Files.writeString(inside, "secret");
      }
      Files.createDirectories(staged);
      if (round == 0) {
        files.removeLeftovers();
        assertThat(inside).doesNotExist();
      } else {
        files.purge();
      }
      assertThat(key).doesNotExist();
      assertThat(staged).doesNotExist();
    }
  }

  @Test
  void discardingKeepsTheLastThreeHostsUntilAPurge() throws IOException {
    HostFiles files = initialised();
    String backup = "000001-2026-01-01T000000Z.backup";
    Files.writeString(Files.createDirectories(files.backups()).resolve(backup), "saved");
    Files.createDirectories(data().resolve("raft-7"));
    Files.delete(files.identity().resolve("cert.pem"));
    Path root = data().resolve("discarded");

    DiscardedState.discard(files);

    assertThat(names(data())).containsExactly("discarded");
    assertThat(List.of("identity/key.pem", "raft-7", "backups/" + backup))
        .allMatch(name -> Files.exists(root.resolve("1/" + name)));
    assertThat(PosixFilePermissions.toString(Files.getPosixFilePermissions(root)))
        .isEqualTo("rwx------");
    for (int i = 0; i < 3; i++) {
      files.replica().save(3, new byte[] {1});
      DiscardedState.discard(files);
      DiscardedState.discard(files); // finds nothing to keep
    }
    assertThat(names(root)).containsExactlyInAnyOrder("2", "3", "4");
    assertThat(root.resolve("4/registry")).exists();
    files.purge();
    assertThat(data()).doesNotExist();
  }

  @Test
  void purgeTakesWhatIsWeftsAndNothingElse() throws IOException {
    HostFiles files = initialised();
    files.saveLocal(LocalState.NONE.with(List.of(endpoint("ab", true))));
    files.replica().save(3, new byte[] {1});
    Files.createDirectories(files.raft().resolve("inside"));
    Files.createFile(Files.createDirectory(files.svids()).resolve("web"));
    Files.writeString(data().resolve("notes.txt"), "mine");
    files.purge();
    assertThat(names(data())).containsExactly("notes.txt");
    Files.delete(data().resolve("notes.txt"));
    files.purge();
    assertThat(data()).doesNotExist();
  }

  @Test
  void aGenerationRisesAlsoWhenTheClockGoesBackOrTheFileIsLost() throws IOException {
    HostFiles files = initialised();
    assertThat(files.nextGeneration(5_000)).isEqualTo(5_000);
    assertThat(files.nextGeneration(1_000)).isBetween(15_000L, 21_000L);
    Files.delete(data().resolve("generation"));
    assertThat(files.nextGeneration(6_000)).isEqualTo(6_000);
    Files.writeString(data().resolve("generation"), "what?");
    assertThatThrownBy(() -> files.nextGeneration(7_000))
        .isInstanceOf(IOException.class)
        .hasMessageContaining("does not contain a number");
  }

  @Test
  void endpointsComeBackAsTheyWereAlsoThoseThatWereNotWiredYet() throws IOException {
    HostFiles files = initialised();
    List<LocalEndpoint> all = List.of(endpoint("ab", true), endpoint("cd", false));
    List<LastGiven> given = List.of(new LastGiven("n1", InetAddress.ofLiteral("10.42.0.7")));
    for (boolean asked : new boolean[] {false, true}) {
      LocalState state =
          new LocalState(all, given, asked)
              .returning(
                  List.of(
                      new LeaseCommands.ReturnRange(
                          NodeId.ofBytes(new byte[32]), "n1", IpPrefix.parse("10.32.1.0/25"), 7)));
      files.saveLocal(state);
      assertThat(files.loadLocal()).isEqualTo(state);
    }
  }

  @Test
  void anEndpointThatChangedOnTheDiskIsNoticedAlsoWhereItIsWellFormed() throws IOException {
    HostFiles files = initialised();
    files.saveLocal(LocalState.NONE.with(List.of(endpoint("ab", true))));
    Path file = data().resolve("endpoints.json");
    String text = Files.readString(file);
    String ip = endpoint("ab", true).record().ips().getFirst().getHostAddress();
    assertThat(text).contains(ip);
    Files.writeString(file, text.replace(ip, "10.42.9.9"));
    assertThatThrownBy(files::loadLocal)
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file + " is damaged");
    Files.writeString(file, text);
    assertThat(files.loadLocal().endpoints()).hasSize(1);
  }

  @Test
  void aliasedPeersAreRestoredUnlessDamagedAndArePurged() throws IOException {
    HostFiles files = initialised();
    PeerIdFile file = PeerIdFile.aliased(data());
    assertThat(file.load()).isEmpty();
    List<NodeId> peers = List.of(NodeId.ofBytes(new byte[32]), files.loadIdentity().id());
    file.save(peers);
    PeerIdFile.detoured(data()).save(peers.subList(0, 1));
    assertThat(PeerIdFile.detoured(data()).load()).containsExactly(peers.getFirst());
    assertThat(file.load()).isEqualTo(peers);
    Files.writeString(data().resolve(PeerIdFile.ALIASED), "not an ID");
    assertThat(file.load()).isEmpty();
    files.purge();
    assertThat(data()).doesNotExist();
  }

  @Test
  void aDamagedFileIsNamed() throws IOException {
    HostFiles files = initialised();
    files.replica().save(3, new byte[] {1, 2, 3});
    Path file = data().resolve("registry");
    byte[] bytes = Files.readAllBytes(file);
    bytes[bytes.length - 1] ^= 1;
    Files.write(file, bytes);
    assertThatThrownBy(files.replica()::load)
        .isInstanceOf(IOException.class)
        .hasMessageContaining(file + " is damaged");
  }

  @Test
  void theSealedCaKeyIsForgottenOnceItIsInTheRegistry() throws IOException {
    HostFiles files = initialised();
    Blob sealed = files.loadWrappedCaKey();
    assertThat(sealed).isNotNull();
    files.forgetWrappedCaKey();
    assertThat(files.loadWrappedCaKey()).isNull();
    files.forgetWrappedCaKey();
  }

  private static final NodeId ID = new NodeId("5a".repeat(NodeId.BYTES));

  private HostFiles withPeers() throws IOException {
    HostFiles files = new HostFiles(data());
    files.savePeers(
        List.of(
            new KnownPeer(PeerAddress.parse("10.0.0.1:7940"), ID),
            new KnownPeer(PeerAddress.parse("[fd00::2]:7941"), null)));
    return files;
  }

  @Test
  void whereTheOthersWereIsKeptAndReadAsFormerVersionsWroteIt() throws IOException {
    HostFiles files = new HostFiles(data());
    assertThat(files.metOthers()).isFalse();
    assertThat(files.loadPeers()).isEmpty();
    withPeers();
    assertThat(files.metOthers()).isTrue();
    assertThat(files.loadPeers())
        .containsExactly(
            new KnownPeer(PeerAddress.parse("10.0.0.1:7940"), ID),
            new KnownPeer(PeerAddress.parse("[fd00::2]:7941"), null));
    Files.writeString(data().resolve("peers.json"), "{\"peers\": [\"10.0.0.3:7940\"]}");
    assertThat(files.loadPeers())
        .containsExactly(new KnownPeer(PeerAddress.parse("10.0.0.3:7940"), null));
  }

  @Test
  void aDamagedListOfPeersIsToldOfAndTheConfiguredSeedsCount() throws IOException {
    Path file = data().resolve("peers.json");
    TreeMap<String, String> overrides = new TreeMap<>();
    overrides.put("seeds", "10.0.0.9");
    WeftConfig settings = Settings.load(null, overrides);
    PeerAddress seed = PeerAddress.parse("10.0.0.9:7940");
    withPeers();
    String whole = Files.readString(file);
    assertThat(Seeds.of(settings, new HostFiles(data())).addresses())
        .startsWith(seed)
        .hasSize(3); // the configured one first: no more than 64 are tried
    for (String damaged :
        List.of(
            whole.replace("10.0.0.1", "10.0.0.2"),
            whole.replace("5a5a", "5b5a"),
            whole.substring(9),
            "",
            "[]",
            "{}")) {
      Files.writeString(file, damaged);
      HostFiles files = new HostFiles(data());
      assertThatThrownBy(files::loadPeers).hasMessage(file + " is damaged");
      assertThat(Seeds.of(settings, files).addresses()).containsExactly(seed);
      assertThat(files.metOthers()).isTrue();
    }
    Files.write(file, new byte[2 << 20]);
    assertThat(Seeds.of(settings, new HostFiles(data())).addresses()).containsExactly(seed);
  }

  @Test
  void aSeedWithoutAnAddressStopsOnlyAHostThatKnowsNobody() throws IOException {
    TreeMap<String, String> overrides = new TreeMap<>();
    overrides.put("seeds", "nowhere.invalid");
    WeftConfig settings = Settings.load(null, overrides);
    HostFiles files = new HostFiles(data());
    assertThatThrownBy(() -> Seeds.of(settings, files))
        .isInstanceOf(ApiException.class)
        .hasMessageContaining("cannot resolve 'nowhere.invalid'");
    withPeers();
    assertThat(Seeds.of(settings, files).addresses()).hasSize(2);
  }

  @Test
  void purgeDeletesOnlyAutomaticBackups(@TempDir Path data) throws IOException {
    HostFiles host = new HostFiles(data);
    Path backups = Files.createDirectory(host.backups());
    Path automatic = Files.createFile(backups.resolve("000001-2026-01-31T120000Z.backup"));
    Path manual = Files.createFile(backups.resolve("before-upgrade.backup"));

    host.purge();
    assertThat(automatic).doesNotExist();
    assertThat(manual).exists();

    Files.delete(manual);
    host.purge();
    assertThat(data).doesNotExist();
  }
}
