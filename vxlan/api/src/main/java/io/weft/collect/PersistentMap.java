package io.weft.collect;

import java.util.AbstractMap;
import java.util.AbstractSet;
import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Iterator;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.SortedMap;
import java.util.TreeMap;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/**
 * An immutable sorted map whose versions share structure: a weight-balanced tree with path copying.
 *
 * <p>{@link #diff} and {@link #equals} skip shared subtrees, so a consumer of snapshots pays for
 * what changed, however many versions it missed. Unrelated maps are compared entry by entry.
 */
public final class PersistentMap<K, V> extends AbstractMap<K, V> {
  // The balance parameters of Adams's trees, for weights of size + 1.
  private static final int DELTA = 3;
  private static final int GAMMA = 2;

  private static final PersistentMap<?, ?> EMPTY =
      new PersistentMap<>(Comparator.<String>naturalOrder(), null);

  /** Receives differences in key order; null stands for an absent entry. */
  @FunctionalInterface
  public interface Changes<K, V> {
    void changed(K key, @Nullable V before, @Nullable V after);
  }

  private static final class Node<K, V> {
    final K key;
    final V value;
    final @Nullable Node<K, V> left;
    final @Nullable Node<K, V> right;
    final int weight;

    Node(K key, V value, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
      this.key = key;
      this.value = value;
      this.left = left;
      this.right = right;
      weight = weight(left) + weight(right);
    }

    Node<K, V> over(@Nullable Node<K, V> newLeft, @Nullable Node<K, V> newRight) {
      return newLeft == left && newRight == right
          ? this
          : new Node<>(key, value, newLeft, newRight);
    }
  }

  private final Comparator<? super K> order;
  private final @Nullable Node<K, V> root;

  private PersistentMap(Comparator<? super K> order, @Nullable Node<K, V> root) {
    this.order = order;
    this.root = root;
  }

  /** An empty map in the keys' natural order. */
  @SuppressWarnings("unchecked") // it has no entries, and one comparator serves all key types
  public static <K extends Comparable<? super K>, V> PersistentMap<K, V> empty() {
    return (PersistentMap<K, V>) EMPTY;
  }

  /** An empty map in this order. */
  public static <K, V> PersistentMap<K, V> empty(Comparator<? super K> order) {
    return new PersistentMap<>(order, null);
  }

  /** Indexes values by key; the last of several with one key wins. */
  public static <K extends Comparable<? super K>, V> PersistentMap<K, V> index(
      Iterable<V> values, Function<V, K> key) {
    PersistentMap<K, V> map = empty();
    for (V value : values) {
      map = map.with(key.apply(value), value);
    }
    return map;
  }

  /** Sets an entry, or removes it if the value is null. Returns this map if nothing changes. */
  public PersistentMap<K, V> with(K key, @Nullable V value) {
    Node<K, V> updated = update(root, key, value);
    return updated == root ? this : new PersistentMap<>(order, updated);
  }

  /** Removes an entry, if present. */
  public PersistentMap<K, V> without(K key) {
    return with(key, null);
  }

  @Override
  @SuppressWarnings("unchecked") // like TreeMap, throws ClassCastException for a foreign key
  public @Nullable V get(Object key) {
    Node<K, V> node = root;
    while (node != null) {
      int side = order.compare((K) key, node.key);
      if (side == 0) {
        return node.value;
      }
      node = side < 0 ? node.left : node.right;
    }
    return null;
  }

  @Override
  public V getOrDefault(Object key, V fallback) {
    V value = get(key);
    return value == null ? fallback : value;
  }

  @Override
  public boolean containsKey(Object key) {
    return get(key) != null;
  }

  @Override
  public int size() {
    return weight(root) - 1;
  }

  /** The key at this position in key order, in logarithmic time. */
  public K keyAt(int index) {
    int rest = index;
    Node<K, V> node = root;
    while (node != null) {
      int smaller = weight(node.left) - 1;
      if (rest == smaller) {
        return node.key;
      } else if (rest < smaller) {
        node = node.left;
      } else {
        rest -= smaller + 1;
        node = node.right;
      }
    }
    throw new IndexOutOfBoundsException(index);
  }

  /** The greatest key below this one, or null. */
  public @Nullable K lowerKey(K key) {
    K found = null;
    for (Node<K, V> node = root; node != null; ) {
      boolean lower = order.compare(node.key, key) < 0;
      found = lower ? node.key : found;
      node = lower ? node.right : node.left;
    }
    return found;
  }

  /** A copy of the entries from one key up to, but without, another. */
  public SortedMap<K, V> range(K from, K to) {
    SortedMap<K, V> found = new TreeMap<>(order);
    collect(root, from, to, found);
    return found;
  }

