package io.weft.simulator.fleet.run;

import io.weft.security.identity.NodeId;
import javax.crypto.SecretKey;
import javax.crypto.spec.SecretKeySpec;

/** A planted fault: sealing keys that anybody can work out. */
public final class KeyOfAll {
  private KeyOfAll() {}

  /** In place of the keyring's own. */
  public static SecretKey derive(int epoch, NodeId sender, long generation) {
    return new SecretKeySpec(sender.bytes(), "AES");
  }
}
