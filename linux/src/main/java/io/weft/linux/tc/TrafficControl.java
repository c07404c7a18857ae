package io.weft.linux.tc;

import io.weft.linux.ffi.Errno;
import io.weft.linux.ffi.KernelModules;
import io.weft.linux.ip.MacAddress;
import io.weft.linux.netlink.Attributes;
import io.weft.linux.netlink.MessageWriter;
import io.weft.linux.netlink.Netlink;
import io.weft.linux.netlink.NetlinkException;
import io.weft.linux.netlink.NetlinkMessage;
import io.weft.linux.netlink.NetlinkSocket;
import java.nio.ByteBuffer;
import java.nio.ByteOrder;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;

/**
 * The part of tc(8) that shaping needs, in the opening thread's network namespace. Devices are
 * given by index. A refused request throws {@link NetlinkException}.
 */
public final class TrafficControl implements AutoCloseable {
  public static final String IFB = "ifb";
  public static final String CLSACT = "clsact";

  private static final int RTM_NEWLINK = 16;
  private static final int RTM_NEWQDISC = 36;
  private static final int RTM_DELQDISC = 37;
  private static final int RTM_GETQDISC = 38;
  private static final int RTM_NEWTCLASS = 40;
  private static final int RTM_NEWTFILTER = 44;
  private static final int RTM_DELTFILTER = 45;
  private static final int RTM_GETTFILTER = 46;
  private static final int IFINFOMSG_BYTES = 16;
  private static final int IFLA_ADDRESS = 1;
  private static final int IFLA_IFNAME = 3;
  private static final int IFLA_LINKINFO = 18;
  private static final int IFLA_INFO_KIND = 1;
  private static final int TCMSG_BYTES = 20;
  private static final int TC_H_ROOT = 0xffff_ffff;
  private static final int TC_H_CLSACT = 0xffff_fff1;
  private static final int CLSACT_HANDLE = 0xffff_0000;
  private static final int TCA_KIND = 1;
  static final int TCA_OPTIONS = 2;
  private static final int TCA_TBF_PARMS = 1;
  private static final int TCA_TBF_RATE64 = 4;
  private static final int TCA_TBF_BURST = 6;
  private static final int TC_LINKLAYER_ETHERNET = 1;
  private static final int TCA_HTB_PARMS = 1;
  private static final int TCA_HTB_RATE64 = 6;
  private static final int TCA_HTB_CEIL64 = 7;

  /** A rate at which a packet takes less than a nanosecond, so a class never runs out of tokens. */
  private static final long UNLIMITED_BYTES_PER_SECOND = 1L << 50;

  private static final int BUFFER_TICKS = 1 << 20;
  private static final int TCA_U32_CLASSID = 1;
  private static final int TCA_U32_SEL = 5;
  private static final int TCA_U32_ACT = 7;
  private static final int TC_U32_TERMINAL = 1;
  private static final int FIRST_ACTION = 1;
  private static final int TCA_MIRRED_PARMS = 2;
  private static final int TCA_EGRESS_REDIR = 1;
  private static final int TC_ACT_STOLEN = 4;
  private static final short ETH_P_ALL = 0x0003;
  private static final short ETH_P_IP = 0x0800;
  private static final short ETH_P_IPV6 = (short) 0x86dd;
  private static final int CREATE = Netlink.ACK | Netlink.CREATE;

  /** A hook of the clsact qdisc, named from the device's point of view. */
  public enum Hook {
    INGRESS(0xffff_fff2),
    EGRESS(0xffff_fff3);

    private final int parent;

    Hook(int parent) {
      this.parent = parent;
    }
  }

  /** A filter's position. */
  public record Slot(int device, Hook hook, int priority) {}

  /** A filter that redirects every packet. Its target is 0 once that device has been deleted. */
  public record Redirect(int handle, int target) {}

  /** A class of a qdisc, where a child qdisc can be attached. */
  public record Site(int device, int classId) {}

  public record Qdisc(String kind, int handle, Attributes attributes) {
    /** The settings of a kind that has them as nested attributes. */
    Attributes options() {
      return attributes.nested(TCA_OPTIONS);
    }

    /**
     * Whether the qdisc has these settings. Ignores the burst, which the kernel reports only as a
     * rounded time.
     */
    public boolean matches(TokenBucket bucket) {
      ByteBuffer settings = kind.equals("tbf") ? options().find(TCA_TBF_PARMS) : null;
      if (settings == null) {
        return false;
      }
      ByteBuffer rate64 = options().find(TCA_TBF_RATE64);
      long rate = rate64 == null ? Integer.toUnsignedLong(settings.getInt(8)) : rate64.getLong(0);
      return rate == bucket.bytesPerSecond() && settings.getInt(24) == bucket.queueBytes();
    }
  }

  /** Each device's root qdisc, the kind of its clsact or ingress qdisc, and all other qdiscs. */
  public record Qdiscs(
      Map<Integer, Qdisc> roots, Map<Integer, String> hooks, Map<Site, Qdisc> children) {}

  private final NetlinkSocket socket = NetlinkSocket.open(Netlink.PROTOCOL_ROUTE);

