package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;

class ManagersTest {
  private static final DesiredState PLAN = DesiredState.empty(InetAddress.getLoopbackAddress());

  private final List<String> calls = new ArrayList<>();
  private final Managers managers =
      new Managers(List.of(manager("optional"), manager("policy"), manager("driver")));
  private String failing = "";

  private Manager manager(String name) {
    return new Manager() {
      @Override
      public String name() {
        return name;
      }

      @Override
      public boolean critical() {
        return !name.equals("optional");
      }

      @Override
      public boolean guardsOthers() {
        return name.equals("policy");
      }

      @Override
      public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
        calls.add(name + " " + depth);
        if (name.equals(failing)) {
          throw new IllegalStateException("refused");
        }
        return ApplyReport.UNCHANGED;
      }
    };
  }

  private List<String> pass(String fail, ReconcileDepth depth) {
    failing = fail;
    calls.clear();
    assertThat(managers.apply(PLAN, depth).failures()).isEmpty();
    return calls;
  }

  @Test
  void anOptionalFailureIsReportedAndRetriedWithoutFailingThePlan() {
    assertThat(pass("optional", ReconcileDepth.CHANGES)).hasSize(3);
    assertThat(managers.degraded())
        .containsExactly(Map.entry("optional", new ApplyFailure(null, "refused")));
    assertThat(managers.problems(text -> "<" + text + ">"))
        .containsExactly(Manager.Degradation.fail("dataplane-incomplete", "<refused>"));
    assertThat(managers.needsRetry()).isTrue();
    assertThat(pass("", ReconcileDepth.CHANGES))
        .containsExactly("optional DRIFT", "policy CHANGES", "driver CHANGES");
    assertThat(managers.degraded()).isEmpty();
    assertThat(managers.needsRetry()).isFalse();
  }

  @Test
  void aLastingOptionalFailureStaysReportedWithoutPolling() {
    for (int i = 0; i < Managers.PROMPT_RETRIES; i++) {
      assertThat(managers.needsRetry()).isTrue();
      pass("optional", ReconcileDepth.DRIFT);
    }
    assertThat(managers.needsRetry()).isFalse();
    assertThat(managers.degraded()).containsOnlyKeys("optional");
    assertThat(pass("", ReconcileDepth.CHANGES)).contains("optional DRIFT");
  }

  @Test
  void aDriverExceptionDoesNotSkipLaterManagers() {
    failing = "driver";
    Managers two = new Managers(List.of(manager("driver"), manager("optional")));
    assertThatThrownBy(() -> two.apply(PLAN, ReconcileDepth.DRIFT)).hasMessage("refused");
    assertThat(calls).containsExactly("driver DRIFT", "optional DRIFT");
  }

  @Test
  void aCriticalExceptionEndsThePassAndTheSkippedManagerKeepsItsScope() {
    assertThatThrownBy(() -> pass("policy", ReconcileDepth.RESYNC)).hasMessage("refused");
    assertThat(calls).containsExactly("optional RESYNC", "policy RESYNC");
    assertThat(pass("", ReconcileDepth.CHANGES))
        .containsExactly("optional CHANGES", "policy DRIFT", "driver RESYNC");
  }
}
