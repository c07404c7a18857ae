package io.weft.node.dataplane;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.linux.ip.MacAddress;
import io.weft.node.testing.FakeDataPlane;
import io.weft.overlay.agent.control.HostInput;
import io.weft.overlay.endpoint.PlanFailure;
import io.weft.overlay.endpoint.WireOrder;
import io.weft.vxlan.desired.DesiredState;
import io.weft.vxlan.desired.DesiredTunnel;
import io.weft.vxlan.driver.DriverManager;
import io.weft.vxlan.driver.Managers;
import io.weft.vxlan.manager.ApplyFailure;
import io.weft.vxlan.manager.ApplyReport;
import io.weft.vxlan.manager.Manager;
import io.weft.vxlan.manager.ReconcileDepth;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.atomic.AtomicReference;
import java.util.function.Consumer;
import java.util.function.Supplier;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

/** A host whose data plane is gone must not stand in the cluster as one that has it. */
class DataPlaneWorkerTest {
  private static final long TIMEOUT_SECONDS = 60;
  private static final InetAddress PEER = InetAddress.ofLiteral("10.99.0.2");

  private static final PortWirer NO_THREAD =
      new PortWirer() {

        @Override
        public void attach(WireOrder order) {
          throw new OutOfMemoryError("unable to create native thread");
        }

        @Override
        public void detach(String endpointId) {
          throw new OutOfMemoryError("unable to create native thread");
        }
      };

  private static String toldBy(Optional<String> failure) throws Exception {
    CompletableFuture<String> told = new CompletableFuture<>();
    FakeDataPlane plane = new FakeDataPlane(List.of(), failure);
    try (DataPlaneWorker worker =
        new DataPlaneWorker(
            plane,
            NO_THREAD,
            new Managers(List.of(new DriverManager(plane))),
            input -> {},
            told::complete)) {
      worker.start();
      if (plane.failure().isEmpty()) {
        worker.unwire("ab");
      } else {
        worker.plan(1, new DesiredState(InetAddress.getLoopbackAddress(), List.of(), List.of()));
      }
      return told.get(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
  }

  @Test
  void anErrorInItsThreadIsTold() throws Exception {
    assertThat(toldBy(Optional.empty())).contains("unable to create native thread");
  }

  @Test
  void aDriverThatHasStoppedIsTold() throws Exception {
    assertThat(toldBy(Optional.of("the encryptor has stopped: no room")))
        .isEqualTo("the encryptor has stopped: no room");
  }

  @Test
  void aCallRunsOnTheWorkerAndItsFailureReachesTheCaller() {
    FakeDataPlane plane = new FakeDataPlane(List.of(), Optional.empty());
    try (var worker =
        new DataPlaneWorker(plane, NO_THREAD, new Managers(List.of()), _ -> {}, _ -> {})) {
      worker.start();
      Runnable failing =
          () -> {
            throw new IllegalStateException("no filter");
          };
      assertThatThrownBy(() -> worker.call(failing)).hasMessage("no filter");
      List<String> threads = new ArrayList<>();
      worker.call(() -> threads.add(Thread.currentThread().getName()));
      assertThat(threads).containsExactly("weft-dataplane");
    }
  }

  @Test
  void aGuardThatFindsSomethingCausesAPass() throws Exception {
    CompletableFuture<Boolean> repaired = new CompletableFuture<>();
    Manager manager =
        new Manager() {
          private boolean found;

          @Override
          public String name() {
            return "silent";
          }

          @Override
          public boolean guard() {
            found = true;
            return true;
          }

          @Override
          public ApplyReport apply(DesiredState desired, ReconcileDepth depth) {
            if (found && depth == ReconcileDepth.CHANGES) {
              repaired.complete(true);
            }
            return ApplyReport.UNCHANGED;
          }
        };
    FakeDataPlane plane = new FakeDataPlane(List.of(), Optional.empty());
    try (var worker =
        new DataPlaneWorker(plane, NO_THREAD, new Managers(List.of(manager)), _ -> {}, _ -> {})) {
      worker.start();
      worker.plan(1, DesiredState.empty(InetAddress.getLoopbackAddress()));
      assertThat(repaired.get(TIMEOUT_SECONDS, TimeUnit.SECONDS)).isTrue();
    }
  }

  /** The first things that the control plane hears of a plan with one tunnel. */
  private static List<HostInput> heard(int count, Supplier<ApplyReport> reports) throws Exception {
    BlockingQueue<HostInput> inputs = new LinkedBlockingQueue<>();
    FakeDataPlane plane = new FakeDataPlane(List.of(), Optional.empty(), reports);
    DesiredTunnel tunnel = new DesiredTunnel(PEER, 7942, List.of(), null);
    try (DataPlaneWorker worker =
        new DataPlaneWorker(
            plane,
            NO_THREAD,
            new Managers(List.of(new DriverManager(plane))),
            inputs::add,
            why -> {})) {
      worker.start();
      worker.plan(
          1, new DesiredState(InetAddress.getLoopbackAddress(), List.of(), List.of(tunnel)));
      List<HostInput> heard = new ArrayList<>();
      while (heard.size() < count) {
        heard.add(Objects.requireNonNull(inputs.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)));
      }
      return heard;
    }
  }

  @Test
  void keysThatWereRefusedArePendingUntilALaterApplyHasPutThemToWork_INV_SEC_3() throws Exception {
    AtomicReference<Set<InetAddress>> once = new AtomicReference<>(Set.of(PEER));
    assertThat(
            heard(
                2,
                () ->
                    new ApplyReport(
                        List.of(), List.of(), List.of(), Map.of(), once.getAndSet(Set.of()))))
        .containsExactly(
            new HostInput.PlanApplied(1, List.of(), Set.of(PEER)),
            new HostInput.PlanApplied(1, List.of(), Set.of()));
  }

  @Test
  void allKeysArePendingAfterAnApplyThatBrokeOff_INV_SEC_3() throws Exception {
    Supplier<ApplyReport> broken =
        () -> {
          throw new IllegalStateException("no answer");
        };
    assertThat(heard(1, broken))
        .containsExactly(
            new HostInput.PlanApplied(
                1, List.of(new PlanFailure(null, "no answer")), Set.of(PEER)));
  }

  @Test
  void onlyDriftIsReportedAsRepairedWhenThePlanChanges() throws Exception {
    ApplyReport report =
        new ApplyReport(
            List.of("wfx7 was down", "wfx8 was gone"), List.of("wfx7 was down"), List.of());
    assertThat(heard(1, () -> report))
        .containsExactly(new HostInput.DriftRepaired("wfx7 was down"));
  }

  /** The first results of a backlog. The endpoint "heir" needs the interface name of "old". */
  private static List<HostInput> results(int count, Consumer<DataPlaneWorker> backlog)
      throws Exception {
    PortWirer ports =
        new PortWirer() {
          private boolean nameFree;

          @Override
          public void attach(WireOrder order) {
            if (order.endpointId().equals("heir") && !nameFree) {
              throw new IllegalStateException("eth0 exists");
            }
          }

          @Override
          public void detach(String endpointId) {
            nameFree |= endpointId.equals("old");
          }
        };
    BlockingQueue<HostInput> inputs = new LinkedBlockingQueue<>();
    try (var worker =
        new DataPlaneWorker(
            new FakeDataPlane(List.of(), Optional.empty()),
            ports,
            new Managers(List.of()),
            inputs::add,
            _ -> {})) {
      backlog.accept(worker);
      worker.start();
      List<HostInput> results = new ArrayList<>();
      while (results.size() < count) {
        results.add(Objects.requireNonNull(inputs.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS)));
      }
      return results;
    }
  }

