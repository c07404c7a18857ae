package io.weft.identity.serve;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.identity.core.Grants;
import io.weft.linux.ffi.LibcException;
import io.weft.linux.ffi.SecurityLabels;
import io.weft.overlay.agent.control.Problem;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.testing.ChownOnly;
import io.weft.testing.Prerequisite;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.security.cert.CertificateFactory;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.assertj.core.api.Assertions;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The PEM files and the saved credentials. */
class FilesTest {
  @TempDir Path root;
  private Path parent;
  private Path web;
  private Path savedDirectory;
  private FileOwner owner;
  private PemFiles files;

  @BeforeEach
  void locate() throws IOException {
    parent = root.resolve("identities");
    web = parent.resolve("web");
    savedDirectory = root.resolve("svids");
    files = new PemFiles(parent);
    FileOwner self = ownerOf(root);
    owner = self.uid() == 0 ? new FileOwner(999, 998) : self;
  }

  private static FileOwner ownerOf(Path path) throws IOException {
    return new FileOwner(
        (int) Files.getAttribute(path, "unix:uid"), (int) Files.getAttribute(path, "unix:gid"));
  }

  private static String mode(Path path) throws IOException {
    return PosixFilePermissions.toString(Files.getPosixFilePermissions(path));
  }

  private static Blob certificateIn(Path file) throws Exception {
    try (var in = Files.newInputStream(file)) {
      return Blob.of(CertificateFactory.getInstance("X.509").generateCertificate(in).getEncoded());
    }
  }

  private void apply(Grants.Svid... svids) throws IOException {
    Grants grants = Issued.grants(Map.of(), svids);
    files.apply(
        grants,
        new FileOwners(Optional::empty).resolve(grants, Assertions::fail),
        (path, e) -> {
          throw new AssertionError(path.toString(), e);
        });
  }

  @Test
  void filesHaveTheirContentsOwnerAndModes() throws Exception {
    Grants.Svid svid = Issued.svid("web", owner);
    apply(svid, Issued.svid("api"));

    assertThat(PemFiles.list(parent)).containsExactly(web);
    assertThat(List.of(mode(parent), mode(web), mode(web.resolve("..data"))))
        .containsExactly("rwx------", "rwxr-xr-x", "rwxr-xr-x");
    assertThat(certificateIn(web.resolve("svid.pem"))).isEqualTo(svid.credential().certificate());
    assertThat(certificateIn(web.resolve("svid_bundle.pem"))).isEqualTo(Issued.CA.certificate());
    String key = Files.readString(web.resolve("svid_key.pem"));
    assertThat(key).startsWith("-----BEGIN PRIVATE KEY-----\n");
    assertThat(Blob.of(Base64.getMimeDecoder().decode(key.replaceAll("-----.*", ""))))
        .isEqualTo(svid.credential().privateKey());
    assertThat(Files.readString(web.resolve("combined.pem")))
        .isEqualTo(Files.readString(web.resolve("svid.pem")) + key);
    for (String name : List.of("svid_key.pem", "combined.pem", "svid.pem", "svid_bundle.pem")) {
      assertThat(ownerOf(web.resolve(name))).isEqualTo(owner);
      assertThat(mode(web.resolve(name)))
          .isEqualTo(name.matches("svid_key.*|combined.*") ? "rw-------" : "rw-r--r--");
    }
  }

