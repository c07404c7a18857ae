package io.weft.vxlan.desired;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.List;
import java.util.stream.IntStream;

class IndexedPoliciesTest {
  @PropertyTest
  void aLookupFindsWhatAScanFinds(Inputs inputs) {
    Gen<List<String>> groups = Gen.of("a", "b", "c", "d").lists(0, 12);
    List<String> selectors = inputs.get("selectors", groups);
    List<String> ofEndpoint = inputs.get("endpoint", groups);
    List<FilterPolicy> all =
        IntStream.range(0, selectors.size())
            .mapToObj(
                i -> new FilterPolicy("p" + i, selectors.get(i), PolicyDirection.EGRESS, List.of()))
            .toList();

    assertThat(IndexedPolicies.of(all).selecting(ofEndpoint))
        .containsExactlyElementsOf(
            all.stream().filter(policy -> ofEndpoint.contains(policy.group())).toList());
    assertThat(IndexedPolicies.of(all))
        .isEqualTo(all)
        .isEqualTo(IndexedPolicies.of(List.copyOf(all)))
        .hasSameHashCodeAs(all);
  }
}
