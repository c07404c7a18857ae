package io.weft.overlay.registry.atomix;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.registry.atomix.proto.Frame;
import io.weft.overlay.registry.atomix.proto.MembershipCall;
import io.weft.raft.store.testing.MemoryDisk;
import io.weft.security.identity.NodeId;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Collection;
import java.util.HashSet;
import java.util.List;
import java.util.Set;
import java.util.TreeMap;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionException;
import java.util.function.BiFunction;
import org.jspecify.annotations.Nullable;

/** Engines wired by a bus in virtual time, with links that can be cut one way. */
final class VirtualCluster {
  /** A wish that a member be taken out, as it was sent. */
  record Wish(int from, NodeId to, Frame frame) {}

  /** Sees each frame with its sender, and may replace it. */
  BiFunction<Integer, Frame, Frame> tap = (_, frame) -> frame;

  final VirtualWorld world;
  final TreeMap<Integer, Node> nodes = new TreeMap<>();
  private final TreeMap<Integer, MemoryDisk> disks = new TreeMap<>();
  final TreeMap<Integer, Long> syncMillis = new TreeMap<>();
  final TreeMap<Integer, Long> linkMillis = new TreeMap<>();

  /** As under a CPU quota, a node stalls this long after every tenth task. */
  final TreeMap<Integer, Long> throttleMillis = new TreeMap<>();

  private final TreeMap<Integer, Integer> chargedSyncs = new TreeMap<>();
  private final TreeMap<Integer, Integer> tasks = new TreeMap<>();
  private final Set<String> cuts = new HashSet<>();
  private final TreeMap<String, Integer> deliveriesLeftByPath = new TreeMap<>();
  private final Set<Integer> quick = new HashSet<>();
  private int lossPercent;
  private long delayMillis;
  private int heldUpPercent;
  private long heldUpMillis;
  private final TreeMap<String, Long> heldUntilMillis = new TreeMap<>();
  final List<Wish> wishesToLeave = new ArrayList<>();
  private int deliveriesLeft = Integer.MAX_VALUE;

  VirtualCluster(long seed) {
    world = new VirtualWorld(seed);
  }

  /** What outlives a node. */
  MemoryDisk disk(int number) {
    return disks.computeIfAbsent(number, n -> new MemoryDisk("node-" + n));
  }

  /** A node that has not started. */
  Node add(int number) {
    Node node =
        new Node(
            number,
            world.runtime(() -> costMillis(number)),
            disk(number),
            (to, message) -> carry(number, to, message));
    nodes.put(number, node);
    return node;
  }

  private long costMillis(int number) {
    int syncs = disk(number).syncs() - chargedSyncs.getOrDefault(number, 0);
    chargedSyncs.put(number, disk(number).syncs());
    long stall = throttleMillis.getOrDefault(number, 0L);
    return syncs * syncMillis.getOrDefault(number, 0L)
        + (tasks.merge(number, 1, Integer::sum) % 10 == 0 ? stall : 0);
  }

  /** A cluster of voters 1 to n, grown one by one. */
  VirtualCluster grown(int n) {
    await(add(1).engine.bootstrap());
    for (int i = 2; i <= n; i++) {
      List<NodeId> voters = get(1).engine.status().voterIds();
      await(add(i).engine.join(voters));
    }
    return this;
  }

  Node get(int number) {
    Node node = nodes.get(number);
    if (node == null) {
      throw new IllegalArgumentException("no node " + number);
    }
    return node;
  }

  private static Frame parse(byte[] message) {
    try {
      return Frame.parseFrom(message);
    } catch (InvalidProtocolBufferException e) {
      throw new AssertionError(e);
    }
  }

  private void carry(int from, NodeId to, byte[] sent) {
    Frame frame = tap.apply(from, parse(sent));
    byte[] message = frame.toByteArray();
    if (frame.getMembership().getChange() == MembershipCall.Change.LEAVE) {
      wishesToLeave.add(new Wish(from, to, frame));
    }
    for (var entry : nodes.entrySet()) {
      if (entry.getValue().id.equals(to)) {
        int number = entry.getKey();
        Node target = entry.getValue();
        boolean lost = world.random().nextInt(100) < lossPercent;
        long delay =
            (quick.contains(from) || quick.contains(number) ? 0 : delayMillis)
                + Math.max(linkMillis.getOrDefault(from, 0L), linkMillis.getOrDefault(number, 0L))
                + 1
                + world.random().nextInt(3)
                + heldUp(from + ">" + number);
        if (!lost && !cuts.contains(from + ">" + number)) {
          world.after(
              delay,
              () -> {
                if (!cuts.contains(from + ">" + number)
                    && nodes.get(number) == target
                    && deliveriesLeft-- > 0
                    && isLeft(from + ">" + number)) {
                  target.engine.receive(Node.idOf(from), message);
                }
              });
        }
      }
    }
  }

  /** What follows a message that is held up waits behind it, as on a link. */
  private long heldUp(String path) {
    long now = world.nowMillis();
    if (heldUpPercent == 0) {
      return Math.max(0, heldUntilMillis.getOrDefault(path, now) - now);
    }
    long own =
        world.random().nextInt(100) < heldUpPercent ? world.random().nextLong(heldUpMillis) : 0;
    return heldUntilMillis.merge(path, now + own, Math::max) - now;
  }

