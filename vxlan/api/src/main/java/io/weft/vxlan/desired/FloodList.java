package io.weft.vxlan.desired;

import io.weft.collect.PersistentMap;
import io.weft.linux.ip.AddressOrder;
import java.net.InetAddress;
import java.util.AbstractList;
import java.util.Iterator;
import java.util.RandomAccess;
import org.jspecify.annotations.Nullable;

/**
 * An immutable, sorted list of distinct addresses. Its versions share structure, so an update or a
 * comparison does not visit every address.
 */
public final class FloodList extends AbstractList<InetAddress> implements RandomAccess {
  public static final FloodList EMPTY = new FloodList(PersistentMap.empty(AddressOrder.BY_OCTETS));

  private final PersistentMap<InetAddress, Boolean> addresses;

  private FloodList(PersistentMap<InetAddress, Boolean> addresses) {
    this.addresses = addresses;
  }

  public FloodList with(InetAddress address) {
    return new FloodList(addresses.with(address, true));
  }

  public FloodList without(InetAddress address) {
    return new FloodList(addresses.without(address));
  }

  @Override
  public InetAddress get(int index) {
    return addresses.keyAt(index);
  }

  @Override
  public int size() {
    return addresses.size();
  }

  @Override
  public boolean contains(@Nullable Object other) {
    return other instanceof InetAddress address && addresses.containsKey(address);
  }

  @Override
  public Iterator<InetAddress> iterator() {
    return addresses.keySet().iterator();
  }

  @Override
  public boolean equals(@Nullable Object other) {
    return other instanceof FloodList list ? addresses.equals(list.addresses) : super.equals(other);
  }

  @Override
  public int hashCode() {
    return super.hashCode();
  }
}
