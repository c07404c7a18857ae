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

/** Builds messages, piggybacks updates, and sends them by datagram or link. */
final class Outbox {
  /** Maximum message size over a link; the receiver requests any remainder. */
  static final int LINK_BUDGET_BYTES = 1 << 20;

  private final GossipConfig config;
  private final Members members;
  private final Disseminator updates;
  private final Schedule schedule;
  private final GossipCodec codec;
  private final TreeSet<NodeId> links = new TreeSet<>();

  Outbox(
      GossipConfig config,
      GossipCodec codec,
      Members members,
      Disseminator updates,
      Schedule schedule) {
    this.config = config;
    this.codec = codec;
    this.members = members;
    this.updates = updates;
    this.schedule = schedule;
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

  /** Sends a datagram-sized message with piggybacked updates, {@code first} ahead of the others. */
  void send(
      Step step, Route route, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    MemberEntry known = receiver == null ? null : members.get(receiver);
    send(step, route, receiver, members.local().itemFor(known), body, first);
  }

  void send(Step step, Route route, MemberEntry to, Body body, @Nullable MemberItem first) {
    send(step, route, to.id(), members.local().itemFor(to), body, first);
  }

  /** Like {@link #send}, but always includes this node's item. */
  void introduce(
      Step step, Route route, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    send(step, route, receiver, members.self(), body, first);
  }

  private void send(
      Step step,
      Route route,
      @Nullable NodeId receiver,
      @Nullable MemberItem self,
      Body body,
      @Nullable MemberItem first) {
    MessageBuilder draft = new MessageBuilder(codec, self, body, datagramBytes());
    if (first != null) {
      draft.addFirst(first);
    }
    if (schedule.hasGossip()) {
      updates.fill(draft, receiver, members.clusterSize(), !links.isEmpty());
    }
    transmit(step, route, receiver, draft.encode(body));
  }

  /**
   * Sends a body that may fill the whole datagram, so it omits the piggybacked updates and the
   * sender's own member item.
   */
  void sendAlone(Step step, MemberEntry to, Body body) {
    MessageBuilder draft = new MessageBuilder(codec, null, body, budgetBytes(to.id()));
    transmit(step, routeTo(to), to.id(), draft.encode(body));
  }

  void datagram(
      Step step, PeerAddress to, @Nullable NodeId receiver, Body body, @Nullable MemberItem first) {
    send(step, new Route.Datagram(to), receiver, body, first);
  }

  void datagram(Step step, MemberEntry to, Body body, @Nullable MemberItem first) {
    // Pings stay on UDP, to notice when it works again.
    boolean blocked = to.linkOnly && !(body instanceof Body.Ping);
    send(step, blocked ? routeTo(to) : new Route.Datagram(to.item.address()), to, body, first);
  }

  /** Encodes a message without updates, because it may never be sent. */
  byte[] encode(Body body, @Nullable MemberItem first) {
    MessageBuilder draft = new MessageBuilder(codec, members.self(), body, datagramBytes());
    if (first != null) {
      draft.addFirst(first);
    }
    return draft.encode(body);
  }

  /** Sends the items that fit one datagram, without affecting transmit counts. */
  void announce(Step step, List<MemberEntry> to, List<MemberItem> items) {
    Body body = new Body.News();
    MessageBuilder draft = new MessageBuilder(codec, null, body, datagramBytes());
    items.forEach(draft::add);
    byte[] message = draft.encode(body);
    to.forEach(member -> step.out().sendDatagram(member.id(), member.item.address(), message));
  }

  /** Prefers the link, since a path may drop all datagrams. */
  Route routeTo(MemberEntry peer) {
    return route(peer.id(), peer.item.address());
  }

  private Route route(NodeId receiver, PeerAddress address) {
    return linked(receiver) ? new Route.Link(receiver) : new Route.Datagram(address);
  }

  /** An empty message with the largest budget for this receiver. */
  MessageBuilder draft(NodeId receiver, Body body) {
    return new MessageBuilder(codec, members.self(), body, budgetBytes(receiver));
  }

  int datagramBytes() {
    return config.datagramBudgetBytes()
        - (members.self().attestation() == null ? 0 : GossipEffects.SENDER_TAG_BYTES);
  }

  int budgetBytes(NodeId receiver) {
    return linked(receiver) ? LINK_BUDGET_BYTES : datagramBytes();
  }

  /** Sends a message built with {@link #draft}, over the link if there is one. */
  void sendDraft(Step step, NodeId receiver, PeerAddress address, MessageBuilder draft, Body body) {
    transmit(step, route(receiver, address), receiver, draft.encode(body));
  }

  private static void transmit(Step step, Route route, @Nullable NodeId receiver, byte[] bytes) {
    switch (route) {
      case Route.Datagram d -> {
        if (receiver == null) {
          step.out().sendDatagram(d.from(), bytes);
        } else {
          step.out().sendDatagram(receiver, d.from(), bytes);
        }
      }
      case Route.Link l -> step.out().sendLink(l.peer(), bytes);
    }
  }
}
