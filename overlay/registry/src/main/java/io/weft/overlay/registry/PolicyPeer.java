package io.weft.overlay.registry;

import io.weft.linux.ip.IpAddress;
import io.weft.linux.ip.IpPrefix;
import io.weft.vxlan.desired.DomainPeer;
import io.weft.vxlan.desired.IpBlock;
import java.util.ArrayList;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The other end of the connections that a rule allows. */
public sealed interface PolicyPeer {
  /** Endpoints of the policy's network that match both selectors; one may be absent. */
  record Endpoints(@Nullable LabelSelector pods, @Nullable LabelSelector namespaces)
      implements PolicyPeer {
    /** Both selectors as one, over {@link PolicyLabels#inNetwork}. */
    public LabelSelector selector() {
      LabelSelector own = Objects.requireNonNullElse(pods, LabelSelector.ALL);
      if (namespaces == null) {
        return own;
      }
      List<LabelSelector.Expression> all = new ArrayList<>(own.expressions());
      namespaces
          .labels()
          .forEach((key, value) ->
              all.add(
                  new LabelSelector.Expression(
                      PolicyLabels.NAMESPACE + key, LabelSelector.Operator.IN, List.of(value))));
      namespaces
          .expressions()
          .forEach(e ->
              all.add(
                  new LabelSelector.Expression(
                      PolicyLabels.NAMESPACE + e.key(), e.operator(), e.values())));
      return new LabelSelector(own.labels(), all);
    }

    @Override
    public String toString() {
      return Objects.requireNonNullElse(pods, LabelSelector.ALL)
          + (namespaces == null || namespaces.equals(LabelSelector.ALL)
              ? ""
              : " in namespace " + namespaces);
    }
  }

  /** Addresses, inside the network or outside it. */
  record Addresses(IpBlock block) implements PolicyPeer {
    /** A block's exceptions share one nftables rule, which has at most 128 expressions. */
    private static final int MAX_EXCEPTIONS = 100;

    public Addresses {
      IpPrefix cidr = block.cidr();
      if (!IpAddress.of(cidr.base().toInetAddress()).equals(cidr.base())) {
        throw new IllegalArgumentException("'cidr' is IPv4 mapped into IPv6: write it as IPv4");
      }
      if (block.except().size() > MAX_EXCEPTIONS) {
        throw new IllegalArgumentException(
            "'except' has at most " + MAX_EXCEPTIONS + " entries; split the ipBlock");
      }
      for (IpPrefix hole : block.except()) {
        if (!cidr.contains(hole) || hole.length() == cidr.length()) {
          throw new IllegalArgumentException(
              "except " + hole + " must be a smaller range inside " + cidr);
        }
      }
    }

    @Override
    public String toString() {
      return block.toString();
    }
  }

  /** Outside addresses that the endpoint has resolved from a name. Only for egress. */
  record Domain(DomainPeer domain) implements PolicyPeer {
    @Override
    public String toString() {
      return domain.pattern();
    }
  }

  /** The host that the selected endpoint runs on. Only in Weft's own format. */
  record OwnHost() implements PolicyPeer {
    @Override
    public String toString() {
      return "host";
    }
  }

  /**
   * The peer with these parts.
   *
   * @throws IllegalArgumentException unless there are either selectors or a block
   */
  static PolicyPeer of(
      @Nullable LabelSelector pods, @Nullable LabelSelector namespaces, @Nullable IpBlock block) {
    if ((pods == null && namespaces == null) == (block == null)) {
      throw new IllegalArgumentException(
          "a peer has either an ipBlock, or one or both of podSelector and namespaceSelector; {} selects all");
    }
    return block != null ? new Addresses(block) : new Endpoints(pods, namespaces);
  }
}
