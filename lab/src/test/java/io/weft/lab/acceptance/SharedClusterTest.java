package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;
import static org.junit.platform.engine.discovery.DiscoverySelectors.selectClass;

import java.util.ArrayList;
import java.util.List;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.extension.ExtendWith;
import org.junit.platform.launcher.LauncherSession;
import org.junit.platform.launcher.core.LauncherConfig;
import org.junit.platform.launcher.core.LauncherDiscoveryRequestBuilder;
import org.junit.platform.launcher.core.LauncherFactory;

/** Executes classes one by one in one session, as a fork of Surefire does. */
final class SharedClusterTest {
  private static final List<String> EVENTS = new ArrayList<>();

  static final class Cluster implements AutoCloseable {
    boolean damaged;

    @Override
    public void close() {
      EVENTS.add("close");
    }
  }

  static final class Shape extends SharedCluster<Cluster> {
    Shape() {
      super(Cluster.class);
    }

    @Override
    Cluster start() {
      EVENTS.add("start");
      return new Cluster();
    }

    @Override
    void reset(Cluster cluster) {
      EVENTS.add("reset");
      assertThat(cluster.damaged).as("the sample's deliberate damage").isFalse();
    }
  }

  @ExtendWith(Shape.class)
  static final class CarefulSample {
    @Test
    void use(Cluster cluster) {
      EVENTS.add(cluster.damaged ? "use damaged" : "use");
    }
  }

  @ExtendWith(Shape.class)
  static final class CarelessSample {
    @Test
    void damage(Cluster cluster) {
      EVENTS.add("damage");
      cluster.damaged = true;
    }
  }

  @Test
  void classesShareOneClusterUntilOneDamagesIt() {
    LauncherConfig quiet =
        LauncherConfig.builder().enableTestExecutionListenerAutoRegistration(false).build();
    try (LauncherSession session = LauncherFactory.openSession(quiet)) {
      for (Class<?> sample :
          List.of(CarefulSample.class, CarelessSample.class, CarefulSample.class)) {
        session
            .getLauncher()
            .execute(
                LauncherDiscoveryRequestBuilder.request().selectors(selectClass(sample)).build());
      }
    }
    assertThat(String.join(" ", EVENTS))
        .isEqualTo("start use reset damage reset close start use reset close");
  }
}
