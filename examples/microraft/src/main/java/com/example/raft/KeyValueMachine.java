package com.example.raft;

import io.microraft.statemachine.StateMachine;
import java.io.Serializable;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.function.Consumer;

/** The replicated state: a map of strings, in which a missing key reads as empty. */
final class KeyValueMachine implements StateMachine {
  record Put(String key, String value) implements Serializable {}

  record Get(String key) implements Serializable {}

  private record NewTerm() implements Serializable {}

  private record Snapshot(Map<String, String> data) implements Serializable {}

  private final Map<String, String> data = new TreeMap<>();

  @Override
  public Object runOperation(long index, Object operation) {
    return switch (operation) {
      case Put put -> {
        data.put(put.key(), put.value());
        yield put.value();
      }
      case Get get -> data.getOrDefault(get.key(), "");
      case NewTerm term -> term;
      default -> throw new IllegalArgumentException("unknown operation " + operation);
    };
  }

  @Override
  public void takeSnapshot(long index, Consumer<Object> chunks) {
    chunks.accept(new Snapshot(new TreeMap<>(data)));
  }

  @Override
  public void installSnapshot(long index, List<Object> chunks) {
    data.clear();
    data.putAll(((Snapshot) chunks.getFirst()).data());
  }

  @Override
  public Object getNewTermOperation() {
    return new NewTerm();
  }
}
