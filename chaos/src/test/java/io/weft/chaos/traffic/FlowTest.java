package io.weft.chaos.traffic;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.ByteArrayInputStream;
import java.io.EOFException;
import java.io.IOException;
import java.io.InputStream;
import java.net.Socket;
import java.net.SocketTimeoutException;
import java.util.concurrent.locks.LockSupport;
import org.junit.jupiter.api.Test;

final class FlowTest {
  /** Gives a byte at a time, each well within the time that a socket would wait for it. */
  private static Socket trickling(byte[] bytes) {
    InputStream slow =
        new ByteArrayInputStream(bytes) {
          @Override
          public synchronized int read(byte[] into, int offset, int length) {
            LockSupport.parkNanos(1_000_000);
            return super.read(into, offset, 1);
          }
        };
    return new Socket() {
      @Override
      public InputStream getInputStream() {
        return slow;
      }
    };
  }

  /** After heavy loss such a stream took 28.9 s to go on, where a new one passed at once. */
  @Test
  void aStreamThatOnlyTricklesIsGivenUp() throws IOException {
    try (Socket reader = trickling(new byte[5_000])) {
      assertThatThrownBy(() -> Flow.readWithin(50, reader, new byte[5_000]))
          .isInstanceOf(SocketTimeoutException.class);
    }
  }

  @Test
  void aBlockIsPutTogetherFromItsPiecesUntilTheStreamEnds() throws IOException {
    try (Socket reader = trickling(new byte[] {1, 2, 3, 4})) {
      byte[] block = new byte[3];
      Flow.readWithin(Integer.MAX_VALUE, reader, block);
      assertThat(block).containsExactly(1, 2, 3);
      assertThatThrownBy(() -> Flow.readWithin(Integer.MAX_VALUE, reader, block))
          .isInstanceOf(EOFException.class);
    }
  }
}
