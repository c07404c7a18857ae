package io.weft.simulator.application;

import java.lang.reflect.Field;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;

/** The JDK methods through which code can leave virtual time or hide a failure. */
enum JdkCall {
  OR_TIMEOUT("util.concurrent.CompletableFuture orTimeout"),
  COMPLETE_ON_TIMEOUT("util.concurrent.CompletableFuture completeOnTimeout"),
  JOIN("util.concurrent.CompletableFuture waitingGet"),
  TIMED_GET("util.concurrent.CompletableFuture timedGet"),
  STAGE_FAILED("util.concurrent.CompletableFuture encodeThrowable"),
  DELAYED_EXECUTE("util.concurrent.CompletableFuture$DelayedExecutor execute nanoDelay executor"),
  FORK_JOIN_EXECUTE("util.concurrent.ForkJoinPool execute"),
  POLL(
      "util.concurrent.CompletableFuture isDone|getNow",
      "util.concurrent.FutureTask isDone",
      "lang.Thread yield"),
  SLEEP("lang.Thread sleepNanos"),
  START_THREAD("lang.Thread start", "lang.VirtualThread start"),
  USE_POOL(
      "util.concurrent.ThreadPoolExecutor execute",
      "util.concurrent.ThreadPerTaskExecutor start",
      "util.concurrent.ForkJoinPool poolSubmit|externalSubmit",
      "util.concurrent.ForkJoinTask fork"),
  USE_TIMER(
      "util.Timer sched",
      "util.concurrent.ScheduledThreadPoolExecutor delayedExecute",
      "util.concurrent.ForkJoinPool scheduleDelayedTask"),
  WAIT(
      "lang.Object wait",
      "util.concurrent.locks.AbstractQueuedSynchronizer$ConditionObject await\\w*"),
  PARK("util.concurrent.locks.LockSupport park\\w*");

  @SuppressWarnings("ImmutableEnumChecker") // List.of
  private final List<String> targets;

  /** Each target is a class below {@code java}, a pattern of method names, and fields to pass. */
  JdkCall(String... targets) {
    this.targets = List.of(targets);
  }

  static Map<Class<?>, List<JdkHooks.Site>> sites() throws ReflectiveOperationException {
    Map<Class<?>, List<JdkHooks.Site>> sites = new LinkedHashMap<>();
    for (JdkCall call : values()) {
      for (String target : call.targets) {
        List<String> words = List.of(target.split(" "));
        Class<?> owner = Class.forName("java." + words.getFirst(), false, null);
        List<Field> fields = new ArrayList<>();
        for (String field : words.subList(2, words.size())) {
          fields.add(owner.getDeclaredField(field));
        }
        sites
            .computeIfAbsent(owner, _ -> new ArrayList<>())
            .add(new JdkHooks.Site(call.name(), "(" + words.get(1) + ")\\(.*", fields));
      }
    }
    return sites;
  }
}
