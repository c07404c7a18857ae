package io.weft.overlay.registry;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatIllegalArgumentException;

import io.weft.overlay.registry.cluster.ClusterCommands.RaiseFeatureLevel;
import io.weft.overlay.registry.codec.ServiceCodec;
import io.weft.overlay.registry.networks.NetworkCommands.CreateNetwork;
import io.weft.overlay.registry.services.ServiceCommands;
import io.weft.overlay.registry.state.FeatureLevel;
import io.weft.vxlan.desired.Frontend;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

final class ServiceSpecTest {
  @ParameterizedTest
  @CsvSource({
    "80 53:5353/udp, 53:53/udp, udp, 53:53/udp, udp:5353",
    "80, 1 2, tcp, 1:80/tcp 2:80/tcp, tcp:80",
    "80 81, 127.0.0.1:1:80 [::]:1:81, tcp, 127.0.0.1:1:80/tcp [::]:1:81/tcp, tcp:80",
    "80:8080, 9000, tcp, 9000:80/tcp, tcp:8080",
    "53:5353/UDP 53, 53, http, 53:53/udp 53:53/tcp, http:53/",
    "80 443:8443, 443, http:/up?a=%20, 443:443/tcp, http:80/up?a=%20",
    "udp/53 80, 54/udp 81:80, http:9/x, 54:53/udp 81:80/tcp, http:9/x"
  })
  void readsWhatUsersWrite(
      String ports, String publish, String check, String published, String probe)
      throws MalformedRegistryException {
    ServiceSpec spec = spec(ports, publish, check);
    assertThat(spec.ports())
        .flatMap(ServicePort::publishedText)
        .containsExactly(published.split(" ", -1));
    assertThat(spec.health().probe()).hasToString(probe);
    assertThat(ServiceCodec.decode(ServiceCodec.encode(spec))).isEqualTo(spec);
  }

  @ParameterizedTest
  @CsvSource({
    "0, 1, tcp, from 1 to 65535",
    "80:65536, 1, tcp, from 1 to 65535",
    "80/sctp, 1, tcp, is not a port",
    "80:1 80:2, 1, tcp, the same port",
    "80 81, 1:80 1:81, tcp, the same port",
    "80 81, 9000, tcp, HOSTPORT:PORT",
    "80, 1 127.0.0.1:1, tcp, published twice",
    "80 81, 0.0.0.0:1:80 10.0.0.1:1:81, tcp, the same port",
    "80, [::1]:1, tcp, use 127.0.0.1",
    "80, 10.0.0.256:1, tcp, 10.0.0.256",
    "80, 1, udp, no UDP port",
    "53/udp, 53, tcp, no TCP port",
    "80, 1, http:/a b, not a health check"
  })
  void namesWhatIsWrong(String ports, String publish, String check, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> spec(ports, publish, check))
        .withMessageContaining(message);
  }

  @Test
  void needsFeatureLevelTwo() {
    assertThat(
            FeatureLevel.requiredBy(
                new ServiceCommands.CreateService("web", "blue", null, spec("80", "80", "none"))))
        .isEqualTo(2);
  }

  @Test
  void whatLevelTwoCannotStoreNeedsLevelThree() throws MalformedRegistryException {
    ServiceSpec plain = spec("80", "81", "none");
    assertThat(ServiceCodec.encode(plain).getPorts(0).getPublished()).isEqualTo(81);
    assertThat(ServiceCodec.encode(plain).getPorts(0).getHostPortsList()).isEmpty();
    for (ServiceSpec spec :
        List.of(preserving(plain), spec("80", "1 2", "none"), spec("80", "0.0.0.0:1", "none"))) {
      assertThat(
              FeatureLevel.requiredBy(new ServiceCommands.CreateService("web", "blue", null, spec)))
          .isEqualTo(3);
      assertThat(ServiceCodec.decode(ServiceCodec.encode(spec))).isEqualTo(spec);
    }
  }

  @Test
  void anIpv4NetworkTakesAnIpv6HostPortFromLevelFour() {
    Commands commands = Commands.cluster(1);
    commands.done(RaiseFeatureLevel.to(3, commands.state));
    commands.done(CreateNetwork.named("blue"));
    ServiceSpec spec = spec("80", "[::]:1", "none");
    var create = new ServiceCommands.CreateService("web", "blue", null, spec);
    assertThat(commands.refused(create).message()).contains("feature level 4");
    commands.done(RaiseFeatureLevel.to(4, commands.state));
    commands.done(create);
    assertThat(
            commands.refused(new ServiceCommands.UpdateService("web", preserving(spec))).message())
        .contains("omit --preserve-client");
  }

  @Test
  void aSplitIsStoredAndNeedsLevelFive() throws MalformedRegistryException {
    ServiceSpec spec =
        spec("80", "80", "none").withSplit(TrafficSplit.parse("image = web:2: 0, web:1:100"));
    assertThat(spec.split()).hasToString("image=web:1:100,web:2:0");
    assertThat(ServiceCodec.decode(ServiceCodec.encode(spec))).isEqualTo(spec);
    assertThat(
            FeatureLevel.requiredBy(new ServiceCommands.CreateService("web", "blue", null, spec)))
        .isEqualTo(5);
    assertThat(FeatureLevel.requiredBy(new ServiceCommands.UpdateService("web", spec)))
        .isEqualTo(5);
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "a:1,b:1 | is not a split",
        "v=a:1, | is not a split",
        "v=a:-1,b:2 | is not a split",
        "v=a:99.5,b:0.5 | whole numbers",
        "v=a:99999999999,b:1 | is not a split",
        "=a:1,b:1 | 1 to 128",
        "v=a:1,v=b:1 | without ','",
        "v=a:1,a:2 | twice",
        "v=a:0,b:0 | from 1 to 1000",
        "v=a:1000,b:1 | from 1 to 1000",
        "v=canary:10 | would get all connections",
        "app=web:1,db:1 | remove it from the selector"
      })
  void namesWhatIsWrongWithASplit(String split, String message) {
    assertThatIllegalArgumentException()
        .isThrownBy(() -> spec("80", "80", "none").withSplit(TrafficSplit.parse(split)))
        .withMessageContaining(message);
  }

  private static ServiceSpec preserving(ServiceSpec plain) {
    return new ServiceSpec(
        plain.selector(), plain.ports(), plain.algorithm(), plain.health(), true, null);
  }

  private static ServiceSpec spec(String ports, String publish, String check) {
    List<ServicePort> parsed =
        ServicePort.parse(List.of(ports.split(" ", -1)), List.of(publish.split(" ", -1)));
    return new ServiceSpec(
        new LabelSelector(new TreeMap<>(Map.of("app", "web"))),
        parsed,
        Frontend.Algorithm.SOURCE_HASH,
        HealthCheck.of(Probe.parse(check, parsed)));
  }
}
