package io.weft.overlay.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import com.google.protobuf.UnknownFieldSet;
import io.weft.overlay.registry.machine.RegistryState;
import io.weft.overlay.registry.proto.Snapshot;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.Objects;
import org.junit.jupiter.api.Test;

/**
 * What was written before there was a policy for voters: a log (a command a line) and the snapshot
 * that it led to.
 */
class FormerFormatTest {
  private static String resource(String name) throws IOException {
    try (InputStream in = FormerFormatTest.class.getResourceAsStream(name)) {
      return new String(Objects.requireNonNull(in).readAllBytes(), StandardCharsets.US_ASCII);
    }
  }

  private static byte[] formerSnapshot() throws IOException {
    return Base64.getMimeDecoder().decode(resource("snapshot-1.base64"));
  }

  private static byte[] formerStateInTodaysFormat() throws IOException {
    return Snapshot.parseFrom(formerSnapshot()).toBuilder()
        .setFormatVersion(6)
        .setFeatureLevel(1)
        .build()
        .toByteArray();
  }

  private static Commands replayed() throws IOException {
    Commands commands = new Commands();
    for (String line : resource("log-1.base64").lines().toList()) {
      commands.index++;
      commands.timeMillis += 10;
      assertThat(commands.apply(Base64.getDecoder().decode(line)))
          .isInstanceOf(CommandResult.Done.class);
    }
    return commands;
  }

  @Test
  void aFormerLogLeadsToTheSameStateToTheByte() throws Exception {
    assertThat(replayed().state.snapshot()).isEqualTo(formerStateInTodaysFormat());
  }

  @Test
  void aFormerSnapshotIsReadAndLeavesTheVotersToTheCluster() throws Exception {
    RegistryState state = RegistryState.restore(formerSnapshot());

    assertThat(state.voterPolicy()).isEqualTo(VoterPolicy.AUTOMATIC);
    assertThat(state.wantedVoters())
        .containsExactly(Commands.host(1), Commands.host(2), Commands.host(3));
    assertThat(state.snapshot()).isEqualTo(formerStateInTodaysFormat());
  }

  @Test
  void aLaterFormatIsRefusedAndSaysWhichAreRead() throws Exception {
    byte[] later =
        Snapshot.parseFrom(formerSnapshot()).toBuilder().setFormatVersion(7).build().toByteArray();
    assertThatThrownBy(() -> RegistryState.restore(later))
        .isInstanceOf(MalformedRegistryException.class)
        .hasMessageContaining("format 7")
        .hasMessageContaining("1 to 6");
  }

  @Test
  void aSignatureThatFormerStatesCarriedIsPassedOver() throws Exception {
    UnknownFieldSet signature =
        UnknownFieldSet.newBuilder()
            .addField(
                17,
                UnknownFieldSet.Field.newBuilder()
                    .addLengthDelimited(ByteString.copyFromUtf8("signature"))
                    .build())
            .build();
    byte[] former =
        Snapshot.parseFrom(formerSnapshot()).toBuilder()
            .setUnknownFields(signature)
            .build()
            .toByteArray();
    assertThat(RegistryState.restore(former).snapshot()).isEqualTo(formerStateInTodaysFormat());
  }
}
