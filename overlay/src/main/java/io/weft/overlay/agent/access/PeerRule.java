package io.weft.overlay.agent.access;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.registry.Role;
import org.jspecify.annotations.Nullable;

/**
 * The authorization table for everything that arrives on a link. No switch has a default, so a new
 * channel, message or topic does not compile without a rule.
 *
 * @param role the least role of the sender
 * @param budget what each message costs a worker
 */
public record PeerRule(Role role, @Nullable Budget budget) {
  private static final PeerRule ADMINS = new PeerRule(Role.ADMIN, null);
  private static final PeerRule MEMBERS = new PeerRule(Role.WORKER, null);

  private static PeerRule limited(Budget budget) {
    return new PeerRule(Role.WORKER, budget);
  }

  public static PeerRule of(Channel channel) {
    return switch (channel) {
      case REGISTRY -> MEMBERS; // by message, below
      case GOSSIP -> MEMBERS; // GossipController charges by size, and limits its claims
      case RELAY -> MEMBERS; // Forwarder charges what it passes on
      case FRAMES -> MEMBERS; // the data plane filters and polices them
      case RAFT -> limited(Budget.REQUESTS); // EngineController lets a former voter only leave
      case TUNNEL -> limited(Budget.COSTLY_MESSAGES);
      case JOIN, REQUEST -> ADMINS; // unused between agents
    };
  }

  public static PeerRule of(RegistryMessage.BodyCase message) {
    return switch (message) {
      case ENTRIES, SNAPSHOT, STATE_HASHES, SUBMIT_REPLY, RENEWAL -> ADMINS;
      case FORWARDED_JOIN, FORWARDED_JOIN_REPLY -> ADMINS; // a join reveals its token
      case SUBMIT -> limited(Budget.REQUESTS); // each command has its own rule
      case RANGE_REQUEST -> limited(Budget.REQUESTS); // only for a network in scope
      case WATCH, FEED_REQUEST, RENEWAL_REQUEST, KEYRING_ASK -> limited(Budget.COSTLY_MESSAGES);
      case KEYRING -> limited(Budget.COSTLY_MESSAGES); // only keys that the registry lists
      case FEED -> limited(Budget.FEED_BATCHES); // signed by a voter
      case HELLO -> MEMBERS; // a worker's neither stops a leader nor moves a voter
      case PATH -> MEMBERS; // see ProbeAuthenticator
      case RPC -> MEMBERS; // by topic, below
      case RANGE_RESPONSE, RELEASE_LINK, TUNNEL_USE -> MEMBERS; // about the sender only
      case BODY_NOT_SET -> MEMBERS; // a newer peer's, and ignored
    };
  }

  public static PeerRule of(RpcTopic topic) {
    return switch (topic) {
      case VERIFY, FLOWS, NETWORK_USE, PORT_USE, ADMIN_COMMAND -> ADMINS;
      case EXPLAIN -> limited(Budget.COSTLY_MESSAGES); // only for a network in scope
      case SIGN_SVID -> limited(Budget.COSTLY_MESSAGES); // only for an identity that names it
      case CATCH_UP -> limited(Budget.COSTLY_MESSAGES); // every member has the whole registry
      case DISCOVERY_LABELS -> limited(Budget.REQUESTS); // only for a network in scope
      case CONFIRM_OWNERS -> limited(Budget.REQUESTS); // about the sender's endpoints only
    };
  }
}
