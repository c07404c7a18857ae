package io.weft.kubernetes;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.fabric8.kubernetes.api.model.Secret;
import io.fabric8.kubernetes.client.utils.Serialization;
import io.weft.overlay.arbiter.Roster;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import org.junit.jupiter.api.Test;

class JoinSecretTest {

  @Test
  void aMissingSecretNamesTheRemedy() {
    assertThatThrownBy(() -> JoinSecret.of(JoinSecret.NAME, null))
        .hasMessageContaining("apply the chart");
  }

  @Test
  void aNewSecretIsUnclaimed() {
    JoinSecret secret = secret("metadata: {uid: a}");
    assertThat(secret.cluster()).isEmpty();
    assertThat(secret.seeds()).isEmpty();
  }

  @Test
  void valuesMayHaveWhitespaceAndAreNeverPrinted() {
    JoinSecret secret =
        secret("data: {token: %s, seeds: %s}".formatted(base64("word\n"), base64(",a:1, b\nc,")));
    assertThat(secret.token()).isEqualTo("word");
    assertThat(secret.seeds()).containsExactly("a:1", "b", "c");
    assertThat(secret).hasToString("weft-join");
  }

  @Test
  void aClaimBelongsToOneNodeAndOneInstallation() {
    assertThat(secret("metadata: {uid: a}").clusterFoundedBy("one", Roster.EMPTY))
        .isEqualTo(
            secret("metadata: {uid: a, resourceVersion: '2'}")
                .clusterFoundedBy("one", Roster.EMPTY))
        .isNotEqualTo(secret("metadata: {uid: a}").clusterFoundedBy("two", Roster.EMPTY))
        .isNotEqualTo(secret("metadata: {uid: b}").clusterFoundedBy("one", Roster.EMPTY));
  }

  private static JoinSecret secret(String yaml) {
    return JoinSecret.of(JoinSecret.NAME, Serialization.unmarshal(yaml, Secret.class));
  }

  private static String base64(String text) {
    return Base64.getEncoder().encodeToString(text.getBytes(StandardCharsets.UTF_8));
  }
}
