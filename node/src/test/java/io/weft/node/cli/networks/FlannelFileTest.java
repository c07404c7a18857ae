package io.weft.node.cli.networks;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.api.view.NetworkCreation;
import io.weft.testing.SavedAs;
import java.io.IOException;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.EnumSource;

class FlannelFileTest {
  @ParameterizedTest
  @EnumSource
  void aFileMeansTheSameHoweverItWasSaved(SavedAs style, @TempDir Path directory)
      throws IOException {
    String text = "{\n\"Network\": \"10.244.0.0/16\",\n\"Backend\": {\"VNI\": 77}\n}\n";
    Path file = style.write(directory.resolve("net-conf.json"), text);
    assertThat(FlannelFile.read(file, NetworkCreation.overlay("pods", null, null), _ -> {}))
        .extracting(NetworkCreation::subnet, NetworkCreation::vni)
        .containsExactly("10.244.0.0/16", 77);
  }
}
