package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.policies.PolicyCommands.ApplyPolicy;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PolicyBurstTest {
  private static Policy policy(int number, String app) {
    return new Policy(
        "p" + number, "blue", new LabelSelector(new TreeMap<>(Map.of("app", app))), List.of());
  }

  @Test
  void theSavedReplicaHasEveryChangeOfABurst(@TempDir Path directory) {
    HostWorld world = new HostWorld(7, directory).grown(1);
    try {
      world.submit(1, CreateNetwork.named("blue"));
      world.run(5_000);
      for (int i = 0; i < 200; i++) {
        world.submit(1, new ApplyPolicy(policy(i, "a".repeat(60) + i)));
        assertThat(world.get(1).savedRegistry).isEqualTo(world.get(1).core().registryCopy());
      }
      assertThat(world.get(1).savedRegistry.state().size()).isGreaterThan(20 << 10);
    } finally {
      world.close();
    }
  }

  @Test
  void aJoinIsAppendedToALargeReplicaWithoutPolicies(@TempDir Path directory) {
    HostWorld world = new HostWorld(7, directory).grown(1);
    try {
      SimHost host = world.get(1);
      for (int i = 0; i < 90; i++) {
        world.submit(1, CreateNetwork.named("n".repeat(28) + i));
        world.token(1, 1);
      }
      world.run(5_000);
      assertThat(host.savedRegistry.state().size()).isGreaterThan(16 << 10);
      host.trail.clear();

      world.joined(2, 1);
      world.run(5_000);

      assertThat(host.trail).contains("append to registry");
      assertThat(host.savedRegistry).isEqualTo(host.core().registryCopy());
    } finally {
      world.close();
    }
  }

  @Test
  void everyVersionSelectsItsOwnPoliciesWheneverItIsFirstUsed() {
    Random random = new Random(1);
    List<PolicyIndex> versions = new ArrayList<>(List.of(PolicyIndex.EMPTY));
    for (int i = 0; i < 300; i++) {
      Policy policy = policy(random.nextInt(8), "app" + random.nextInt(3));
      PolicyIndex last = versions.getLast();
      versions.add(i % 4 == 0 ? last.without(policy.id()) : last.with(EncodedPolicy.of(policy)));
      if (i % 7 == 0) {
        assertSelects(versions.getLast());
      }
    }
    Collections.shuffle(versions, random);
    versions.forEach(PolicyBurstTest::assertSelects);
  }

  private static void assertSelects(PolicyIndex index) {
    Map<String, String> labels = Map.of("app", "app0");
    assertThat(index.in("blue").selecting(labels))
        .isEqualTo(index.all().filter(p -> p.select().matches(labels)).toList());
  }
}
