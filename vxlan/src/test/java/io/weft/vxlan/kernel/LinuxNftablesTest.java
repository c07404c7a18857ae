package io.weft.vxlan.kernel;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.linux.nftables.Nftables;
import io.weft.linux.nftables.SetElement;
import io.weft.linux.nftables.TableChange;
import io.weft.linux.nftables.TableEditor;
import java.util.List;
import java.util.function.Consumer;
import java.util.stream.IntStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class LinuxNftablesTest extends TableReconcilerContract {
  private final NetworkNamespace namespace = Namespaces.create();

  @Override
  Kernel open() {
    return LinuxKernel.open(namespace);
  }

  @AfterEach
  void close() {
    kernel.close();
    namespace.close();
  }

  @Override
  void tamper(Consumer<TableEditor> edits) {
    TableChange change = new TableChange(TABLE);
    edits.accept(change);
    namespace.run(change::commit);
  }

  @ParameterizedTest
  @ValueSource(
      strings = {
        "flush ruleset",
        "insert rule inet t in accept",
        "flush chain inet t web; add rule inet t web accept",
        "add element inet t peers { 1.2.3.4 }",
        "flush map inet t ports; add element inet t ports { 80 : accept }",
        "add table inet t { flags dormant; }",
        "add chain inet t in { policy drop; }",
        "add counter inet t extra",
        "delete table inet t; add table inet t; add chain inet t in"
      })
  void aResyncRepairsWhatNoNotificationReported(String command) throws Exception {
    Namespaces.sh(namespace, "nft '" + command + "'");
    assertThat(kernel.nftables().takeDrift(TABLE)).isEqualTo(Nftables.Drift.MODIFIED);
    assertThat(apply()).isFalse();
    kernel.resync();
    assertThat(apply()).isTrue();
    assertInstalled();
  }

  @Test
  void adoptionKeepsBaseChainsAndCounters() throws Exception {
    String chain = "nft -a list table inet t | grep -E 'table|chain in|packets'";
    String before =
        Namespaces.sh(namespace, "ip link set lo up; ping -c1 127.0.0.1 >/dev/null;" + chain);
    restart();
    apply();
    assertThat(Namespaces.sh(namespace, chain)).isEqualTo(before).contains("packets 2");
  }

  @Test
  void anOverflowIsNoDriftAndHidesNone() {
    List<SetElement> many =
        IntStream.range(2, 40_000).mapToObj(TableReconcilerContract::peer).toList();
    TableChange other = new TableChange("other");
    other.declare(PEERS);
    other.addElements("peers", many);
    namespace.run(other::commit);
    assertThat(kernel.nftables().takeDrift(TABLE)).isEqualTo(Nftables.Drift.UNKNOWN);
    namespace.run(new TableChange("other").delete()::commit);
    namespace.run(other::commit);
    tamper(TableEditor::flush);
    assertThat(apply()).isTrue();
    many.forEach(contents::add);
    assertThat(apply()).isFalse();
    assertThat(kernel.nftables().takeDrift(TABLE)).isEqualTo(Nftables.Drift.NONE);
  }
}
