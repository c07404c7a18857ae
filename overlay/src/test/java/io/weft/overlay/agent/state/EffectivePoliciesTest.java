package io.weft.overlay.agent.state;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.Policy;
import io.weft.overlay.registry.PolicyIndex;
import io.weft.overlay.registry.codec.EncodedPolicy;
import java.util.List;
import java.util.Map;
import java.util.SplittableRandom;
import java.util.TreeMap;
import java.util.function.Predicate;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

class EffectivePoliciesTest {
  @Test
  void localPoliciesAndTheRegistrysOriginalsCountButCopiesNever() {
    Predicate<Policy> isCopy = policy -> policy.network().equals("copy");
    EffectivePolicies effective = new EffectivePolicies(isCopy);
    SplittableRandom random = new SplittableRandom(1);
    PolicyIndex local = PolicyIndex.EMPTY;
    PolicyIndex registry = PolicyIndex.EMPTY;
    for (int step = 0; step < 500; step++) {
      if (random.nextBoolean()) {
        local = change(local, "local", random);
        effective.setLocal(local);
      }
      registry = change(registry, random.nextBoolean() ? "copy" : "original", random);
      Map<String, Policy> expected = new TreeMap<>();
      Stream.concat(registry.all().filter(isCopy.negate()), local.all())
          .forEach(p -> expected.put(p.id(), p));
      PolicyIndex merged = effective.with(registry);
      assertThat(merged.all()).containsExactlyElementsOf(expected.values());
      assertThat(effective.with(registry)).isSameAs(merged);
    }
  }

  private static PolicyIndex change(PolicyIndex index, String network, SplittableRandom random) {
    String name = "p" + random.nextInt(4);
    return random.nextBoolean()
        ? index.without(name)
        : index.with(EncodedPolicy.of(new Policy(name, network, LabelSelector.ALL, List.of())));
  }
}
