package io.weft.overlay.service;

import com.google.protobuf.ByteString;
import com.google.protobuf.InvalidProtocolBufferException;
import io.weft.overlay.records.proto.BackendHealth;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.SortedMap;
import java.util.TreeMap;

/**
 * The record that a host gossips about one of its backends: a state for each check, by the check's
 * ID.
 *
 * @param clients those that are still connected, if it is drained
 */
public record HealthRecord(
    SortedMap<Integer, BackendState> states, List<Connections.Client> clients) {
  /** The prefix of a health record's gossip key, which the endpoint's ID follows. */
  public static final String KEY_PREFIX = "hc/";

  public static final HealthRecord NONE = new HealthRecord(Collections.emptySortedMap(), List.of());

  /** The number of checks that fit one gossip record. */
  private static final int MAX_CHECKS = 512;

  private static final List<BackendState> STATES = List.of(BackendState.values());

  public BackendState stateOf(int checkId) {
    return states.getOrDefault(checkId, BackendState.STARTING);
  }

  /**
   * The backend's state under one check. Hosts learn of a service's new check at different times.
   * Until they agree, a healthy backend stays so while it passes another check.
   */
  public BackendState stateOf(int checkId, boolean wasHealthy) {
    return wasHealthy && !states.containsKey(checkId) && states.containsValue(BackendState.HEALTHY)
        ? BackendState.HEALTHY
        : stateOf(checkId);
  }

  public byte[] encode() {
    BackendHealth.Builder proto = BackendHealth.newBuilder();
    states.entrySet().stream()
        .limit(MAX_CHECKS)
        .forEach(
            e -> proto.addChecksBuilder().setId(e.getKey()).setState(STATES.indexOf(e.getValue())));
    for (Connections.Client client : clients) {
      proto
          .addClientsBuilder()
          .setIp(ByteString.copyFrom(client.address().getAddress()))
          .setActive(client.active())
          .setIdle(client.idle());
    }
    return proto.build().toByteArray();
  }

  /** Decodes a record, omitting unreadable states, so that the backend gets no traffic. */
  public static HealthRecord decode(byte[] bytes) {
    try {
      SortedMap<Integer, BackendState> states = new TreeMap<>();
      BackendHealth proto = BackendHealth.parseFrom(bytes);
      proto.getChecksList().stream()
          .filter(check -> check.getState() >= 0 && check.getState() < STATES.size())
          .forEach(check -> states.put(check.getId(), STATES.get(check.getState())));
      List<Connections.Client> clients = new ArrayList<>();
      for (var client : proto.getClientsList().stream().limit(Connections.MAX_CLIENTS).toList()) {
        InetAddress address = InetAddress.getByAddress(client.getIp().toByteArray());
        clients.add(new Connections.Client(address, client.getActive(), client.getIdle()));
      }
      return new HealthRecord(states, clients);
    } catch (InvalidProtocolBufferException | UnknownHostException _) {
      return NONE;
    }
  }
}