  private static WireOrder order(String id) {
    return new WireOrder(
        id,
        "",
        "eth0",
        MacAddress.of(new byte[] {2, 0, 0, 0, 0, 1}),
        List.of(),
        1400,
        1,
        false,
        false,
        List.of());
  }

  @Test
  void anAttachOvertakesPlansAndCleanupsAndOnlyTheLastPlanIsApplied() throws Exception {
    List<HostInput> results =
        results(
            3,
            worker -> {
              for (int i = 1; i <= 800; i++) {
                worker.plan(i, DesiredState.empty(PEER));
                worker.unwire("e" + i);
              }
              worker.wire(order("new"));
              assertThat(worker.queueDepth()).isEqualTo(802);
            });
    assertThat(results)
        .containsExactly(
            new HostInput.Wired("new", null),
            new HostInput.Unwired("e1", null),
            new HostInput.PlanApplied(800, List.of()));
  }

  @ParameterizedTest
  @ValueSource(strings = {"old", "heir"})
  void anAttachFollowsADetachThatItDependsOn(String id) throws Exception {
    List<HostInput> results =
        results(
            2,
            worker -> {
              worker.unwire("old");
              worker.wire(order(id));
            });
    assertThat(results)
        .containsExactly(new HostInput.Unwired("old", null), new HostInput.Wired(id, null));
  }

  @Test
  void aDetachNeverOvertakesItsOwnAttach() throws Exception {
    List<HostInput> results =
        results(
            41,
            worker -> {
              for (int i = 1; i <= 40; i++) {
                worker.wire(order("e" + i));
              }
              worker.unwire("e40");
            });
    assertThat(results)
        .containsSubsequence(new HostInput.Wired("e40", null), new HostInput.Unwired("e40", null));
  }

  @Test
  void aSuccessfulRetryIsReported() throws Exception {
    var once = new AtomicReference<>(List.of(new ApplyFailure("wfb7", "busy")));
    assertThat(heard(2, () -> ApplyReport.UNCHANGED.and(once.getAndSet(List.of()))))
        .containsExactly(
            new HostInput.PlanApplied(1, List.of(new PlanFailure("wfb7", "busy"))),
            new HostInput.PlanApplied(1, List.of()));
  }
}
