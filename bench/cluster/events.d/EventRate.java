import io.weft.gossip.PeerAddress;
import io.weft.gossip.UserEvent;
import io.weft.gossip.embed.Membership;
import io.weft.security.secret.ClusterSecret;
import java.net.InetAddress;
import java.nio.ByteBuffer;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.List;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.BooleanSupplier;
import java.util.stream.LongStream;

/** One of five members on loopback sends events at a steady rate; see bench/cluster/events. */
public final class EventRate {
  private static final int MEMBERS = 5;
  private static final int PAYLOAD_BYTES = 400;

  private static final class Inbox {
    private final long[] latencyNanos;
    private volatile int received;
    private volatile int duplicates;

    Inbox(int events) {
      latencyNanos = new long[events];
    }

    synchronized void add(UserEvent event) {
      ByteBuffer payload = ByteBuffer.wrap(event.payload());
      int index = payload.getInt();
      if (latencyNanos[index] == 0) {
        latencyNanos[index] = System.nanoTime() - payload.getLong();
        received++;
      } else {
        duplicates++;
      }
    }

    LongStream latencies() {
      return Arrays.stream(latencyNanos).filter(nanos -> nanos > 0);
    }
  }

  public static void main(String[] args) throws Exception {
    int rate = Integer.parseInt(args[0]);
    int offered = rate * Integer.parseInt(args[1]);
    List<Membership> members = cluster();
    List<Inbox> inboxes = new ArrayList<>();
    for (Membership peer : members.subList(1, MEMBERS)) {
      inboxes.add(new Inbox(offered));
      peer.listenEvents(inboxes.getLast()::add);
    }
    long start = System.nanoTime();
    int accepted = offered - send(members.getFirst(), rate, offered);
    double seconds = (System.nanoTime() - start) / 1e9;
    await(() -> inboxes.stream().allMatch(inbox -> inbox.received == accepted));
    Thread.sleep(3_000); // duplicates would arrive with the last gossip
    int lost = inboxes.stream().mapToInt(inbox -> accepted - inbox.received).sum();
    int duplicates = inboxes.stream().mapToInt(inbox -> inbox.duplicates).sum();
    long[] nanos = inboxes.stream().flatMapToLong(Inbox::latencies).sorted().toArray();
    System.out.printf(
        "accepted %d (%.0f a second), refused %d, lost %d, duplicates %d%n",
        accepted, accepted / seconds, offered - accepted, lost, duplicates);
    System.out.printf(
        "latency: median %.0f ms, p99 %.0f ms%n",
        nanos[nanos.length / 2] / 1e6, nanos[(int) (nanos.length * 0.99)] / 1e6);
    System.exit(lost + duplicates == 0 ? 0 : 1);
  }

  private static List<Membership> cluster() throws Exception {
    ClusterSecret secret = ClusterSecret.generate("bench");
    PeerAddress any = new PeerAddress(InetAddress.getLoopbackAddress(), 0);
    List<Membership> all = new ArrayList<>();
    all.add(Membership.builder("m0", secret).bind(any).start());
    String seed = all.getFirst().self().address().toString();
    for (int i = 1; i < MEMBERS; i++) {
      all.add(Membership.builder("m" + i, secret).bind(any).seeds(seed).start());
    }
    await(() -> all.stream().allMatch(member -> member.members().size() == MEMBERS));
    Thread.sleep(11_000); // the links to the seed close, which leaves only UDP
    return all;
  }

  /** Returns how many events were refused. */
  private static int send(Membership sender, int rate, int events) {
    long start = System.nanoTime();
    int refused = 0;
    for (int i = 0; i < events; i++) {
      LockSupport.parkNanos(start + TimeUnit.SECONDS.toNanos(i) / rate - System.nanoTime());
      ByteBuffer payload = ByteBuffer.allocate(PAYLOAD_BYTES).putInt(i).putLong(System.nanoTime());
      try {
        sender.event("evict", payload.array());
      } catch (IllegalStateException tooFast) {
        refused++;
      }
    }
    return refused;
  }

  private static void await(BooleanSupplier condition) throws InterruptedException {
    for (int i = 0; i < 300 && !condition.getAsBoolean(); i++) {
      Thread.sleep(100);
    }
  }
}
