package io.weft.vxlan.desired;

import java.util.AbstractList;
import java.util.List;
import java.util.Map;
import java.util.RandomAccess;
import java.util.stream.Collectors;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;

/** A list of policies that finds an endpoint's without a scan. Immutable. */
final class IndexedPolicies extends AbstractList<FilterPolicy> implements RandomAccess {
  private final List<FilterPolicy> all;

  /** Built on the first lookup, because the kernel worker skips most plans of a burst. */
  private volatile @Nullable Map<String, List<Integer>> positionsByGroup;

  private IndexedPolicies(List<FilterPolicy> all) {
    this.all = all;
  }

  static IndexedPolicies of(List<FilterPolicy> policies) {
    return policies instanceof IndexedPolicies indexed ? indexed : new IndexedPolicies(policies);
  }

  /** The policies that select one of these groups, in the list's order. */
  Stream<FilterPolicy> selecting(List<String> groups) {
    Map<String, List<Integer>> index = index();
    return groups.stream()
        .flatMap(group -> index.getOrDefault(group, List.of()).stream())
        .sorted()
        .distinct()
        .map(all::get);
  }

  private Map<String, List<Integer>> index() {
    Map<String, List<Integer>> index = positionsByGroup;
    if (index == null) {
      index =
          IntStream.range(0, size()).boxed().collect(Collectors.groupingBy(i -> get(i).group()));
      positionsByGroup = index;
    }
    return index;
  }

  @Override
  public FilterPolicy get(int index) {
    return all.get(index);
  }

  @Override
  public int size() {
    return all.size();
  }

  /** Successive plans usually share the list, which then compares by identity. */
  @Override
  public boolean equals(@Nullable Object other) {
    return all.equals(other instanceof IndexedPolicies indexed ? indexed.all : other);
  }

  @Override
  public int hashCode() {
    return all.hashCode();
  }
}
