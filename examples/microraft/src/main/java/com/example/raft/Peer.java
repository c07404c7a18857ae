package com.example.raft;

import io.microraft.RaftEndpoint;
import java.io.Serializable;

/** A voter, identified by its member name. */
record Peer(String name) implements RaftEndpoint, Serializable {
  @Override
  public Object getId() {
    return name;
  }
}
