package io.weft.node.cli.members;

import io.weft.node.api.ApiClient;
import io.weft.node.api.view.EventView;
import io.weft.node.api.view.MembersView;
import io.weft.node.cli.common.ExitCodes;
import io.weft.node.cli.common.ListOptions;
import io.weft.node.cli.common.OutputFormat;
import io.weft.node.cli.common.OutputOption;
import io.weft.node.cli.common.ResourceType;
import io.weft.node.cli.common.SocketOption;
import io.weft.node.table.HostNames;
import io.weft.node.table.Listings;
import java.io.PrintWriter;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.Callable;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.atomic.AtomicReference;
import java.util.stream.Collectors;
import org.jspecify.annotations.Nullable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

@Command(
    name = "members",
    aliases = "member",
    description = {
      "Show the cluster's members and their state.",
      "With --watch, reprints the list with the cause when a member joins, is suspected,"
          + " refutes,",
      "fails, recovers, leaves, or changes its address or labels. Simultaneous changes are"
          + " batched.",
      "Each update is one line with -o json and one document with -o yaml."
    },
    footer = {"", "Example:", "  weft members --watch"})
public final class MembersCommand implements Callable<Integer> {
  private static final String MEMBER_EVENTS = "member-";

  /** Marks the end of the stream. */
  private static final EventView END = new EventView(-1, "", "", "", "", null);

  /** Events buffered for a slow terminal before the stream blocks. */
  private static final int MAX_WAITING = 4_096;

  @Mixin private final SocketOption socket = new SocketOption();
  @Mixin private final OutputOption output = new OutputOption();
  @Mixin final ListOptions list = new ListOptions(ResourceType.MEMBER);

  @Option(
      names = {"-w", "--watch"},
      description = "Reprint the list whenever a member changes.")
  private boolean watch;

  @Override
  public Integer call() throws InterruptedException {
    ApiClient client = socket.client();
    if (watch) {
      watch(client);
    } else {
      MembersView members = client.members();
      list.print(members, output, new HostNames(members.members())::of, Listings::members);
    }
    return ExitCodes.DONE;
  }

  private void watch(ApiClient client) throws InterruptedException {
    // Subscribe before the first listing, so that no change is missed.
    List<EventView> before = client.events(0).events();
    long next = before.isEmpty() ? 0 : before.getLast().index() + 1;
    print(client.members(), "");
    BlockingQueue<EventView> events = new LinkedBlockingQueue<>(MAX_WAITING);
    AtomicReference<@Nullable RuntimeException> ended = new AtomicReference<>();
    Thread.ofVirtual().start(() -> follow(client, next, events, ended));
    boolean on = true;
    while (on && !output.out().checkError()) {
      List<EventView> come = new ArrayList<>(List.of(events.take()));
      events.drainTo(come);
      on = !come.remove(END);
      String changes =
          come.stream()
              .filter(event -> event.type().startsWith(MEMBER_EVENTS))
              .map(event -> EventsCommand.line(event) + "\n")
              .collect(Collectors.joining());
      if (!changes.isEmpty()) {
        print(client.members(), changes);
      }
    }
    RuntimeException why = ended.get();
    if (why != null) {
      throw why;
    }
  }

  private static void follow(
      ApiClient client,
      long from,
      BlockingQueue<EventView> events,
      AtomicReference<@Nullable RuntimeException> ended) {
    try {
      client.follow(from, event -> put(events, event));
    } catch (RuntimeException e) {
      ended.set(e);
    }
    put(events, END);
  }

  private static boolean put(BlockingQueue<EventView> events, EventView event) {
    try {
      events.put(event);
      return true;
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      return false;
    }
  }

  private void print(MembersView members, String change) {
    PrintWriter out = output.out();
    if (output.format() == OutputFormat.yaml) {
      out.print("---\n");
    }
    list.print(
        members,
        output,
        new HostNames(members.members())::of,
        shown -> (change.isEmpty() ? "" : "\n" + change) + Listings.members(shown));
  }
}