  @Test
  void theDirectoryKeepsItsInodeThroughRenewalRestartAndRemoval() throws Exception {
    Object inode = Files.getAttribute(Files.createDirectories(web), "unix:ino"); // as Docker does
    Path link = web.resolve("..data");
    Grants.Svid first = Issued.svid("web", owner);
    apply(first);
    Path version = Files.readSymbolicLink(link);
    apply(first);
    assertThat(Files.readSymbolicLink(link)).isEqualTo(version);

    Grants.Svid second = Issued.svid("web", owner);
    apply(second);
    assertThat(certificateIn(web.resolve("svid.pem"))).isEqualTo(second.credential().certificate());
    assertThat(web.resolve(version)).doesNotExist();
    assertThat(PemFiles.list(web)).hasSize(6);

    Files.delete(web.resolve("svid_key.pem"));
    apply(second);
    assertThat(web.resolve("svid_key.pem")).isRegularFile();

    files = new PemFiles(parent);
    apply();
    assertThat(web).isEmptyDirectory();
    assertThat(PemFiles.list(parent)).containsExactly(web);
    assertThat(Files.getAttribute(web, "unix:ino")).isEqualTo(inode);
    assertThat(mode(parent)).isEqualTo("rwx------");
  }

  @Test
  void linksInAWritableMountAreNotFollowed() throws Exception {
    Path outside = Files.createDirectory(root.resolve("outside"));
    Path victim = Files.writeString(outside.resolve("svid.pem"), "untouched");
    apply(Issued.svid("web", owner));
    Path version = web.resolve("..data").toRealPath();
    Files.createSymbolicLink(Files.createDirectory(version.resolve("deep")).resolve("x"), outside);
    Files.createSymbolicLink(version.resolve("link"), outside);
    Files.createSymbolicLink(web.resolve("..weft-planted"), outside);
    for (String name : List.of("..data", "svid.pem", "svid_key.pem", "combined.pem")) {
      Files.delete(web.resolve(name));
    }
    Files.createSymbolicLink(web.resolve("..data"), outside);
    Files.createSymbolicLink(web.resolve("svid_key.pem"), victim);
    Files.createSymbolicLink(web.resolve("combined.pem"), outside);
    Files.createDirectory(web.resolve("svid.pem"));

    Grants.Svid next = Issued.svid("web", owner);
    apply(next);
    assertThat(certificateIn(web.resolve("svid.pem"))).isEqualTo(next.credential().certificate());
    apply();

    assertThat(PemFiles.list(parent)).containsExactly(web);
    assertThat(web).isEmptyDirectory();
    assertThat(PemFiles.list(outside)).containsExactly(victim);
    assertThat(victim).hasContent("untouched");
    assertThat(ownerOf(victim)).isEqualTo(ownerOf(root));
  }

  /** The label is only an extended attribute here: no policy need be loaded. */
  @Test
  void everyEntryGetsTheSelinuxLabelOfItsDirectory() throws Exception {
    apply(Issued.svid("web", owner));
    Grants.Svid renewed = Issued.svid("web", owner);
    // A renewal, and then a mount with :Z that has missed the entries of one.
    for (String level : List.of("s0", "s0:c1,c2")) {
      String label = "system_u:object_r:container_file_t:" + level;
      try {
        SecurityLabels.set(web, label);
      } catch (LibcException e) {
        throw Prerequisite.NETNS.missing("cannot set SELinux labels: " + e.getMessage());
      }
      apply(renewed);
      try (var entries = Files.walk(web)) {
        assertThat(entries.map(SecurityLabels::get)).hasSize(11).containsOnly(label);
      }
    }
    assertThat(SecurityLabels.get(parent)).doesNotContain("container_file_t");
  }

  @Test
  void aRemappingEngineShiftsAContainersIdButNotTheHosts() throws IOException {
    Grants grants =
        Issued.grants(
            Map.of(),
            Issued.svid("db", new FileOwner(999, 998)),
            Issued.svid("web", new FileOwner(200_000, 300_000)));
    var owners = new FileOwners(() -> Optional.of(new FileOwner(200_000, 300_000)));
    assertThat(owners.resolve(grants, Assertions::fail))
        .isEqualTo(
            Map.of("db", new FileOwner(200_999, 300_998), "web", new FileOwner(200_000, 300_000)));
  }

