package io.weft.chaos.nemesis;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.chaos.cluster.LiveCluster;
import io.weft.chaos.cluster.LiveCluster.State;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.lang.reflect.InvocationHandler;
import java.lang.reflect.Method;
import java.lang.reflect.Proxy;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

/** A real agent cannot be made to end at just the moment that matters here. */
class FullDiskNemesisTest {
  private static final List<String> HOSTS = List.of("a");

  private State state = State.RUNNING;
  private int starts;

  /** It has shut its API, and is gone once that was seen; the next is frozen, and so not asked. */
  private @Nullable Object endingAgent(Object cluster, Method method, Object[] args)
      throws Throwable {
    return switch (method.getName()) {
      case "hosts" -> HOSTS;
      case "states" -> List.of(state);
      case "fillDisk" -> null;
      case "client" -> {
        state = State.DEAD;
        throw new ApiException(ErrorKind.UNREACHABLE, "connection refused");
      }
      case "start" -> {
        starts++;
        state = State.FROZEN;
        yield null;
      }
      default -> InvocationHandler.invokeDefault(cluster, method, args);
    };
  }

  @Test
  void anAgentThatIsSlowToEndIsStartedBeforeTheNextFaultIsLifted() {
    LiveCluster cluster =
        (LiveCluster)
            Proxy.newProxyInstance(
                getClass().getClassLoader(), new Class<?>[] {LiveCluster.class}, this::endingAgent);

    new FullDiskNemesis.Full(Shortage.LIMIT, cluster, Victims.ONE, HOSTS, HOSTS).lift();

    assertThat(starts).isOne();
  }
}
