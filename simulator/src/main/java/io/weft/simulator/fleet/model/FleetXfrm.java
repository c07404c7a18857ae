package io.weft.simulator.fleet.model;

import io.weft.linux.ip.IpAddress;
import io.weft.vxlan.desired.SecurityAssociation;
import io.weft.vxlan.esp.ReplayWindow;
import io.weft.vxlan.testing.ModelXfrm;
import io.weft.vxlan.xfrm.Direction;
import io.weft.vxlan.xfrm.Policy;
import io.weft.vxlan.xfrm.SaSpec;
import io.weft.vxlan.xfrm.SaState;
import io.weft.vxlan.xfrm.Xfrm;
import java.net.InetAddress;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/** A host's XFRM model. It also retains the keys, which the packet walk compares. */
public final class FleetXfrm implements Xfrm {
  private record Selector(Direction direction, InetAddress source, InetAddress destination) {}

  private record SaKey(InetAddress destination, int spi) {}

  private final Map<Selector, Policy.Rule> rules = new LinkedHashMap<>();
  private ModelXfrm model = new ModelXfrm();
  private final Map<SaKey, SaSpec> specs = new LinkedHashMap<>();

  /** Sequence state per SA, reset when the SA is removed. */
  private final Map<SaKey, ReplayWindow> sequences = new LinkedHashMap<>();

  private List<Policy> policies = List.of();
  private final SaListener listener;

  interface SaListener {
    void added(SaSpec association);
  }

  FleetXfrm(SaListener listener) {
    this.listener = listener;
  }

  /** Models a power loss. */
  void clear() {
    model = new ModelXfrm();
    specs.clear();
    rules.clear();
    sequences.clear();
    policies = List.of();
  }

  @Override
  public List<SaState> associations() {
    return model.associations();
  }

  @Override
  public List<Policy> policies() {
    return policies;
  }

  @Override
  public void add(SaSpec sa) {
    model.add(sa);
    specs.put(new SaKey(sa.destination(), sa.keys().spi()), sa);
    listener.added(sa);
  }

  @Override
  public void removeAssociation(InetAddress destination, int spi) {
    model.removeAssociation(destination, spi);
    specs.remove(new SaKey(destination, spi));
    sequences.remove(new SaKey(destination, spi));
  }

  @Override
  public void put(Policy policy) {
    model.put(policy);
    rules.clear();
    policies = model.policies();
  }

  @Override
  public void remove(Policy policy) {
    model.remove(policy);
    rules.clear();
    policies = model.policies();
  }

  @Override
  public void close() {}

  /** The association to a destination with this SPI, or null. */
  @Nullable SaSpec association(InetAddress destination, int spi) {
    return specs.get(new SaKey(destination, spi));
  }

  /** Allocates the SA's next outbound sequence number. */
  public long number(SaSpec sa) {
    ReplayWindow sent = sequence(sa);
    long next = sent.highest() + 1;
    sent.accept(next);
    return next;
  }

  /** The anti-replay check (RFC 4303, section 3.4.3). */
  public boolean takes(SaSpec sa, long number) {
    return sequence(sa).accept(number);
  }

  private ReplayWindow sequence(SaSpec sa) {
    return sequences.computeIfAbsent(
        new SaKey(sa.destination(), sa.keys().spi()), _ -> new ReplayWindow());
  }

  /** The rule for a packet to the VXLAN port; null means plaintext. */
  Policy.@Nullable Rule rule(Direction direction, InetAddress source, InetAddress destination) {
    return rules.computeIfAbsent(new Selector(direction, source, destination), this::lookUp);
  }

  private Policy.@Nullable Rule lookUp(Selector packet) {
    IpAddress source = IpAddress.of(packet.source());
    IpAddress destination = IpAddress.of(packet.destination());
    Policy.Rule found = null;
    for (Policy policy : policies) {
      if (policy.direction() == packet.direction()
          && policy.source().contains(source)
          && policy.destination().contains(destination)) {
        if (policy.rule() instanceof Policy.Protect) {
          return policy.rule();
        }
        found = policy.rule();
      }
    }
    return found;
  }

  List<SaSpec> specs() {
    return new ArrayList<>(specs.values());
  }

  public boolean has(InetAddress destination, SecurityAssociation keys) {
    SaSpec spec = association(destination, keys.spi());
    return spec != null && spec.keys().equals(keys);
  }
}