  /** Lists the qdiscs in mutable maps, which are empty on a kernel without traffic control. */
  public Qdiscs qdiscs() {
    Qdiscs found = new Qdiscs(new TreeMap<>(), new TreeMap<>(), new HashMap<>());
    for (NetlinkMessage message : dump(RTM_GETQDISC, 0, 0, 0)) {
      Attributes all = message.attributes(TCMSG_BYTES);
      String kind = all.string(TCA_KIND, "");
      int device = message.payload().getInt(4);
      int parent = message.payload().getInt(12);
      Qdisc qdisc = new Qdisc(kind, message.payload().getInt(8), all);
      if (parent == TC_H_CLSACT) {
        found.hooks.put(device, kind);
      } else if (parent == TC_H_ROOT) {
        found.roots.put(device, qdisc);
      } else {
        found.children.put(new Site(device, parent), qdisc);
      }
    }
    return found;
  }

  /** Creates an IFB device, down. Given a MAC address, udev does not replace it. */
  public void createIfb(String name) {
    MessageWriter request = new MessageWriter(RTM_NEWLINK, CREATE | Netlink.EXCLUSIVE);
    request.zeros(IFINFOMSG_BYTES).attributeString(IFLA_IFNAME, name);
    int info = request.attribute(IFLA_ADDRESS, MacAddress.random().octets()).begin(IFLA_LINKINFO);
    create(request.attributeString(IFLA_INFO_KIND, IFB).end(info), IFB);
  }

  /** Replaces the root qdisc, or updates it in place if it has this handle. */
  public void putRoot(int device, int handle, TokenBucket bucket) {
    MessageWriter request =
        message(RTM_NEWQDISC, CREATE | Netlink.REPLACE, device, handle, TC_H_ROOT, 0);
    int options = request.attributeString(TCA_KIND, "tbf").begin(TCA_OPTIONS);
    // struct tc_tbf_qopt: the rate, no peak rate, the limit, and times that TCA_TBF_BURST
    // overrides.
    int settings = request.begin(TCA_TBF_PARMS);
    request.u8(0).u8(TC_LINKLAYER_ETHERNET).zeros(6);
    request.u32((int) Math.min(bucket.bytesPerSecond(), 0xffff_ffffL));
    request.zeros(12).u32(bucket.queueBytes()).zeros(8).end(settings);
    int rate = request.begin(TCA_TBF_RATE64);
    request.u64(bucket.bytesPerSecond()).end(rate);
    create(request.attributeU32(TCA_TBF_BURST, bucket.burstBytes()).end(options), "sch_tbf");
  }

  /**
   * Replaces a class's qdisc, or updates it in place if it has this handle. With the handle 0, it
   * is updated if it is of this kind. A kind that the kernel lacks fails with {@code ENOENT}.
   */
  public void putQueue(Site site, int handle, QueueKind kind) {
    MessageWriter request =
        message(RTM_NEWQDISC, CREATE | Netlink.REPLACE, site.device, handle, site.classId, 0);
    int options = request.attributeString(TCA_KIND, kind.name()).begin(TCA_OPTIONS);
    kind.write(request);
    socket.execute(request.end(options));
  }

  /** Adds or updates an HTB class that sends this many bytes in each turn, at any rate. */
  public void putUnlimitedClass(Site site, int quantumBytes) {
    MessageWriter request =
        message(RTM_NEWTCLASS, CREATE, site.device, site.classId, site.classId & 0xffff_0000, 0);
    int options = request.attributeString(TCA_KIND, "htb").begin(TCA_OPTIONS);
    // struct tc_htb_opt: the rate, the ceiling, their buffers, the quantum, level and priority.
    int settings = request.begin(TCA_HTB_PARMS);
    request.u8(0).u8(TC_LINKLAYER_ETHERNET).zeros(6).u32(-1);
    request.u8(0).u8(TC_LINKLAYER_ETHERNET).zeros(6).u32(-1);
    request.u32(BUFFER_TICKS).u32(BUFFER_TICKS).u32(quantumBytes).zeros(8).end(settings);
    for (int type : List.of(TCA_HTB_RATE64, TCA_HTB_CEIL64)) {
      int rate = request.begin(type);
      request.u64(UNLIMITED_BYTES_PER_SECOND).end(rate);
    }
    socket.execute(request.end(options));
  }

  /** Counts the u32 filters of the qdisc with this handle. */
  public long classifiers(int device, int handle) {
    return dump(RTM_GETTFILTER, device, handle, 0).stream()
        .map(message -> message.attributes(TCMSG_BYTES))
        .filter(all -> all.string(TCA_KIND, "").equals("u32"))
        .filter(all -> all.nested(TCA_OPTIONS).find(TCA_U32_SEL) != null)
        .count();
  }

