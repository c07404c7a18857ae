package io.weft.lab.acceptance;

import static org.assertj.core.api.Assertions.assertThat;

import java.util.HashSet;
import java.util.Objects;
import java.util.Set;
import org.junit.jupiter.api.extension.AfterAllCallback;
import org.junit.jupiter.api.extension.BeforeAllCallback;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ExtensionContext.Store;
import org.junit.jupiter.api.extension.ExtensionContext.StoreScope;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;

/**
 * Resolves parameters to a cluster that all test classes of a JVM share. Each subclass describes
 * one shape of cluster. After each class the cluster is reset, and replaced if it is damaged.
 *
 * <p>The cluster lives in the launcher session's store. With several forks, Surefire executes each
 * class separately, and JUnit closes the root store after each.
 */
abstract class SharedCluster<T extends AutoCloseable>
    implements BeforeAllCallback, AfterAllCallback, ParameterResolver {
  /** The shapes that this JVM has started and not discarded. */
  private static final Set<Class<?>> STARTED = new HashSet<>();

  private final Class<T> type;

  SharedCluster(Class<T> type) {
    this.type = type;
  }

  /** Starts a cluster, or leaves nothing behind. May skip the test class. */
  abstract T start() throws Exception;

  /** Removes what a test class left, and throws unless the cluster is then healthy. */
  abstract void reset(T cluster) throws Exception;

  /** Starts the cluster here, because JUnit reports a skip during resolution as an error. */
  @Override
  public final void beforeAll(ExtensionContext context) throws Exception {
    if (store(context).get(getClass()) == null) {
      assertThat(STARTED).as("a JVM starts each shared cluster once").doesNotContain(getClass());
      store(context).put(getClass(), start());
      STARTED.add(getClass());
    }
  }

  @Override
  public final void afterAll(ExtensionContext context) throws Exception {
    T cluster = store(context).get(getClass(), type);
    if (cluster == null || !context.getEnclosingTestClasses().isEmpty()) {
      return;
    }
    try {
      reset(cluster);
    } catch (Exception | AssertionError damage) {
      System.err.printf(
          "%s damaged the cluster of %s, which will be replaced: %s (%s)%n",
          context.getDisplayName(), getClass().getSimpleName(), damage, damage.getCause());
      store(context).remove(getClass());
      STARTED.remove(getClass());
      cluster.close();
    }
  }

  @Override
  public final boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == type;
  }

  @Override
  public final T resolveParameter(ParameterContext parameter, ExtensionContext context) {
    return Objects.requireNonNull(store(context).get(getClass(), type));
  }

  private static Store store(ExtensionContext context) {
    return context.getStore(StoreScope.LAUNCHER_SESSION, Namespace.create(SharedCluster.class));
  }
}
