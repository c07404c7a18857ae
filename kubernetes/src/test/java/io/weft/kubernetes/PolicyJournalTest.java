package io.weft.kubernetes;

import static io.weft.kubernetes.TestPolicies.ALLOW;
import static io.weft.kubernetes.TestPolicies.DENY;
import static io.weft.kubernetes.TestPolicies.index;
import static io.weft.kubernetes.TestPolicies.policy;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIOException;

import io.weft.overlay.registry.PolicyIndex;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PolicyJournalTest {
  private final PolicyIndex first = index(policy("a", "p", ALLOW), policy("b", "p", ALLOW));
  private final PolicyIndex second = index(policy("a", "p", DENY), policy("c", "p", DENY));
  private final Path file;
  private final PolicyJournal journal;

  PolicyJournalTest(@TempDir Path directory) {
    file = directory.resolve("policies");
    journal = new PolicyJournal(file, 7);
  }

  @Test
  void onlyTheNextAgentGetsTheLastState() throws IOException {
    assertThat(journal.load()).isEmpty();
    for (PolicyIndex state : List.of(PolicyIndex.EMPTY, first, second)) {
      journal.save(state);
      assertThat(journal.load().map(PolicyIndex::byId)).contains(state.byId());
    }
    assertThat(new PolicyJournal(file, 8).load()).isEmpty();
  }

  @Test
  void aDamagedFileNeverYieldsAnOlderState() throws IOException {
    journal.save(first);
    journal.save(second);
    byte[] bytes = Files.readAllBytes(file);
    for (int i = 0; i < bytes.length; i++) {
      byte[] damaged = bytes.clone();
      damaged[i] ^= Byte.MIN_VALUE;
      Files.write(file, damaged);
      assertThat(journal.load()).isEmpty();
    }
    Files.write(file, Arrays.copyOf(bytes, bytes.length - 1));
    assertThat(journal.load()).isEmpty();
  }

  @Test
  void aFailedWriteDiscardsTheOlderState() throws IOException {
    new PolicyJournal(file, 7).save(first);
    Path obstacle = Files.createDirectory(file.resolveSibling("policies.new"));
    assertThatIOException().isThrownBy(() -> journal.save(second));
    assertThat(journal.load()).isEmpty();
    Files.delete(obstacle);
    journal.save(second);
    assertThat(journal.load().map(PolicyIndex::byId)).contains(second.byId());
  }

  @Test
  void theFileIsCompacted() throws IOException {
    PolicyIndex large =
        index(policy("a", "p", "{podSelector: {matchLabels: {k: " + "v".repeat(50_000) + "}}}"));
    for (int i = 0; i < 50; i++) {
      journal.save(large);
      journal.save(second);
    }
    assertThat(Files.size(file)).isLessThan(1_200_000);
    assertThat(journal.load().map(PolicyIndex::byId)).contains(second.byId());
  }
}
