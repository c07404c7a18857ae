package io.weft.node.datadir;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.MacAddress;
import io.weft.overlay.endpoint.AddressClaim;
import io.weft.overlay.endpoint.AddressRelease;
import io.weft.overlay.endpoint.Claimant;
import io.weft.overlay.endpoint.EndpointOptions;
import io.weft.overlay.endpoint.LocalEndpoint;
import io.weft.overlay.endpoint.LocalState;
import io.weft.overlay.endpoint.Owner;
import io.weft.overlay.records.EndpointRecord;
import io.weft.vxlan.desired.HostPort;
import io.weft.vxlan.desired.NatFamilies;
import io.weft.vxlan.desired.PortMapping;
import io.weft.vxlan.desired.PortRange;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import java.util.stream.IntStream;
import java.util.zip.CRC32C;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class EndpointJournalTest {
  @TempDir Path directory;

  private Path file() {
    return directory.resolve("data/endpoints.json");
  }

  private static LocalState state(IntStream numbers) {
    return LocalState.NONE.with(
        numbers
            .mapToObj(n ->
                new LocalEndpoint(
                    new EndpointRecord(
                        "%012x".formatted(n),
                        "e" + n,
                        "net",
                        1,
                        List.of(InetAddress.ofLiteral("10.0.0." + n)),
                        new MacAddress(n),
                        new TreeMap<>(Map.of("app", "w\u00e9b\n" + n % 3)),
                        1),
                    "net",
                    "/run/netns/e" + n,
                    "eth0",
                    true))
            .toList());
  }

  private static AddressClaim claim(int n) {
    return new AddressClaim(
        "net",
        IpAddress.parse("10.0.0." + n % 5),
        new Claimant(Owner.Kind.DOCKER, "id" + n, "name", n % 2 == 0, "mount", "/hosts"),
        n);
  }

  @Test
  void everySaveIsReadBackAcrossCompactions() throws IOException {
    EndpointJournal journal = new EndpointJournal(file());
    Random random = new Random(1);
    for (int step = 0; step < 80; step++) {
      LocalState state =
          state(random.ints(random.nextInt(6), 1, 9))
              .claiming(
                  PersistentMap.index(
                      random.ints(3, 1, 9).mapToObj(EndpointJournalTest::claim).toList(),
                      AddressClaim::key))
              .releasing(
                  PersistentMap.index(
                      random
                          .ints(2, 1, 9)
                          .mapToObj(
                              n -> new AddressRelease("net", claim(n).address(), n, n % 2 == 0))
                          .toList(),
                      AddressRelease::key));

      journal.save(state);
      byte[] bytes = Files.readAllBytes(file());
      assertThat(EndpointJournal.read(bytes)).isEqualTo(state);
    }
  }

  @Test
  void theChecksumCoversAnEmojiAsEscapes() {
    String escaped = "[\"\\uD83D\\uDE00\"]";
    CRC32C stored = new CRC32C();
    stored.update(escaped.getBytes(StandardCharsets.US_ASCII));
    assertThat(LocalStateFile.checksum(LocalStateFile.JSON.readTree(escaped)))
        .isEqualTo(stored.getValue());
  }

  @Test
  void aSaveAppendsOnlyItsChangeAndMayBeTornAnywhere() throws IOException {
    EndpointJournal journal = new EndpointJournal(file());
    LocalState before = state(IntStream.range(1, 5));
    journal.save(before);
    byte[] first = Files.readAllBytes(file());
    journal.save(state(IntStream.range(1, 6)));
    assertThat(Files.readAllLines(file()).getLast()).contains("e5").doesNotContain("e4", "app");

    byte[] bytes = Files.readAllBytes(file());
    for (int length = first.length; length < bytes.length; length += 41) {
      byte[] cut = Arrays.copyOf(bytes, length);
      for (byte[] partial : List.of(cut, Arrays.copyOf(cut, bytes.length))) {
        assertThatThrownBy(() -> EndpointJournal.read(partial), "lost after the sync")
            .isInstanceOf(IOException.class);
        System.arraycopy(first, 0, partial, 0, first.length); // a crash leaves the old header
        assertThat(EndpointJournal.read(partial)).isEqualTo(before);
      }
    }
    for (int at = Files.readAllLines(file()).getFirst().length(); at < bytes.length - 1; at += 7) {
      byte[] damaged = bytes.clone();
      damaged[at] ^= 1;
      assertThatThrownBy(() -> EndpointJournal.read(damaged)).isInstanceOf(IOException.class);
    }
  }

  @Test
  void aDeletedFileIsRewrittenWhole() throws IOException {
    EndpointJournal journal = new EndpointJournal(file());
    journal.save(state(IntStream.of(1)));
    Files.delete(file());
    journal.save(state(IntStream.of(1, 2)));
    assertThat(EndpointJournal.read(Files.readAllBytes(file())).endpoints()).hasSize(2);
  }

  @Test
  void portMappingsAreStored() throws IOException {
    LocalEndpoint e = state(IntStream.of(1)).endpoints().getFirst();
    var options =
        new EndpointOptions(
            false,
            true,
            List.of(),
            List.of(
                new PortMapping(PortRange.Protocol.TCP, new HostPort(null, 8080), 80),
                new PortMapping(
                    PortRange.Protocol.UDP, new HostPort(IpAddress.parse("::"), 5353), 53)),
            true,
            new NatFamilies(true, false),
            List.of(7),
            true);
    LocalState state =
        LocalState.NONE.with(
            List.of(
                new LocalEndpoint(
                    e.record(), "net", e.netns(), "eth0", e.stage(), e.owner(), options)));
    new EndpointJournal(file()).save(state);
    assertThat(EndpointJournal.read(Files.readAllBytes(file()))).isEqualTo(state);
  }
}
