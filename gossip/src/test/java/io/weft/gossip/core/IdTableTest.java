package io.weft.gossip.core;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.security.identity.NodeId;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.TreeMap;

class IdTableTest {

  /** Few identities, half of which hash alike, so that they stand in each other's way. */
  private static NodeId id(Random random) {
    byte[] bytes = new byte[NodeId.BYTES];
    bytes[random.nextBoolean() ? 0 : 7] = (byte) random.nextInt(24);
    return NodeId.ofBytes(bytes);
  }

  @PropertyTest(tries = 200)
  void itIsGoneThroughAsItWasFilledButThatTheLastTakesThePlaceOfWhatIsRemoved(Inputs inputs) {
    long seed = inputs.get("seed", Gen.seeds());
    Random random = new Random(seed);
    IdTable<NodeId> table = new IdTable<>();
    List<NodeId> list = new ArrayList<>();
    for (int i = 0; i < 400; i++) {
      NodeId id = id(random);
      if (random.nextInt(5) < 3) {
        if (table.put(id, id)) {
          list.add(id);
        }
      } else if (table.remove(id) != null) {
        int place = list.indexOf(id);
        list.set(place, list.getLast());
        list.removeLast();
      }
      assertThat(table.values()).isEqualTo(list);
      if (i > 20) { // the bucket index is built from a table that has entries
        long mask = random.nextInt(8) == 0 ? -1 : random.nextLong();
        List<NodeId> scanned = Shuffle.rotated(list, new Random(seed + i));
        scanned.removeIf(each -> !Buckets.in(each, mask));
        assertThat(table.rotatedIn(mask, new Random(seed + i))).isEqualTo(scanned);
      }
      if (i == 300) { // shrinks the table
        list.forEach(table::remove);
        list.clear();
      }
    }
  }

  @PropertyTest(tries = 200)
  void itHoldsWhatAMapHolds(Inputs inputs) {
    long seed = inputs.get("seed", Gen.seeds());
    Random random = new Random(seed);
    IdTable<Integer> table = new IdTable<>();
    TreeMap<NodeId, Integer> map = new TreeMap<>();
    for (int i = 0; i < 400; i++) {
      NodeId id = id(random);
      if (random.nextInt(5) < 3) {
        assertThat(table.put(id, i)).isEqualTo(map.put(id, i) == null);
      } else {
        assertThat(table.remove(id)).isEqualTo(map.remove(id));
      }
      NodeId asked = id(random);
      assertThat(table.get(asked)).isEqualTo(map.get(asked));
      assertThat(table.size()).isEqualTo(map.size());
    }
    assertThat(table.values()).containsExactlyInAnyOrderElementsOf(map.values());
  }
}
