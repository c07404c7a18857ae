package io.weft.overlay.records;

import static org.assertj.core.api.Assertions.assertThat;

import io.weft.linux.ip.MacAddress;
import io.weft.testing.Gen;
import io.weft.testing.Inputs;
import io.weft.testing.PropertyTest;
import java.net.InetAddress;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.TreeSet;
import org.junit.jupiter.api.Test;

class RecordCodecTest {
  private static final String ID = "0123456789abcdef";

  private static EndpointRecord endpoint(String id, int vni, List<InetAddress> ips) {
    return new EndpointRecord(
        id, "web", "net-1", vni, ips, EndpointMac.of(id), new TreeMap<>(Map.of("app", "web")), 7);
  }

  private static final InetAddress IP = InetAddress.ofLiteral("10.32.0.1");

  @Test
  void records_survive_their_way_as_bytes() {
    EndpointRecord endpoint = endpoint(ID, 9, List.of(IP, InetAddress.ofLiteral("fd00::1")));
    assertThat(RecordCodec.endpoint("ep/" + ID, RecordCodec.encode(endpoint)))
        .isEqualTo(new Parsed.Valid<>(endpoint));
    HostRecord host =
        new HostRecord(
            IP,
            7942,
            DriverKind.USER,
            1400,
            "leader",
            12,
            new HostRecord.HeldKeys(new TreeSet<>(List.of(1, 2)), 1));
    assertThat(RecordCodec.host(RecordCodec.encode(host))).isEqualTo(new Parsed.Valid<>(host));
  }

  @Test
  void invalid_record_is_malformed() {
    for (EndpointRecord bad :
        List.of(
            endpoint("xyz", 9, List.of(IP)),
            endpoint(ID, 0, List.of(IP)),
            endpoint(ID, 1 << 24, List.of(IP)),
            endpoint(ID, 9, List.of()))) {
      assertThat(RecordCodec.endpoint(bad.key(), RecordCodec.encode(bad)))
          .isInstanceOf(Parsed.Malformed.class);
    }
    assertThat(RecordCodec.endpoint("ep/other", RecordCodec.encode(endpoint(ID, 9, List.of(IP)))))
        .isInstanceOf(Parsed.Malformed.class);
    assertThat(
            RecordCodec.host(
                RecordCodec.encode(
                    new HostRecord(
                        IP, 0, DriverKind.USER, 1400, "", 0, HostRecord.HeldKeys.UNKNOWN))))
        .isInstanceOf(Parsed.Malformed.class);
    assertThat(RecordCodec.host(new byte[RecordLimits.MAX_RECORD_BYTES + 1]))
        .isInstanceOf(Parsed.Malformed.class);
  }

  @PropertyTest(tries = 3_000)
  void reading_any_bytes_gives_a_result_and_never_throws(Inputs inputs) {
    byte[] bytes = inputs.get("bytes", Gen.bytes(0, 255));
    assertThat(RecordCodec.endpoint("ep/" + ID, bytes)).isNotNull();
    assertThat(RecordCodec.host(bytes)).isNotNull();
  }

  @PropertyTest
  void a_truncated_or_changed_record_never_throws(Inputs inputs) {
    byte noise =
        inputs.get("noise", Gen.ints(Byte.MIN_VALUE, Byte.MAX_VALUE).map(Integer::byteValue));
    int at = inputs.get("at", Gen.ints());
    byte[] bytes = RecordCodec.encode(endpoint(ID, 9, List.of(IP)));
    bytes[Math.floorMod(at, bytes.length)] ^= noise;
    assertThat(RecordCodec.endpoint("ep/" + ID, bytes)).isNotNull();
  }

  @PropertyTest
  void macs_are_locally_administered_unicast_and_the_same_each_time(Inputs inputs) {
    long number = inputs.get("number", Gen.longs(0, Long.MAX_VALUE));
    String id = "%016x".formatted(number);
    MacAddress mac = EndpointMac.of(id);
    assertThat(mac.octets()[0] & 0x03).isEqualTo(0x02);
    assertThat(EndpointMac.of(id)).isEqualTo(mac);
  }
}
