package io.weft.vxlan.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.nftables.Field;
import io.weft.linux.nftables.NamedSet;
import io.weft.linux.nftables.Ruleset;
import io.weft.linux.nftables.SetContents;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.SharedSets;
import io.weft.linux.nftables.Table;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableEditor;
import io.weft.linux.nftables.TableReconciler;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.List;
import java.util.function.Consumer;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** What the reconciler does on any kernel. */
abstract class TableReconcilerContract {
  static final Table TABLE = Table.inet("t");
  static final NamedSet PEERS = NamedSet.of("peers", Field.source(false));
  static final NamedSet PORTS = NamedSet.of("ports", Field.DESTINATION_PORT).mappedToChains();

  final SetContents contents = new SetContents();
  Kernel kernel;
  TableReconciler reconciler;

  abstract Kernel open();

  abstract void tamper(Consumer<TableEditor> edits);

  @BeforeEach
  void install() {
    kernel = open();
    restart();
    contents.add(peer(1));
    contents.add(SetElement.of("ports", new byte[] {0, 80}).jumpingTo("web"));
    assertThat(apply()).isFalse();
  }

  @Test
  void aResyncDoesNotMistakePendingChangesForDrift() {
    contents.remove(peer(1));
    contents.add(peer(2));
    kernel.resync();
    assertThat(apply()).isFalse();
    assertInstalled();
  }

  @Test
  void repairsEachChangeOnce() {
    for (Consumer<TableEditor> edit :
        List.<Consumer<TableEditor>>of(
            TableEditor::flush,
            TableEditor::delete,
            table -> table.addElements("peers", List.of(peer(9))))) {
      tamper(edit);
      assertThat(apply()).isTrue();
      assertInstalled();
      assertThat(apply()).isFalse();
    }
  }

  @Test
  void adoptionRemovesWhatIsNoLongerWanted() {
    tamper(table -> {
      table.addChain("old", new Ruleset.Hook(TableChange.FORWARD, 0, "filter"));
      table.declare(NamedSet.of("old", Field.IIF));
      table.counter("old");
      table.addElements("peers", List.of(peer(9)));
    });
    restart();
    assertThat(apply()).isFalse();
    assertInstalled();
  }

  @Test
  void removesAnInheritedTableAndOneThatReturns() {
    restart();
    reconciler.remove();
    assertThat(kernel.nftables().list(TABLE)).isEmpty();
    tamper(table -> table.counter("restored"));
    reconciler.remove();
    assertThat(kernel.nftables().list(TABLE)).isEmpty();
  }

  @Test
  void aVerdictMapGoesTogetherWithItsChains() {
    Ruleset rules = new Ruleset(TABLE);
    rules.chain("in", TableChange.INPUT, -5);
    List.copyOf(contents.of("ports")).forEach(contents::remove);
    reconciler.apply(rules, contents, contents.takeChanges());
    assertThat(kernel.nftables().list(TABLE)).contains(rules.listing());
  }

  @Test
  void aSharedSetHasOnlyTheElementsOfTheSetsInUse() {
    SetElement first = member('a', 1);
    SetElement second = member('b', 1);
    SetElement late = member('b', 2);
    contents.add(first);
    contents.add(second);
    assertShared("a", first);
    assertShared("ab", first, second);

    // One transaction drops the set, and has changes to it pending.
    contents.remove(second);
    contents.add(late);
    assertShared("a", first);
    assertShared("ab", first, late);
    kernel.resync();
    assertShared("b", late);
    restart();
    assertShared("ab", first, late);
    assertThat(apply()).isFalse();
    assertInstalled();
  }

  @Test
  void aResyncRepairsASharedSet() {
    contents.add(member('a', 1));
    assertShared("a", member('a', 1));
    SetElement foreign = SharedSets.stored(member('b', 1));
    kernel.nftables().commit(TABLE, false, t -> t.addElements(foreign.set(), List.of(foreign)));
    kernel.resync();
    assertThat(reconciler.apply(sharing("a"), contents, contents.takeChanges())).isTrue();
    assertShared("a", member('a', 1));
  }

  private void assertShared(String digits, SetElement... expected) {
    assertThat(reconciler.apply(sharing(digits), contents, contents.takeChanges())).isFalse();
    assertThat(kernel.nftables().list(TABLE).orElseThrow().sets())
        .containsExactlyInAnyOrder("peers", "ports", "group/shared.v4");
    assertThat(kernel.nftables().elements(TABLE, "group/shared.v4"::equals))
        .map(SharedSets::original)
        .containsExactlyInAnyOrder(expected);
  }

  private static Ruleset sharing(String digits) {
    Ruleset rules = rules();
    for (int i = 0; i < digits.length(); i++) {
      NamedSet group = NamedSet.of(member(digits.charAt(i), 0).set(), Field.source(false));
      rules.rule("web").family(false).in(group).accept();
    }
    return rules;
  }

  /** An element of the set whose digest repeats this digit. */
  private static SetElement member(char digit, int number) {
    return SetElement.of("group-" + String.valueOf(digit).repeat(32) + ".v4", peer(number).bytes());
  }

  void restart() {
    reconciler = new TableReconciler(kernel.nftables(), TABLE);
  }

  boolean apply() {
    return reconciler.apply(rules(), contents, contents.takeChanges());
  }

  void assertInstalled() {
    assertThat(kernel.nftables().list(TABLE)).contains(rules().listing());
    for (String set : List.of("peers", "ports")) {
      assertThat(kernel.nftables().elements(TABLE, set::equals)).isEqualTo(contents.of(set));
    }
  }

  static SetElement peer(int number) {
    return SetElement.of("peers", ByteBuffer.allocate(4).putInt(number).array());
  }

  static Ruleset rules() {
    Ruleset rules = new Ruleset(TABLE);
    rules.chain("in", TableChange.INPUT, -5);
    rules
        .rule("in")
        .from(List.of(InetAddress.getLoopbackAddress()))
        .count(rules.counter("seen"))
        .accept("local");
    rules.rule("in").protocol(6).nat().dispatch(PORTS);
    rules.rule("web").family(false).notIn(PEERS).drop();
    return rules;
  }
}