  private void collect(@Nullable Node<K, V> node, K from, K to, Map<K, V> found) {
    if (node == null) {
      return;
    }
    boolean afterStart = order.compare(node.key, from) >= 0;
    boolean beforeEnd = order.compare(node.key, to) < 0;
    if (afterStart && beforeEnd) {
      found.put(node.key, node.value);
    }
    collect(afterStart ? node.left : null, from, to, found);
    collect(beforeEnd ? node.right : null, from, to, found);
  }

  /** Reports how this map differs from an earlier one with the same order. */
  public void diff(PersistentMap<K, V> before, Changes<K, V> changes) {
    if (before.root == root) {
      return;
    }
    Cursor<K, V> old = new Cursor<>(before.root);
    Cursor<K, V> now = new Cursor<>(root);
    while (true) {
      while (old.subtree != now.subtree) {
        (weight(old.subtree) > weight(now.subtree) ? old : now).descend();
      }
      old.subtree = null;
      now.subtree = null;
      if (!old.hasNext() && !now.hasNext()) {
        return;
      }
      int side = !now.hasNext() ? -1 : !old.hasNext() ? 1 : order.compare(old.key(), now.key());
      K key = side < 0 ? old.key() : now.key();
      V was = side <= 0 ? old.pop().value : null;
      V is = side >= 0 ? now.pop().value : null;
      if (!Objects.equals(was, is)) {
        changes.changed(key, was, is);
      }
    }
  }

  @Override
  @SuppressWarnings("unchecked")
  public boolean equals(@Nullable Object other) {
    if (!(other instanceof PersistentMap<?, ?> map) || !order.equals(map.order)) {
      return super.equals(other);
    }
    boolean[] equal = {size() == map.size()};
    if (equal[0]) {
      diff((PersistentMap<K, V>) map, (_, _, _) -> equal[0] = false);
    }
    return equal[0];
  }

  @Override
  public int hashCode() {
    return entrySet().hashCode();
  }

  @Override
  public Set<Map.Entry<K, V>> entrySet() {
    return new AbstractSet<>() {
      @Override
      public Iterator<Map.Entry<K, V>> iterator() {
        return new Cursor<>(root);
      }

      @Override
      public int size() {
        return PersistentMap.this.size();
      }
    };
  }

  private @Nullable Node<K, V> update(@Nullable Node<K, V> node, K key, @Nullable V value) {
    if (node == null) {
      return value == null ? null : new Node<>(key, value, null, null);
    }
    int side = order.compare(key, node.key);
    if (side != 0) {
      return side < 0
          ? balance(node, update(node.left, key, value), node.right)
          : balance(node, node.left, update(node.right, key, value));
    }
    if (value != null) {
      return Objects.equals(value, node.value)
          ? node
          : new Node<>(key, value, node.left, node.right);
    }
    Node<K, V> successor = node.right;
    if (successor == null) {
      return node.left;
    }
    while (successor.left != null) {
      successor = successor.left;
    }
    return balance(successor, node.left, update(node.right, successor.key, null));
  }

  private static <K, V> Node<K, V> balance(
      Node<K, V> top, @Nullable Node<K, V> left, @Nullable Node<K, V> right) {
    if (right != null && right.weight > DELTA * weight(left)) {
      Node<K, V> inner = right.left;
      return inner == null || inner.weight < GAMMA * weight(right.right)
          ? right.over(top.over(left, inner), right.right)
          : inner.over(top.over(left, inner.left), right.over(inner.right, right.right));
    }
    if (left != null && left.weight > DELTA * weight(right)) {
      Node<K, V> inner = left.right;
      return inner == null || inner.weight < GAMMA * weight(left.left)
          ? left.over(left.left, top.over(inner, right))
          : inner.over(left.over(left.left, inner.left), top.over(inner.right, right));
    }
    return top.over(left, right);
  }

  private static int weight(@Nullable Node<?, ?> node) {
    return node == null ? 1 : node.weight;
  }

  /** An in-order traversal: first {@code subtree}, then each parent and its right subtree. */
  private static final class Cursor<K, V> implements Iterator<Map.Entry<K, V>> {
    private final ArrayDeque<Node<K, V>> parents = new ArrayDeque<>();
    @Nullable Node<K, V> subtree;

    Cursor(@Nullable Node<K, V> root) {
      subtree = root;
    }

    void descend() {
      Node<K, V> top = Objects.requireNonNull(subtree);
      parents.push(top);
      subtree = top.left;
    }

    K key() {
      return parents.getFirst().key;
    }

    Node<K, V> pop() {
      Node<K, V> node = parents.pop();
      subtree = node.right;
      return node;
    }

    @Override
    public boolean hasNext() {
      return subtree != null || !parents.isEmpty();
    }

    @Override
    public Map.Entry<K, V> next() {
      while (subtree != null) {
        descend();
      }
      Node<K, V> node = pop();
      return Map.entry(node.key, node.value);
    }
  }
}
