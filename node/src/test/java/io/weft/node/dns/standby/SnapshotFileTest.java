package io.weft.node.dns.standby;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weft.node.dns.state.DnsState;
import io.weft.overlay.dns.EngineSandbox;
import io.weft.overlay.dns.Preferences;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SnapshotFileTest {
  private static final Path RELEASED =
      Path.of("src/test/resources/io/weft/node/dns/standby/0.7.0.dns");

  private final SnapshotFile file;

  SnapshotFileTest(@TempDir Path directory) {
    file = new SnapshotFile(directory.resolve("weft.sock"));
  }

  private void assertHoldsTheSample() throws IOException {
    assertThat(file.token()).contains("token");
    assertThat(contents(file.read())).isEqualTo(contents(SampleSnapshot.create()));
  }

  /** The parts of a snapshot, in forms that compare by value. */
  private static List<?> contents(Snapshot snapshot) {
    DnsState state = snapshot.state();
    Preferences names = state.preferences();
    return Arrays.asList(
        state.clients(),
        state.networks(),
        state.endpoints().byHost(),
        names.services(),
        names.tasks(),
        names.region(),
        names.custom().get("blue").sets(),
        names.routes(),
        names.self(),
        snapshot.sandboxes());
  }

  @Test
  void everyFieldIsKept() throws IOException {
    file.write("token", SampleSnapshot.create());
    assertHoldsTheSample();
  }

  @Test
  void podmansResolversAreKept() throws IOException {
    List<InetAddress> resolvers = List.of(InetAddress.ofLiteral("10.89.0.1"));
    var sandboxes = Map.of("/ns/job", new EngineSandbox(List.of(), List.of(), false, resolvers));
    file.write("token", new Snapshot(SampleSnapshot.create().state(), sandboxes));
    assertThat(file.read().sandboxes()).isEqualTo(sandboxes);
  }

  @Test
  void theLastReleasesFileIsRead() throws IOException {
    Files.copy(RELEASED, file.path());
    assertHoldsTheSample();
  }

  @Test
  void theLastReleaseFindsTheTokenAndItsOwnFormat() throws IOException {
    file.write("token", SampleSnapshot.create());
    assertThat(Files.readString(file.path(), StandardCharsets.ISO_8859_1))
        .startsWith("\005token\012weft-dns-2");
  }

  @Test
  void aTruncatedOrUnknownFileIsIgnored() throws IOException {
    file.write("token", SampleSnapshot.create());
    for (byte[] whole : List.of(Files.readAllBytes(file.path()), Files.readAllBytes(RELEASED))) {
      for (int length = 0; length < whole.length; length++) {
        Files.write(file.path(), Arrays.copyOf(whole, length));
        assertThatIOException().as("%d bytes", length).isThrownBy(file::read);
      }
    }
    Files.writeString(file.path(), "\005token\012weft-dns-9");
    assertThat(StandbyKeeper.previous(file.socket())).isSameAs(DnsState.UNUSED);
  }
}
