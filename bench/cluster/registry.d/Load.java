import java.util.Arrays;
import java.util.Scanner;
import java.util.logging.LogManager;

/**
 * Clients for bench/cluster/registry, each with one write under way: they write for some seconds
 * unmeasured and then for some that count. Each line that is read is one measurement: clients,
 * seconds before, seconds measured. Prints "measuring" as those begin, and then one line: writes,
 * seconds, microseconds that half and 99 of 100 writes took. Arguments: weft and the leader's
 * socket, or etcd and its address.
 */
final class Load {
  /** One connection to a system that takes writes. Calls {@link Load#done} on one thread. */
  interface Connection {
    /** Begins a write; several may be gathered until {@link #flush}. */
    void write(int client) throws Exception;

    default void flush() throws Exception {}
  }

  private long[] begun;
  private long measureNanos;
  private long endNanos;
  private int[] micros = new int[1 << 16];
  private int writes;
  private boolean measuring;
  private int busy;

  public static void main(String[] args) throws Exception {
    LogManager.getLogManager().reset();
    Load load = new Load();
    Connection connection =
        args[0].equals("weft")
            ? new WeftConnection(args[1], load)
            : new EtcdConnection(args[1], load);
    Scanner asked = new Scanner(System.in);
    while (asked.hasNext()) {
      load.start(connection, asked.nextInt(), Double.parseDouble(asked.next()), asked.nextLong());
    }
    Runtime.getRuntime().halt(0);
  }

  private void start(Connection connection, int clients, double before, long measured)
      throws Exception {
    synchronized (connection) {
      begun = new long[clients];
      busy = clients;
      writes = 0;
      measuring = false;
      measureNanos = System.nanoTime() + (long) (before * 1e9);
      endNanos = measureNanos + measured * 1_000_000_000;
      for (int client = 0; client < clients; client++) {
        begun[client] = System.nanoTime();
        connection.write(client);
      }
      connection.flush();
    }
  }

  /** This client's write is committed: the next one begins. */
  void done(int client, Connection connection) throws Exception {
    long now = System.nanoTime();
    if (measuring && now >= endNanos) {
      if (--busy == 0) {
        tell((endNanos - measureNanos) / 1e9);
      }
      return;
    }
    if (now >= measureNanos) {
      if (!measuring) {
        measuring = true;
        // Start at this write, so that even a slow, cold system completes one.
        endNanos += now - measureNanos;
        measureNanos = now;
        System.out.println("measuring");
      }
      if (writes == micros.length) {
        micros = Arrays.copyOf(micros, writes * 2);
      }
      micros[writes++] = (int) ((now - begun[client]) / 1_000);
    }
    begun[client] = now;
    connection.write(client);
  }

  private void tell(double seconds) {
    Arrays.sort(micros, 0, writes);
    System.out.printf(
        "%d %.3f %d %d%n", writes, seconds, micros[writes / 2], micros[(int) (writes * 0.99)]);
    System.out.flush();
  }

  static void failed(String why) {
    System.out.println("failed: " + why);
    Runtime.getRuntime().halt(1);
  }
}
