package io.weft.raft.store;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.raft.store.testing.MemoryDisk;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.io.IOException;
import java.util.ArrayList;
import java.util.List;
import java.util.Random;

/**
 * A store that is used at random, and whose disk stops at any change. Then the process starts
 * again, with or without a power cut.
 */
class StoreCrashTest {
  private static final int SEGMENT_BYTES = 2_000;

  /** What a store may hold, as its user knows it. */
  private static final class Expected {
    private final Random random;
    private final MemoryDisk disk = new MemoryDisk("crashing");
    private final List<Entry> entries = new ArrayList<>();
    private int safe;
    private int base;
    private long term;
    private int made;
    private List<Vote> votes = new ArrayList<>(List.of(Vote.NONE));
    private String doing = "opening";

    Expected(long seed) {
      random = new Random(seed);
    }

    void use(int steps, int changes) {
      disk.stopAfter(changes);
      try (RaftStore store = RaftStore.open(disk, SEGMENT_BYTES)) {
        found(store);
        for (int i = 0; i < steps; i++) {
          step(store);
        }
      } catch (DamagedException e) {
        throw new AssertionError("after " + doing, e);
      } catch (IOException _) {
        return; // the disk stopped
      }
    }

    private void step(RaftStore store) throws IOException {
      EntryLog log = store.log();
      switch (random.nextInt(10)) {
        case 0, 1, 2, 3 -> append(log, store.vote().term());
        case 4, 5 -> {
          doing = "syncing";
          log.sync();
          safe = entries.size();
        }
        case 6 -> {
          doing = "truncating";
          int to = base + random.nextInt(entries.size() - base + 1);
          safe = Math.min(safe, to);
          log.truncate(to);
          entries.subList(to, entries.size()).clear();
        }
        case 7 -> {
          doing = "voting";
          Vote vote = new Vote(++term, random.nextBoolean() ? "node " + made++ : null);
          votes.add(vote);
          store.saveVote(vote);
          votes = new ArrayList<>(List.of(vote));
        }
        case 8 -> {
          doing = "saving a snapshot";
          log.sync();
          safe = entries.size();
          snapshot(store, base + random.nextInt(safe - base + 1));
        }
        default -> {
          doing = "compacting";
          log.compact(store.snapshot().map(StateSnapshot::index).orElse(0L));
        }
      }
      base = store.snapshot().map(s -> (int) s.index()).orElse(0);
    }

    private void append(EntryLog log, long inTerm) throws IOException {
      doing = "appending";
      for (int i = random.nextInt(5); i >= 0 && inTerm > 0; i--) {
        byte[] content = new byte[random.nextInt(700)];
        random.nextBytes(content);
        Entry entry = new Entry(entries.size() + 1, inTerm, content);
        entries.add(entry);
        assertThat(log.append(inTerm, content)).isEqualTo(entry.index());
      }
    }

    private void snapshot(RaftStore store, int index) throws IOException {
      if (index > base) {
        store.saveSnapshot(new StateSnapshot(index, entries.get(index - 1).term(), new byte[9]));
      }
    }

    /** What was safe is there, and nothing but what belongs there. */
    void found(RaftStore store) throws IOException {
      EntryLog log = store.log();
      assertThat(log.lastIndex()).as(doing).isBetween((long) safe, (long) entries.size());
      for (long i = log.baseIndex() + 1; i <= log.lastIndex(); i++) {
        assertThat(log.read(i)).as("after %s", doing).isEqualTo(entries.get((int) i - 1));
      }
      assertThat(votes).as(doing).contains(store.vote());
      votes = new ArrayList<>(List.of(store.vote()));
      entries.subList((int) log.lastIndex(), entries.size()).clear();
      safe = entries.size();
      base = store.snapshot().map(s -> (int) s.index()).orElse(0);
      assertThat(log.baseIndex()).isLessThanOrEqualTo(base);
    }

    void crash() {
      if (random.nextInt(4) > 0) {
        disk.losePower(random);
      }
    }
  }

  @PropertyTest(tries = 300)
  void whatWasSyncedIsThereAndNothingThatWasTruncatedReturnsINVRAFT1(Inputs inputs) {
    long seed = inputs.get("seed", Gen.seeds());
    int changes = inputs.get("changes", Gen.ints(0, 200));
    Expected expected = new Expected(seed);
    for (int life = 0; life < 6; life++) {
      expected.use(60, changes);
      expected.crash();
    }
    expected.use(0, Integer.MAX_VALUE);
  }
}
