package io.weft.overlay.agent;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.Descriptors.FieldDescriptor;
import io.weft.gossip.transport.Channel;
import io.weft.gossip.wire.Body;
import io.weft.overlay.agent.access.Budget;
import io.weft.overlay.agent.access.PeerRule;
import io.weft.overlay.agent.access.RpcTopic;
import io.weft.overlay.agent.paths.proto.PathMessage;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.overlay.agent.proto.RegistryMessage.BodyCase;
import io.weft.overlay.agent.proto.RelayPacket;
import io.weft.overlay.agent.proto.Rpc;
import io.weft.overlay.registry.Grant;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.AfterAll;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestInstance;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/**
 * Sends every kind of peer message from a worker and from an admin. A new kind must be listed here.
 */
@TestInstance(TestInstance.Lifecycle.PER_CLASS)
class PeerRulesTest {
  private static final int ADMIN = 2;
  private static final int WORKER = 3;

  private static final Set<Enum<?>> ADMINS_ONLY =
      Set.of(
          Channel.JOIN,
          Channel.REQUEST,
          BodyCase.ENTRIES,
          BodyCase.SNAPSHOT,
          BodyCase.STATE_HASHES,
          BodyCase.SUBMIT_REPLY,
          BodyCase.RENEWAL,
          BodyCase.FORWARDED_JOIN,
          BodyCase.FORWARDED_JOIN_REPLY,
          RpcTopic.VERIFY,
          RpcTopic.NETWORK_USE,
          RpcTopic.PORT_USE,
          RpcTopic.ADMIN_COMMAND,
          RpcTopic.FLOWS);

  private static final Set<Enum<?>> RATE_LIMITED =
      Set.of(
          Channel.RAFT,
          Channel.TUNNEL,
          BodyCase.SUBMIT,
          BodyCase.RANGE_REQUEST,
          BodyCase.WATCH,
          BodyCase.RENEWAL_REQUEST,
          BodyCase.KEYRING_ASK,
          BodyCase.KEYRING,
          BodyCase.FEED,
          BodyCase.FEED_REQUEST,
          RpcTopic.EXPLAIN,
          RpcTopic.SIGN_SVID,
          RpcTopic.DISCOVERY_LABELS,
          RpcTopic.CATCH_UP,
          RpcTopic.CONFIRM_OWNERS);

  private static final Set<Enum<?>> OPEN =
      Set.of(
          Channel.REGISTRY,
          Channel.GOSSIP,
          Channel.RELAY,
          Channel.FRAMES,
          BodyCase.HELLO,
          BodyCase.PATH,
          BodyCase.RPC,
          BodyCase.RANGE_RESPONSE,
          BodyCase.RELEASE_LINK,
          BodyCase.TUNNEL_USE,
          BodyCase.BODY_NOT_SET);

  private HostWorld world;

  @BeforeAll
  void start(@TempDir Path directory) {
    world = new HostWorld(1, directory).grown(2);
    world.joined(WORKER, 1, Grant.WORKER);
  }

  @AfterAll
  void stop() {
    world.close();
  }

  static Stream<Enum<?>> messages() {
    return Stream.<Enum<?>[]>of(Channel.values(), BodyCase.values(), RpcTopic.values())
        .flatMap(Stream::of);
  }

  @ParameterizedTest
  @MethodSource("messages")
  void everyMessageFollowsItsRule(Enum<?> kind) {
    assertThat(Stream.of(ADMINS_ONLY, RATE_LIMITED, OPEN).filter(set -> set.contains(kind)))
        .as("the rule for %s", kind)
        .hasSize(1);
    Budget budget = rule(kind).budget();
    int count = budget == null ? 3 : budget.burst() + 10;

    assertThat(refusals(ADMIN, kind, count)).isEmpty();
    List<String> refused = refusals(WORKER, kind, count);

    assertThat(refused.contains("RATE_LIMITED")).isEqualTo(RATE_LIMITED.contains(kind));
    assertThat(refused.contains("ROLE_REQUIRED")).isEqualTo(ADMINS_ONLY.contains(kind));
    if (ADMINS_ONLY.contains(kind)) {
      assertThat(world.get(1).events)
          .filteredOn(event -> event.type().equals("peer-refused"))
          .extracting(event -> event.subject() + ": " + event.cause())
          .singleElement()
          .asString()
          .startsWith("host-3 (" + world.get(3).id.shortForm() + "): ")
          .matches(".+: sending '.+' requires the admin role");
    }
  }

  /** These share the rule of the message that carries them, which a new one may not deserve. */
  @Test
  void nestedMessagesHaveBeenReviewed() {
    assertThat(PathMessage.getDescriptor().getFields())
        .extracting(FieldDescriptor::getName)
        .containsExactly("request", "response", "offer");
    assertThat(RelayPacket.PacketType.values())
        .extracting(Enum::name)
        .containsExactly(
            "UNSPECIFIED",
            "ECHO_REQUEST",
            "ECHO_REPLY",
            "GOSSIP",
            "OPEN",
            "DATA",
            "RESET",
            "DISCOVERY_REQUEST",
            "DISCOVERY_REPLY",
            "UNRECOGNIZED");
    assertThat(Body.class.getPermittedSubclasses())
        .extracting(Class::getSimpleName)
        .containsExactlyInAnyOrder(
            "Ping",
            "Ack",
            "Nack",
            "PingRequest",
            "News",
            "Digest",
            "Summary",
            "Reply",
            "Holdings",
            "OfEvents",
            "Delta");
  }

  private static PeerRule rule(Enum<?> kind) {
    return switch (kind) {
      case Channel channel -> PeerRule.of(channel);
      case RpcTopic topic -> PeerRule.of(topic);
      default -> PeerRule.of((BodyCase) kind);
    };
  }

  /** The counters of host 1 that the messages raise. */
  private List<String> refusals(int sender, Enum<?> kind, int count) {
    SimHost receiver = world.get(1);
    world.run(2_000);
    receiver.events.clear();
    Map<String, Long> before = receiver.core().rejected();
    byte[] message = example(kind).toByteArray();
    for (int i = 0; i < count; i++) {
      world.network.sendBetween(
          world.get(sender),
          receiver,
          kind instanceof Channel channel ? channel : Channel.REGISTRY,
          message);
    }
    world.run(10);
    Map<String, Long> after = receiver.core().rejected();
    return Stream.of("ROLE_REQUIRED", "RATE_LIMITED")
        .filter(cause -> !Objects.equals(before.get(cause), after.get(cause)))
        .toList();
  }

  private static RegistryMessage example(Enum<?> kind) {
    RegistryMessage.Builder message = RegistryMessage.newBuilder();
    if (kind instanceof RpcTopic topic) {
      message.setRpc(Rpc.newBuilder().setTopic(topic.wireName()));
    } else if (kind instanceof BodyCase body && body != BodyCase.BODY_NOT_SET) {
      FieldDescriptor field = RegistryMessage.getDescriptor().findFieldByNumber(body.getNumber());
      message.setField(field, message.getField(field));
    }
    return message.build();
  }
}
