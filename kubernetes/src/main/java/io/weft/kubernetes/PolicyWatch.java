package io.weft.kubernetes;

import io.fabric8.kubernetes.api.model.KubernetesResourceList;
import io.fabric8.kubernetes.api.model.ListOptions;
import io.fabric8.kubernetes.api.model.ListOptionsBuilder;
import io.fabric8.kubernetes.api.model.networking.v1.NetworkPolicy;
import io.fabric8.kubernetes.client.KubernetesClient;
import io.fabric8.kubernetes.client.KubernetesClientException;
import io.fabric8.kubernetes.client.Watcher;
import io.fabric8.kubernetes.client.WatcherException;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import java.net.HttpURLConnection;
import java.util.Optional;
import java.util.concurrent.CountDownLatch;
import java.util.concurrent.ThreadLocalRandom;
import java.util.concurrent.TimeUnit;
import org.jspecify.annotations.Nullable;

/** Fills a {@link PolicyCache}. An informer would keep every object, at many times the size. */
final class PolicyWatch implements AutoCloseable {
  private static final long PAGE_SIZE = 100;

  /**
   * How often the watch is reopened. A watch whose server has vanished without closing it looks
   * idle.
   */
  private static final long RENEW_SECONDS = 60;

  private static final long RETRY_MILLIS = 2_000;

  private final KubernetesClient client;
  private final PolicyCache cache;
  private final Thread thread =
      Thread.ofPlatform().name("weft-policy-watch").daemon().unstarted(this::run);
  private volatile boolean current;
  private volatile @Nullable String failure;
  private volatile boolean stopped;
  private volatile boolean expired;

  PolicyWatch(KubernetesClient client, PolicyCache cache) {
    this.client = client;
    this.cache = cache;
  }

  void start() {
    thread.start();
  }

  /** Whether the cache was listed, and receives updates. */
  boolean isCurrent() {
    return current;
  }

  Optional<String> failure() {
    return Optional.ofNullable(failure);
  }

  /** Returns once the cache is at least as new as the namespace was when it was called. */
  void refresh(String namespace) {
    long seen = cache.newestVersion();
    var list = client.resources(NetworkPolicy.class).inNamespace(namespace).list();
    if (!cache.isComplete() || version(list) < seen) {
      throw new ApiException(ErrorKind.REFUSED, "this node is still listing the NetworkPolicies");
    }
    cache.replaceNamespace(
        namespace, cache.add(PolicyCache.Contents.EMPTY, list.getItems()), version(list));
  }

  private void run() {
    try {
      while (!stopped) {
        try {
          listIfNeeded();
          watch();
        } catch (RuntimeException e) {
          current = false;
          failure = Failures.describe(e);
          expired |=
              e instanceof KubernetesClientException refused
                  && refused.getCode() == HttpURLConnection.HTTP_GONE;
        }
        if (!current) {
          Thread.sleep(ThreadLocalRandom.current().nextLong(RETRY_MILLIS / 2, RETRY_MILLIS));
        }
      }
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
    }
  }

  private void listIfNeeded() {
    long seen = cache.newestVersion();
    if (seen > 0 && version(page(1, null)) < seen) {
      cache.forgetVersions();
    }
    if (!expired && cache.watchVersion() > 0) {
      return;
    }
    PolicyCache.Contents listed = PolicyCache.Contents.EMPTY;
    KubernetesResourceList<NetworkPolicy> page;
    String next = null;
    do {
      page = page(PAGE_SIZE, next);
      listed = cache.add(listed, page.getItems());
      next = page.getMetadata().getContinue();
    } while (next != null && !next.isEmpty());
    cache.replaceAll(listed, version(page));
    expired = false;
  }

  private KubernetesResourceList<NetworkPolicy> page(long limit, @Nullable String token) {
    return client
        .resources(NetworkPolicy.class)
        .inAnyNamespace()
        .list(new ListOptionsBuilder().withLimit(limit).withContinue(token).build());
  }

  private static long version(KubernetesResourceList<?> list) {
    return Long.parseLong(list.getMetadata().getResourceVersion());
  }

  private void watch() throws InterruptedException {
    // The server sends a bookmark before its timeout, and the client then reconnects.
    ListOptions options =
        new ListOptionsBuilder()
            .withResourceVersion(Long.toString(cache.watchVersion()))
            .withAllowWatchBookmarks(true)
            .withTimeoutSeconds(RENEW_SECONDS)
            .build();
    Receiver receiver = new Receiver();
    try (var _ = client.resources(NetworkPolicy.class).inAnyNamespace().watch(options, receiver)) {
      current = true;
      failure = null;
      expired = receiver.broken.await(RENEW_SECONDS, TimeUnit.SECONDS);
      current = !expired;
    }
  }

  private final class Receiver implements Watcher<NetworkPolicy> {
    final CountDownLatch broken = new CountDownLatch(1);

    @Override
    public void eventReceived(Action action, NetworkPolicy source) {
      try {
        cache.onEvent(action, source);
      } catch (RuntimeException e) {
        failure = Failures.describe(e);
        broken.countDown(); // the client would only log it, and the change would be lost
      }
    }

    @Override
    public void onClose(WatcherException cause) {
      broken.countDown();
    }
  }

  @Override
  public void close() {
    stopped = true;
    thread.interrupt();
  }
}
