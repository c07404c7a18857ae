package io.weft.gossip.core;

import io.weft.gossip.GossipConfig;
import io.weft.gossip.PeerAddress;
import io.weft.gossip.wire.Body;
import io.weft.gossip.wire.GossipCodec;
import io.weft.gossip.wire.MemberItem;
import io.weft.security.identity.NodeId;
import java.util.List;
import java.util.TreeSet;
import java.util.random.RandomGenerator;
import org.jspecify.annotations.Nullable;

/**
 * Builds messages, piggybacks updates, and sends them by datagram or link.
 */
final class Outbox {
  /**
   * Maximum message size over a link; the receiver requests any remainder.
   */
  static final int LINK_BUDGET_BYTES = 1 << 20;

  private final GossipConfig config;
  private final Members members;
  private final News news;
  private final Agenda agenda;
  private final GossipCodec codec;
  private final TreeSet<NodeId> links = new TreeSet<>();

  Outbox(GossipConfig config, GossipCodec codec, Members members, News news, Agenda agenda) {
    this.config = config;
    this.codec = codec;
    this.members = members;
    this.news = news;
    this.agenda = agenda;
  }

  void linkUp(NodeId peer) {
    links.add(peer);
  }

  void linkDown(NodeId peer) {
    links.remove(peer);
  }

  /** A random linked member that is present, or null. */
  @Nullable MemberEntry anyLinked(RandomGenerator random) {
    List<MemberEntry> linked =
        links.stream().map(members::get).filter(entry -> entry != null && entry.present()).toList();
    return linked.isEmpty() ? null : linked.get(random.nextInt(linked.size()));
  }

  boolean linked(NodeId peer) {
    return links.contains(peer);
  }

  /**
   * Sends a datagram-sized message with piggybacked updates, {@code first} ahead of the others.
   */
  void send(
      Turn turn, Route route, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    MemberEntry known = receiver == null ? null : members.get(receiver);
    send(turn, route, receiver, members.own().itemFor(known), body, first);
  }

  void send(Turn turn, Route route, MemberEntry to, Body body, @Nullable MemberItem first) {
    send(turn, route, to.id(), members.own().itemFor(to), body, first);
  }

  /**
   * Like {@link #send}, but always includes this node's item.
   */
  void introduce(
      Turn turn, Route route, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    send(turn, route, receiver, members.self(), body, first);
  }

  private void send(
      Turn turn,
      Route route,
      @Nullable NodeId receiver,
      @Nullable MemberItem self,
      Body body,
      @Nullable MemberItem first) {
    Draft draft = new Draft(codec, self, body, config.datagramBudgetBytes());
    if (first != null) {
      draft.addFirst(first);
    }
    if (agenda.tidings()) {
      news.fill(draft, receiver, members.clusterSize(), !links.isEmpty());
    }
    transmit(turn, route, receiver, draft.encode(body));
  }

  /**
   * Sends the body without updates or this node's item, since it may fill a datagram.
   */
  void sendAlone(Turn turn, MemberEntry to, Body body) {
    Draft draft = new Draft(codec, null, body, budgetBytes(to.id()));
    transmit(turn, routeTo(to), to.id(), draft.encode(body));
  }

  void datagram(
      Turn turn, PeerAddress to, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    send(turn, new Route.Datagram(to), receiver, body, first);
  }

  void datagram(Turn turn, MemberEntry to, Body body, @Nullable MemberItem first) {
    // Pings stay on UDP, to notice when it works again.
    boolean blocked = to.linkOnly && !(body instanceof Body.Ping);
    send(turn, blocked ? routeTo(to) : new Route.Datagram(to.item.address()), to, body, first);
  }

  /** Encodes a message without updates, because it may never be sent. */
  byte[] encode(Body body, @Nullable MemberItem first) {
    Draft draft = new Draft(codec, members.self(), body, config.datagramBudgetBytes());
    if (first != null) {
      draft.addFirst(first);
    }
    return draft.encode(body);
  }

  /**
   * Sends the items that fit one datagram, without affecting transmit counts.
   */
  void announce(Turn turn, List<MemberEntry> to, List<MemberItem> items) {
    Body body = new Body.News();
    Draft draft = new Draft(codec, null, body, config.datagramBudgetBytes());
    items.forEach(draft::add);
    byte[] message = draft.encode(body);
    to.forEach(member -> turn.out().sendDatagram(member.id(), member.item.address(), message));
  }

  /**
   * Prefers the link, since a path may drop all datagrams.
   */
  Route routeTo(MemberEntry peer) {
    return route(peer.id(), peer.item.address());
  }

  private Route route(NodeId receiver, PeerAddress address) {
    return linked(receiver) ? new Route.Link(receiver) : new Route.Datagram(address);
  }

  /** An empty message with the largest budget for this receiver. */
  Draft draft(NodeId receiver, Body body) {
    return new Draft(codec, members.self(), body, budgetBytes(receiver));
  }

  int budgetBytes(NodeId receiver) {
    return linked(receiver) ? LINK_BUDGET_BYTES : config.datagramBudgetBytes();
  }

  /**
   * Sends a message built with {@link #draft}, over the link if there is one.
   */
  void sendDraft(Turn turn, NodeId receiver, PeerAddress address, Draft draft, Body body) {
    transmit(turn, route(receiver, address), receiver, draft.encode(body));
  }

  private static void transmit(Turn turn, Route route, @Nullable NodeId receiver, byte[] bytes) {
    switch (route) {
      case Route.Datagram d -> {
        if (receiver == null) {
          turn.out().sendDatagram(d.from(), bytes);
        } else {
          turn.out().sendDatagram(receiver, d.from(), bytes);
        }
      }
      case Route.Link l -> turn.out().sendLink(l.peer(), bytes);
    }
  }
}