  @Test
  @Tag("ci")
  void renewalNeedsNoCapabilityButChown() throws Exception {
    Prerequisite.NETNS.require(ownerOf(root).uid() == 0, "needs root");
    for (Path created : List.of(parent, web)) { // as Docker does under userns-remap
      Files.setAttribute(Files.createDirectory(created), "unix:uid", 200_000);
    }
    ChownOnly.run(Renewing.class, parent);
    assertThat(ownerOf(web.resolve("svid_key.pem"))).isEqualTo(owner);
    assertThat(PemFiles.list(parent)).containsExactly(web);
    assertThat(PemFiles.list(web)).hasSize(6);
  }

  static final class Renewing {
    private Renewing() {}

    public static void main(String[] args) throws IOException {
      for (int i = 0; i < 2; i++) {
        Grants grants = Issued.grants(Map.of(), Issued.svid("web", new FileOwner(999, 998)));
        var owners = Map.of("web", new FileOwner(999, 998));
        new PemFiles(Path.of(args[0])).apply(grants, owners, (_, e) -> Assertions.fail(e));
        for (String given : List.of("web/..data", "web")) { // as podman's :U does
          Files.setAttribute(Path.of(args[0], given), "unix:uid", 999);
        }
      }
      assertThat(Files.isReadable(Path.of(args[0], "web/svid_key.pem"))).isFalse();
    }
  }

  @Test
  void savedCredentialsSurviveARestartUnlessDamagedOrDropped() throws Exception {
    Grants.Svid kept = Issued.svid("web");
    new SavedCredentials(savedDirectory)
        .save(Issued.grants(Map.of(), kept, Issued.svid("api"), Issued.svid("db")).svids());
    assertThat(List.of(mode(savedDirectory), mode(savedDirectory.resolve("web"))))
        .containsExactly("rwx------", "rw-------");
    byte[] damaged = Files.readAllBytes(savedDirectory.resolve("api"));
    damaged[damaged.length - 1] ^= 1;
    Files.write(savedDirectory.resolve("api"), damaged);
    Files.write(savedDirectory.resolve("db"), new byte[0]);

    SavedCredentials restarted = new SavedCredentials(savedDirectory);
    assertThat(restarted.load()).isEqualTo(Map.of("web", kept.credential()));
    restarted.save(Map.of("web", kept));
    assertThat(PemFiles.list(savedDirectory)).containsExactly(savedDirectory.resolve("web"));
    restarted.save(Map.of());
    assertThat(savedDirectory).doesNotExist();
  }

  @Test
  void aRestartKeepsTheKeysAndAWithdrawalDeletesThem() {
    Grants grants = Issued.grants(Map.of(), Issued.svid("web", owner));
    try (var service = new IdentityService(savedDirectory, parent, Optional::empty)) {
      service.update(grants);
    }
    new IdentityService(savedDirectory, parent, Optional::empty).close();
    assertThat(web.resolve("svid_key.pem")).isRegularFile();
    assertThat(savedDirectory.resolve("web")).isRegularFile();

    try (var service = new IdentityService(savedDirectory, parent, Optional::empty)) {
      service.withdraw();
      service.update(grants);
    }
    assertThat(web).isEmptyDirectory();
    assertThat(savedDirectory).doesNotExist();
  }

  @Test
  void aFailureIsAProblemAndSparesTheOtherIdentities() throws IOException {
    Files.createFile(Files.createDirectory(parent).resolve("api"));
    IdentityService service = new IdentityService(savedDirectory, parent, Optional::empty);
    try (service) {
      service.update(Issued.grants(Map.of(), Issued.svid("api", owner), Issued.svid("web", owner)));
    }
    List<Problem> problems = new ArrayList<>();
    service.problems(problems::add);
    assertThat(problems).extracting(Problem::code).containsExactly("identity-unserved");
    assertThat(problems.getFirst().remedy()).startsWith("cannot update " + parent.resolve("api"));
    assertThat(web.resolve("svid.pem")).isRegularFile();
  }
}
