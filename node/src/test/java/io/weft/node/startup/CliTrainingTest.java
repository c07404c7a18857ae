package io.weft.node.startup;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.node.cli.RemoteListing;
import io.weft.testing.Programs;
import java.util.List;
import org.junit.jupiter.api.Test;

class CliTrainingTest {
  /** Every command pays for each class that the training loads. */
  @Test
  void theCommandLineLoadsNoneOfTheAgentsLibraries() throws Exception {
    Process training =
        Programs.command(
                System.getProperty("java.home") + "/bin/java",
                "-XX:TieredStopAtLevel=1",
                "-Xlog:class+load::none",
                "-cp",
                System.getProperty("java.class.path"),
                CliTraining.class.getName())
            .redirectErrorStream(true)
            .start();
    List<String> loaded = training.inputReader().readAllLines();

    assertThat(training.waitFor()).isZero();
    assertThat(loaded).anyMatch(line -> line.startsWith(RemoteListing.class.getName()));
    assertThat(loaded)
        .filteredOn(line -> line.matches("(ch.qos|io.netty|io.atomix|org.bouncycastle)\\..*"))
        .isEmpty();
  }
}