  /** Replaces all filters of the qdisc with this handle. */
  public void replaceClassifiers(int device, int handle, List<Classifier> classifiers) {
    socket.execute(message(RTM_DELTFILTER, Netlink.ACK, device, 0, handle, 0));
    for (Classifier classifier : classifiers) {
      int info = classifier.ipv6() ? info(2, ETH_P_IPV6) : info(1, ETH_P_IP);
      MessageWriter request = message(RTM_NEWTFILTER, CREATE, device, 0, handle, info);
      int options = request.attributeString(TCA_KIND, "u32").begin(TCA_OPTIONS);
      int selector = request.begin(TCA_U32_SEL);
      request.u8(TC_U32_TERMINAL).u8(0).u8(classifier.matches().size()).zeros(13);
      classifier
          .matches()
          .forEach(key -> request.be32(key.mask()).be32(key.value()).u32(key.offset()).u32(0));
      request.end(selector).attributeU32(TCA_U32_CLASSID, handle | classifier.minor());
      create(request.end(options), "cls_u32");
    }
  }

  public void addHooks(int device) {
    create(
        message(RTM_NEWQDISC, CREATE | Netlink.EXCLUSIVE, device, CLSACT_HANDLE, TC_H_CLSACT, 0)
            .attributeString(TCA_KIND, CLSACT),
        "sch_ingress");
  }

  /** Deletes the clsact or ingress qdisc, with its filters. */
  public void deleteHooks(int device) {
    socket.execute(message(RTM_DELQDISC, Netlink.ACK, device, 0, TC_H_CLSACT, 0));
  }

  public boolean hasFilters(int device) {
    return !dump(RTM_GETTFILTER, device, Hook.INGRESS.parent, 0).isEmpty()
        || !dump(RTM_GETTFILTER, device, Hook.EGRESS.parent, 0).isEmpty();
  }

  public Optional<Redirect> redirect(Slot slot) {
    for (NetlinkMessage message : dump(RTM_GETTFILTER, slot.device, slot.hook.parent, info(slot))) {
      Attributes all = message.attributes(TCMSG_BYTES);
      if (all.string(TCA_KIND, "").equals("u32")) {
        Attributes action = all.nested(TCA_OPTIONS).nested(TCA_U32_ACT).nested(FIRST_ACTION);
        ByteBuffer mirred = action.nested(TCA_OPTIONS).find(TCA_MIRRED_PARMS);
        if (mirred != null && action.string(TCA_KIND, "").equals("mirred")) {
          return Optional.of(new Redirect(message.payload().getInt(8), mirred.getInt(24)));
        }
      }
    }
    return Optional.empty();
  }

  /** Adds a filter if the handle is 0, and otherwise replaces that filter atomically. */
  public void putRedirect(Slot slot, Redirect redirect) {
    MessageWriter request =
        message(RTM_NEWTFILTER, CREATE, slot.device, redirect.handle, slot.hook.parent, info(slot));
    int options = request.attributeString(TCA_KIND, "u32").begin(TCA_OPTIONS);
    // struct tc_u32_sel without keys, which matches frames of any length.
    int selector = request.begin(TCA_U32_SEL);
    request.u8(TC_U32_TERMINAL).zeros(15).end(selector);
    int actions = request.begin(TCA_U32_ACT);
    int action = request.begin(FIRST_ACTION);
    int actionOptions = request.attributeString(TCA_KIND, "mirred").begin(TCA_OPTIONS);
    int mirred = request.begin(TCA_MIRRED_PARMS);
    request.zeros(8).u32(TC_ACT_STOLEN).zeros(8).u32(TCA_EGRESS_REDIR).u32(redirect.target);
    request.end(mirred).end(actionOptions).end(action).end(actions).end(options);
    create(request, "-a cls_u32 act_mirred");
  }

  public void deleteFilter(Slot slot) {
    socket.execute(
        message(RTM_DELTFILTER, Netlink.ACK, slot.device, 0, slot.hook.parent, info(slot)));
  }

  /**
   * Sends a request that creates an object. The kernel loads modules on demand, so an unknown kind
   * means that one is not installed.
   */
  private void create(MessageWriter request, String modprobeArguments) {
    try {
      socket.execute(request);
    } catch (NetlinkException e) {
      throw e.errno() == Errno.ENOENT || e.errno() == Errno.EOPNOTSUPP
          ? new NetlinkException(e.errno(), KernelModules.remedy(modprobeArguments))
          : e;
    }
  }

  private List<NetlinkMessage> dump(int type, int device, int parent, int info) {
    try {
      return socket.dump(message(type, Netlink.DUMP, device, 0, parent, info));
    } catch (NetlinkException e) {
      if (e.errno() == Errno.EOPNOTSUPP) {
        return List.of();
      }
      throw e;
    }
  }

  private static int info(Slot slot) {
    return info(slot.priority, ETH_P_ALL);
  }

  private static int info(int priority, short protocol) {
    boolean swap = ByteOrder.nativeOrder() != ByteOrder.BIG_ENDIAN;
    return priority << 16 | Short.toUnsignedInt(swap ? Short.reverseBytes(protocol) : protocol);
  }

  /** Starts a message with its {@code struct tcmsg}. */
  private static MessageWriter message(
      int type, int flags, int device, int handle, int parent, int info) {
    return new MessageWriter(type, flags).zeros(4).u32(device).u32(handle).u32(parent).u32(info);
  }

  @Override
  public void close() {
    socket.close();
  }
}
