package io.weft.node.underlay;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ffi.MissingCapabilityException;
import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.testing.Netns;
import io.weft.overlay.agent.control.Problem;
import io.weft.vxlan.kernel.NeighbourTable;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** The real thresholds are machine-wide, so these tests write to a copy. */
final class NeighbourTaskTest {

  private static final NeighbourTable DEFAULT = new NeighbourTable(false, 1024, 7);

  @Test
  void theTableGrowsWithTheEndpointsAndNeverShrinks(@TempDir Path sysctls) throws IOException {
    Path directory = Files.createDirectories(sysctls.resolve("net/ipv4/neigh/default"));
    Path soft = Files.writeString(directory.resolve("gc_thresh2"), "9000");
    Path hard = Files.writeString(directory.resolve("gc_thresh3"), "1024");
    NeighbourTask task = new NeighbourTask(sysctls);
    assertThat(task.size(DEFAULT, 100)).isEmpty();
    assertThat(hard).hasContent("1024");
    assertThat(task.size(DEFAULT, 5000)).isEmpty();
    assertThat(hard).hasContent("8192");
    assertThat(soft).hasContent("9000");
  }

  @Test
  void anOverflowIsReportedUntilTheLimitIsRaised(@TempDir Path none) {
    NeighbourTask task = new NeighbourTask(none);
    assertThat(task.size(DEFAULT, 0)).isEmpty();
    assertThat(task.size(new NeighbourTable(false, 1024, 8), 0).map(Problem::remedy))
        .contains("sysctl -w net.ipv4.neigh.default.gc_thresh3=2048");
    assertThat(task.size(new NeighbourTable(false, 2048, 8), 0)).isEmpty();
  }

  @Test
  void theKernelsTableIsReadAsIprouteShowsIt() {
    try (NetworkNamespace namespace = NetworkNamespace.createPrivate()) {
      NeighbourTable table = namespace.call(NeighbourTable::read).getFirst();
      assertThat(Netns.sh(namespace, "ip -s -4 ntable"))
          .contains("thresh3 " + table.limit() + " ", "table_fulls " + table.overflows());
    } catch (MissingCapabilityException e) {
      throw Netns.skipOrFail(e);
    }
  }
}
