package io.weft.vxlan.driver;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.vxlan.desired.TunnelPath;
import io.weft.vxlan.path.RawEspPort;
import io.weft.vxlan.relay.SidebandMessage;
import java.net.InetSocketAddress;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class RawEspPortTest {
  @ParameterizedTest
  @ValueSource(booleans = {false, true})
  void probesPassBetweenHostsThatBothSendThem(boolean ipv6) throws Exception {
    BlockingQueue<SidebandMessage> received = new LinkedBlockingQueue<>();
    try (TwoHosts hosts = new TwoHosts(ipv6);
        var one = new RawEspPort(hosts.one.namespace, hosts.one.vtep(), _ -> {});
        var two = new RawEspPort(hosts.two.namespace, hosts.two.vtep(), received::add)) {
      byte[] payload = UserDriverTest.content(SidebandMessage.Probe.MAX_BYTES);
      two.send(hosts.one.vtep(), payload);
      one.send(hosts.two.vtep(), new byte[payload.length + 1]);
      one.send(hosts.two.vtep(), payload);
      assertThat(received.poll(1, TimeUnit.MINUTES))
          .extracting("remote", "payload")
          .containsExactly(
              new InetSocketAddress(hosts.one.vtep(), TunnelPath.RAW_ESP_PORT), payload);
    }
  }
}
