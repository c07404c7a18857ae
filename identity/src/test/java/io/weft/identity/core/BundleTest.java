package io.weft.identity.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.WorkloadRoot;
import java.util.List;
import org.junit.jupiter.api.Test;

class BundleTest {
  private static final long MINUTE = 60_000;

  private static WorkloadRoot root(int minute) {
    Blob bytes = Blob.of(new byte[] {(byte) minute});
    return new WorkloadRoot(bytes, bytes, minute * MINUTE);
  }

  @Test
  void eachRootIsTrustedForAnHourAfterItsSuccessorAppears() {
    Bundle bundle = Bundle.of(List.of(root(105), root(100), root(0)));

    assertThat(bundle.certificates(159 * MINUTE)).hasSize(3);
    assertThat(bundle.nextChangeMillis(159 * MINUTE)).isEqualTo(160 * MINUTE);
    assertThat(bundle.certificates(160 * MINUTE))
        .containsExactly(root(105).certificate(), root(100).certificate());
    assertThat(bundle.certificates(165 * MINUTE)).containsExactly(root(105).certificate());
    assertThat(bundle.nextChangeMillis(165 * MINUTE)).isEqualTo(Long.MAX_VALUE);
  }
}
