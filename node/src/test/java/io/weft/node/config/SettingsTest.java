package io.weft.node.config;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.bootstrap.HostBootstrap;
import io.weft.node.datadir.HostFiles;
import io.weft.security.identity.NodeIdentity;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

/** What the configuration comes to on this host. */
final class SettingsTest {
  @Test
  void aHostWithoutAConfiguredNameIsCalledAsTheKernelCallsIt() throws Exception {
    String own = Files.readString(Path.of("/proc/sys/kernel/hostname")).strip();
    assertThat(Settings.nodeName(Settings.load(null, new TreeMap<>())))
        .isEqualTo(List.of(own.split("[.]", -1)).getFirst());
  }

  @Test
  void aConfiguredNameCounts() throws Exception {
    TreeMap<String, String> flags = new TreeMap<>();
    flags.put("name", "host1.site");
    assertThat(Settings.nodeName(Settings.load(null, flags))).isEqualTo("host1.site");
  }

  @Test
  void aFileThatIsNotUtf8IsNamed(@TempDir Path directory) throws Exception {
    Path file = Files.write(directory.resolve("bin.yaml"), new byte[] {(byte) 0xff, 0, 1});
    assertThatThrownBy(() -> Settings.effective(file, new TreeMap<>()))
        .isInstanceOfSatisfying(
            ApiException.class, e -> assertThat(e.kind()).isEqualTo(ErrorKind.USAGE))
        .hasMessageContaining(file + " is not UTF-8 text");
  }

  @Test
  void initSavesItsFlagsBelowTheConfigurationFile(@TempDir Path directory) throws Exception {
    Path data = directory.resolve("data");
    TreeMap<String, String> flags =
        new TreeMap<>(
            Map.of(
                "dataDir",
                data.toString(),
                "advertise",
                "fd00::7",
                "labels",
                "a=\"\\ #ü,b=1.10",
                "gossip.probeInterval",
                "5s"));
    new HostBootstrap().init(null, flags);
    Path file = Files.writeString(directory.resolve("weft.yaml"), "dataDir: " + data);
    assertThat(Settings.load(file, new TreeMap<>())).isEqualTo(Settings.load(null, flags));
    // This timeout is valid only with the saved interval.
    Files.writeString(file, "advertise: ''\ngossip.probeTimeout: 2s\ndataDir: " + data);
    assertThat(Settings.load(file, new TreeMap<>()).advertise()).isEmpty();
    new HostFiles(data).purge();
    assertThat(data).doesNotExist();
  }

  @ParameterizedTest
  @CsvSource({"1, 7", "6, 7", "7, 7"})
  void aSavedHoldBelowTheOldestLevelBecomesAHoldAtIt(String saved, int held, @TempDir Path data)
      throws IOException {
    HostFiles files = new HostFiles(data);
    Files.createFile(
        Files.createDirectories(files.identity()).resolve(NodeIdentity.CERTIFICATE_FILE));
    SavedSettings.write(files, new TreeMap<>(Map.of("maxFeatureLevel", saved)));

    var flags = new TreeMap<>(Map.of("dataDir", data.toString()));
    assertThat(Settings.load(null, flags).registry().maxFeatureLevel()).isEqualTo(held);
    flags.put("maxFeatureLevel", "6");
    assertThatThrownBy(() -> Settings.load(null, flags)).hasMessageContaining("from 7 to 8");
  }
}
