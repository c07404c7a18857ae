package io.weft.overlay.records;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.fail;

import java.net.InetAddress;
import java.util.List;
import java.util.TreeMap;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;

/** A peer crashed before it gossiped a deletion, restarted, and reused the address. */
class EndpointReaderTest {
  private static final EndpointRecord DELETED = endpoint(1, "blue", "10.0.0.1");
  private static final EndpointRecord NEIGHBOUR = endpoint(2, "blue", "10.0.0.2");
  private static final EndpointRecord ELSEWHERE = endpoint(3, "green", "10.0.0.1");
  private static final EndpointRecord NEW_OWNER = endpoint(4, "blue", "10.0.0.1");

  private final EndpointReader reader = new EndpointReader(() -> fail("malformed record"));

  @BeforeEach
  void reuseAnAddress() {
    reader.generation(1);
    List.of(DELETED, NEIGHBOUR, ELSEWHERE).forEach(this::put);
    reader.generation(2);
    put(NEW_OWNER);
  }

  @Test
  void onlyTheFormerOwnerIsHidden() {
    assertThat(reader.endpoints().values()).containsExactly(NEIGHBOUR, ELSEWHERE, NEW_OWNER);
  }

  @Test
  void anExpiredRecordNeverReturns() {
    reader.changed(DELETED.key(), null);
    reader.changed(NEW_OWNER.key(), null);

    assertThat(reader.endpoints().values()).containsExactly(NEIGHBOUR, ELSEWHERE);
  }

  @Test
  void theFormerOwnerStaysHiddenWhenItsSuccessorIsWithdrawn() { // INV-POL-1
    reader.changed(NEW_OWNER.key(), null);

    assertThat(reader.endpoints().values()).containsExactly(NEIGHBOUR, ELSEWHERE);
  }

  @Test
  void theFormerOwnerStaysHiddenAfterAnotherRestart() { // INV-POL-1
    reader.generation(3);
    reader.changed(NEW_OWNER.key(), null);

    assertThat(reader.endpoints().values()).containsExactly(NEIGHBOUR, ELSEWHERE);
  }

  @Test
  void aRecordFromARestoredDiskDisplacesItsSuccessor() {
    reader.generation(3);
    put(DELETED);

    assertThat(reader.endpoints().values()).containsExactly(DELETED, NEIGHBOUR, ELSEWHERE);
  }

  private void put(EndpointRecord endpoint) {
    reader.changed(endpoint.key(), RecordCodec.encode(endpoint));
  }

  private static EndpointRecord endpoint(int number, String network, String ip) {
    String id = "%012x".formatted(number);
    return new EndpointRecord(
        id,
        "e",
        network,
        1,
        List.of(InetAddress.ofLiteral(ip)),
        EndpointMac.of(id),
        new TreeMap<>(),
        1);
  }
}
