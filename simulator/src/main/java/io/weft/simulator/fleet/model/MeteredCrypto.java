package io.weft.simulator.fleet.model;

import io.weft.gossip.signing.OwnerKey;
import io.weft.gossip.signing.RecordSigner;
import io.weft.security.identity.NodeId;
import io.weft.security.tunnel.KeyExchange;
import java.security.GeneralSecurityException;
import org.jspecify.annotations.Nullable;

/** Wraps the simulator's fake cryptography, and charges the CPU time of the real operations. */
record MeteredCrypto(HostCpu cpu, RecordSigner signer, KeyExchange exchange)
    implements RecordSigner, KeyExchange {
  @Override
  public OwnerKey own() {
    return signer.own();
  }

  @Override
  public byte[] sign(byte[] statement) {
    cpu.charge(CpuCost.SIGNATURE);
    return signer.sign(statement);
  }

  @Override
  public @Nullable OwnerKey key(NodeId owner, byte[] encoded) {
    OwnerKey key = signer.key(owner, encoded);
    return key == null ? null : new Key(cpu, key);
  }

  @Override
  public Offer offer() {
    cpu.charge(CpuCost.KEY_EXCHANGE);
    return exchange.offer();
  }

  @Override
  public Answer answer(byte[] share, Transcript transcript) throws GeneralSecurityException {
    cpu.charge(CpuCost.KEY_EXCHANGE);
    return exchange.answer(share, transcript);
  }

  private record Key(HostCpu cpu, OwnerKey key) implements OwnerKey {
    @Override
    public byte[] encoded() {
      return key.encoded();
    }

    @Override
    public boolean verifies(byte[] statement, byte[] signature) {
      cpu.charge(CpuCost.SIGNATURE);
      return key.verifies(statement, signature);
    }
  }
}