  /** A cut that the links outlast: what is sent to or by this node meanwhile comes at its end. */
  void stall(int number, long millis) {
    for (int other : nodes.keySet()) {
      heldUntilMillis.put(number + ">" + other, world.nowMillis() + millis);
      heldUntilMillis.put(other + ">" + number, world.nowMillis() + millis);
    }
  }

  /** The same for one way between two. */
  void stall(int from, int to, long millis) {
    heldUntilMillis.put(from + ">" + to, world.nowMillis() + millis);
  }

  /** Sends it once more, as if it had been under way until now. */
  void send(Wish request) {
    carry(request.from(), request.to(), request.frame().toByteArray());
  }

  /** Cuts all links between these and the rest, both ways. */
  void isolate(Integer... side) {
    Set<Integer> group = Set.of(side);
    for (int a : nodes.keySet()) {
      for (int b : nodes.keySet()) {
        if (group.contains(a) != group.contains(b)) {
          cuts.add(a + ">" + b);
        }
      }
    }
  }

  /** Delivers so many more messages and then none. */
  void cutAllAfter(int messages) {
    deliveriesLeft = messages;
  }

  /** Delivers so many more messages from one to another and then none that way. */
  void cutAfter(int messages, int from, int to) {
    deliveriesLeftByPath.put(from + ">" + to, messages);
  }

  private boolean isLeft(String path) {
    Integer left = deliveriesLeftByPath.computeIfPresent(path, (p, n) -> n - 1);
    return left == null || left >= 0;
  }

  void heal() {
    cuts.clear();
    deliveriesLeftByPath.clear();
    deliveriesLeft = Integer.MAX_VALUE;
  }

  /** Each message takes so much longer. */
  void delay(long millis) {
    delayMillis = millis;
  }

  /** The delay is not for what this node sends and gets. */
  void spare(int number) {
    quick.add(number);
  }

  /** Cuts the link between these two, both ways. */
  void cut(int one, int other) {
    cuts.add(one + ">" + other);
    cuts.add(other + ">" + one);
  }

  /** So many of a hundred messages take up to so much longer. */
  void holdUp(int percent, long millis) {
    heldUpPercent = percent;
    heldUpMillis = millis;
  }

  void lose(int percent) {
    lossPercent = percent;
  }

  /** Stops a node as a crash of its process would, with nothing said to anybody. */
  void kill(int number) {
    get(number).engine.close();
    nodes.remove(number);
  }

  /** The power of all machines is cut, and comes back. */
  void cutPower() {
    List<Integer> all = List.copyOf(nodes.keySet());
    all.forEach(this::kill);
    all.forEach(number -> disk(number).losePower(world.random()));
    all.forEach(this::restart);
  }

  Node restart(int number) {
    Node node = add(number);
    await(node.engine.restart());
    return node;
  }

  /** The one leader that a majority follows, waited for. */
  Node leader() {
    assertThat(world.runUntil(() -> leaderNow(nodes.values()) != null, 30_000))
        .as("a leader within 30 virtual seconds")
        .isTrue();
    Node leader = leaderNow(nodes.values());
    if (leader == null) {
      throw new AssertionError("unreachable");
    }
    return leader;
  }

  /** The leader among these that all of them follow. */
  static @Nullable Node leaderNow(Collection<Node> among) {
    for (Node node : among) {
      boolean followed =
          among.stream()
              .allMatch(other ->
                  other.engine.status().term() == node.engine.status().term()
                      && other.engine.status().leader().filter(node.id::equals).isPresent());
      if (node.leads() && followed) {
        return node;
      }
    }
    return null;
  }

  int numberOf(Node node) {
    return nodes.entrySet().stream()
        .filter(e -> e.getValue() == node)
        .findFirst()
        .orElseThrow()
        .getKey();
  }

  String submit(Node node, String command) {
    return new String(
        await(node.engine.submit(command.getBytes(StandardCharsets.UTF_8))),
        StandardCharsets.UTF_8);
  }

  /** Runs the world until the future is done; throws what it failed with. */
  <T> T await(CompletableFuture<T> future) {
    assertThat(world.runUntil(future::isDone, 120_000)).as("done in 120 virtual s").isTrue();
    try {
      return future.join();
    } catch (CompletionException e) {
      if (e.getCause() instanceof RuntimeException cause) {
        throw cause;
      }
      throw e;
    }
  }

  /** Runs until all running nodes have the same commands; fails when they do not. */
  void converge() {
    assertThat(
            world.runUntil(
                () ->
                    nodes.values().stream().map(n -> n.machine.commands()).distinct().count() == 1,
                30_000))
        .as("all nodes have the same commands, but there are %s", states())
        .isTrue();
    world.runUntil(() -> false, 250); // an engine looks at who votes once a heartbeat
    nodes.values().forEach(node -> assertThat(node.broken).isEmpty());
  }

  List<List<String>> states() {
    return nodes.values().stream().map(n -> n.machine.commands()).toList();
  }

  void close() {
    nodes.values().forEach(node -> node.engine.close());
  }
}
