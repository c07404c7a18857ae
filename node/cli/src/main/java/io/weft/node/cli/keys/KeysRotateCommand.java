package io.weft.node.cli.keys;

import io.weft.node.api.ApiClient;
import io.weft.node.api.ApiException;
import io.weft.node.api.ErrorKind;
import io.weft.node.api.view.GossipKeysView;
import io.weft.node.api.view.TunnelKeyView;
import io.weft.node.api.view.TunnelRotationView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.RotationWait;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.Listings;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.Callable;
import java.util.stream.Collectors;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "rotate",
    description = {
      "Rotate gossip or tunnel keys without dropping traffic.",
      "The new gossip key is installed on all hosts and activated, then the old key is removed.",
      "Offline hosts receive it when they return. Rotate after revoking a host: it had the key.",
      "Tunnel keys are renegotiated between this host and each peer, or between all pairs of"
          + " hosts",
      "with --all-hosts. They also rotate automatically every hour."
    },
    footer = {"", "Examples:", "  weft keys rotate --gossip", "  weft keys rotate --tunnels"})
final class KeysRotateCommand implements Callable<Integer> {
  private static final String INSTALLED = "gossip key %d is installed";

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();
  @Mixin private final RotationWait wait = new RotationWait();

  @Option(names = "--gossip", description = "Rotate the gossip key.")
  private boolean gossip;

  @Option(names = "--tunnels", description = "Rotate this host's tunnel keys.")
  private boolean tunnels;

  @Option(
      names = "--all-hosts",
      description = "With --tunnels, rotate on all hosts. Requires a quorum.")
  private boolean allHosts;

  @Override
  public Integer call() throws InterruptedException {
    if (!gossip && !tunnels) {
      throw new ApiException(
          ErrorKind.USAGE, "specify which keys to rotate: --gossip, --tunnels, or both");
    }
    if (allHosts && !tunnels) {
      throw new ApiException(
          ErrorKind.USAGE,
          "--all-hosts requires --tunnels; the gossip key is always rotated on all hosts");
    }
    ApiClient client = socket.client();
    List<String> done = new ArrayList<>();
    if (gossip) {
      done.add(rotateGossip(client));
    }
    if (tunnels) {
      done.add(rotateTunnels(client));
    }
    output.print(client.keys(), () -> String.join("", done));
    return ExitCodes.DONE;
  }

  /** Reports each phase, and returns the result. */
  private String rotateGossip(ApiClient client) throws InterruptedException {
    int epoch = client.rotateGossipKey().epoch();
    if (wait.isOff()) {
      return "gossip key %d is being installed; check progress with 'weft keys'%n".formatted(epoch);
    }
    // Always reported: the phase often ends before the first poll.
    String told = INSTALLED.formatted(epoch);
    say(told);
    GossipKeysView now = client.keys().gossip();
    while (!now.phase().equals(GossipKeysView.STEADY)) {
      String step = step(epoch, now);
      if (!step.equals(told)) {
        told = step;
        say(step);
      }
      wait.pause(step);
      now = client.keys().gossip();
    }
    if (now.epoch() < epoch) {
      throw new ApiException(
          ErrorKind.REFUSED,
          "gossip key %d was abandoned because no online host has it; rotate again"
              .formatted(epoch));
    }
    return "gossip key %d is now the only key%n".formatted(epoch);
  }

  private static String step(int epoch, GossipKeysView now) {
    String what =
        now.phase().equals("installing")
            ? INSTALLED
            : "gossip key %d is active, the previous key is still accepted";
    return what.formatted(epoch)
        + (now.waitingFor().isEmpty()
            ? ""
            : "; waiting for " + String.join(", ", now.waitingFor()));
  }

  private String rotateTunnels(ApiClient client) throws InterruptedException {
    TunnelRotationView begun = allHosts ? client.beginTunnelEpoch() : client.rotateTunnelKeys();
    if (!wait.isOff()) {
      List<TunnelKeyView> old = unfinished(begun, client.keys().tunnels());
      while (!old.isEmpty()) {
        wait.pause("no new keys yet with " + peers(old));
        old = unfinished(begun, client.keys().tunnels());
      }
    }
    String done =
        "tunnel keys that are %s: %d%n"
            .formatted(wait.isOff() ? "being replaced" : "new", begun.replaced().size());
    return begun.unlinked().isEmpty()
        ? done
        : done
            + "skipped peers with no link or no keys yet: %s; they get new keys once connected%n"
                .formatted(String.join(", ", begun.unlinked()));
  }

  private static List<TunnelKeyView> unfinished(TunnelRotationView begun, List<TunnelKeyView> now) {
    return begun.replaced().stream()
        .filter(old -> now.stream().anyMatch(key -> isPending(begun.number(), old, key)))
        .toList();
  }

  /**
   * Whether a tunnel's key still awaits this rotation. A new SPI proves nothing, because it may
   * come from an exchange that began before the command.
   */
  private static boolean isPending(long rotation, TunnelKeyView old, TunnelKeyView now) {
    return now.peer().equals(old.peer()) && now.rotation() < rotation;
  }

  private static String peers(List<TunnelKeyView> keys) {
    return keys.stream().map(key -> Listings.shortId(key.peer())).collect(Collectors.joining(", "));
  }

  private void say(String line) {
    if (output.isForPeople()) {
      PrintWriter out = output.out();
      out.println(line);
      out.flush();
    }
  }
}
