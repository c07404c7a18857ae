package io.weft.overlay.agent.control;

import io.weft.gossip.transport.Channel;
import io.weft.overlay.agent.proto.RegistryMessage;
import io.weft.security.identity.NodeId;
import java.util.ArrayList;
import java.util.EnumMap;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.function.BiConsumer;
import java.util.function.Consumer;

/** Delivers inputs, signals and peer messages synchronously, in subscription order. */
public final class Bus {
  private final Map<Class<?>, List<Consumer<Object>>> subscribers = new LinkedHashMap<>();
  private final Map<RegistryMessage.BodyCase, BiConsumer<NodeId, RegistryMessage>> receivers =
      new EnumMap<>(RegistryMessage.BodyCase.class);
  private long dispatched;

  /** Subscribes to one type of {@link HostInput} or {@link Signal}. */
  public <T extends Record> void on(Class<T> type, Consumer<? super T> subscriber) {
    subscribers
        .computeIfAbsent(type, _ -> new ArrayList<>())
        .add(value -> subscriber.accept(type.cast(value)));
  }

  /** Subscribes to the messages that authenticated peers send on a channel. */
  public void onChannel(Channel channel, BiConsumer<NodeId, byte[]> receiver) {
    on(
        Signal.PeerMessage.class,
        message -> {
          if (message.channel() == channel) {
            receiver.accept(message.peer(), message.bytes());
          }
        });
  }

  /** Sets the receiver of one type of message on the registry channel. */
  public void onMessage(
      RegistryMessage.BodyCase type, BiConsumer<NodeId, RegistryMessage> receiver) {
    if (receivers.putIfAbsent(type, receiver) != null) {
      throw new IllegalStateException("two controllers receive " + type);
    }
  }

  public void publish(Signal signal) {
    dispatch(signal);
  }

  /** Fails if no controller subscribes, because the sender would wait forever. */
  public void deliver(HostInput input) {
    if (!dispatch(input)) {
      throw new IllegalStateException("no controller handles " + input.getClass().getName());
    }
  }

  /** Ignores an unknown type, which a newer peer may send. */
  public void deliver(NodeId peer, RegistryMessage message) {
    receivers.getOrDefault(message.getBodyCase(), (_, _) -> {}).accept(peer, message);
  }

  long dispatched() {
    return dispatched;
  }

  private boolean dispatch(Object value) {
    dispatched++;
    List<Consumer<Object>> all = subscribers.getOrDefault(value.getClass(), List.of());
    all.forEach(subscriber -> subscriber.accept(value));
    return !all.isEmpty();
  }
}
