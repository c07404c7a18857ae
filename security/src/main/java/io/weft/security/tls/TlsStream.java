package io.weft.security.tls;

import io.netty.buffer.ByteBufAllocator;
import io.netty.handler.ssl.SslContext;
import io.weft.security.identity.CertifiedRole;
import io.weft.security.identity.NodeId;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.Optional;
import javax.net.ssl.SSLEngine;
import javax.net.ssl.SSLEngineResult;
import javax.net.ssl.SSLEngineResult.HandshakeStatus;
import javax.net.ssl.SSLEngineResult.Status;
import javax.net.ssl.SSLException;
import org.jspecify.annotations.Nullable;

/** TLS in memory, on the caller's thread. Both ends must present a certificate. */
public final class TlsStream implements SecureStream {
  private final SSLEngine engine;
  private final ByteBuffer record;
  private final ByteArrayOutputStream outbound = new ByteArrayOutputStream();
  private ByteBuffer inbound = ByteBuffer.allocate(0);
  private boolean started;
  private @Nullable NodeId peer;

  /** Takes a client or server context from {@link TlsContexts}. */
  public TlsStream(SslContext context) {
    engine = context.newEngine(ByteBufAllocator.DEFAULT);
    if (context.isServer()) {
      engine.setNeedClientAuth(true);
    }
    record = ByteBuffer.allocate(engine.getSession().getPacketBufferSize());
  }

  @Override
  public byte[] wrap(byte[] plaintext) throws IOException {
    encrypt(ByteBuffer.wrap(plaintext));
    byte[] bytes = outbound.toByteArray();
    outbound.reset();
    return bytes;
  }

  @Override
  public byte[] unwrap(byte[] received) throws IOException {
    inbound =
        ByteBuffer.allocate(inbound.remaining() + received.length)
            .put(inbound)
            .put(received)
            .flip();
    ByteArrayOutputStream plaintext = new ByteArrayOutputStream();
    do {
      encrypt(ByteBuffer.allocate(0));
    } while (inbound.hasRemaining() && collect(engine.unwrap(inbound, record), plaintext));
    encrypt(ByteBuffer.allocate(0)); // the engine reports a bad record only when it sends the alert
    return plaintext.toByteArray();
  }

  @Override
  public @Nullable NodeId peer() {
    return peer;
  }

  @Override
  public Optional<CertifiedRole> peerRole() {
    return PeerIdentity.roleOf(engine.getSession());
  }

  private void encrypt(ByteBuffer plaintext) throws SSLException {
    if (!started) {
      started = true;
      engine.beginHandshake();
    }
    while (plaintext.hasRemaining() || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP) {
      if (!collect(engine.wrap(plaintext, record), outbound)
          && (plaintext.hasRemaining()
              || engine.getHandshakeStatus() == HandshakeStatus.NEED_WRAP)) {
        throw new SSLException("the TLS engine cannot send");
      }
    }
  }

  /** Returns whether the engine made progress. Bouncy Castle's engine delegates no tasks. */
  private boolean collect(SSLEngineResult result, ByteArrayOutputStream into) throws SSLException {
    if (result.getStatus() == Status.CLOSED || result.getStatus() == Status.BUFFER_OVERFLOW) {
      throw new SSLException("the TLS stream ended: " + result.getStatus());
    }
    into.write(record.array(), record.arrayOffset(), record.position());
    record.clear();
    if (result.getHandshakeStatus() == HandshakeStatus.FINISHED) {
      peer =
          PeerIdentity.of(engine.getSession())
              .orElseThrow(() -> new SSLException("the peer presented no certificate"));
    }
    return result.bytesConsumed() + result.bytesProduced() > 0;
  }
}
