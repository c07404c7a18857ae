package io.weft.lab;

/** Traffic from one host to another; hosts are numbered from 1. */
public record Direction(int from, int to) implements Comparable<Direction> {
  @Override
  public int compareTo(Direction other) {
    int byFrom = Integer.compare(from, other.from);
    return byFrom != 0 ? byFrom : Integer.compare(to, other.to);
  }
}
