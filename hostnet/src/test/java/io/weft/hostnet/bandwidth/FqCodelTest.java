package io.weft.hostnet.bandwidth;

import io.weft.testing.EspKernel;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;

/** Repeats the tests of queueing on Debian's kernel, because the running one may lack fq_codel. */
@Tag("slow")
class FqCodelTest {
  @Test
  void limitsAreFairOnAStockKernel() throws Exception {
    EspKernel.run(
        false,
        10,
        EspKernel.Clock.REAL,
        Stream.of(
                "smallPacketsPassABulkFlowsFullQueue",
                "aBurstThatFitsTheRateArrivesWhole",
                "aRateChangesInPlaceOverTheWholeRange",
                "theSingleQueueOfAnOlderReleaseIsReplaced",
                "damageIsRepaired")
            .map(method -> BandwidthManagerTest.class.getName() + "#" + method + "()")
            .toList());
  }
}
