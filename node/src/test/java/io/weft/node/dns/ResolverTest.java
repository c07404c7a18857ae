package io.weft.node.dns;

import static org.assertj.core.api.Assertions.assertThatCode;

import io.weft.linux.netns.NetworkNamespace;
import io.weft.node.dns.pipeline.DnsStats;
import io.weft.node.dns.socket.DnsLoop;
import io.weft.node.dns.socket.Resolver;
import io.weft.node.dns.state.DnsState;
import io.weft.node.dns.state.Scopes;
import java.net.InetAddress;
import java.nio.file.Path;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ResolverTest {
  private volatile boolean busy = true;

  @Test
  void aClosedResolversPortIsFreeAlthoughItsLoopIsBusy(@TempDir Path directory) throws Exception {
    DnsRig rig = new DnsRig(directory);
    try {
      DnsLoop loop = rig.keep(new DnsLoop(rig.host, false, rig));
      Resolver first = listen(rig, loop);
      occupy(loop);
      first.close();
      assertThatCode(() -> rig.keep(listen(rig, loop))).doesNotThrowAnyException();
    } finally {
      busy = false;
      rig.close();
    }
  }

  /** Keeps the task queue from emptying, so that Netty polls its selector only once a second. */
  private void occupy(DnsLoop loop) {
    if (busy) {
      LockSupport.parkNanos(TimeUnit.MILLISECONDS.toNanos(1));
      loop.eventLoop().execute(() -> occupy(loop));
    }
  }

  private static Resolver listen(DnsRig rig, DnsLoop loop) {
    return new Resolver(
        loop,
        new DnsStats(),
        rig.host.call(NetworkNamespace::current),
        new DnsState.Exposed("blue", "blue", "lo", InetAddress.ofLiteral("127.0.0.1"), 5300),
        Resolver.Engine.ABSENT,
        new Scopes(rig.resolvConf).authoritative("blue"));
  }
}
