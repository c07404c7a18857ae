package io.weft.vxlan.esp;

import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/** An implementation of AES-256-GCM. Providers differ only in speed. */
public interface AeadProvider {

  /** Name in the configuration: {@code ipsec-mb}, {@code openssl} or {@code jdk}. */
  String id();

  /** A display name, such as {@code "OpenSSL (libcrypto.so.3)"}. */
  String name();

  /** Creates a cipher. The 32-byte key array is not retained. */
  Aead create(byte[] key32);

  /** The available providers, always ending with the JDK's. */
  static List<AeadProvider> available() {
    List<AeadProvider> found = new ArrayList<>();
    Optional<IpsecMbAead.Provider> mb = IpsecMbAead.Provider.load();
    mb.ifPresent(found::add);
    Optional<OpenSslAead.Provider> openSsl = OpenSslAead.Provider.load();
    openSsl.ifPresent(found::add);
    found.add(new JdkAead.Provider());
    return List.copyOf(found);
  }

  /** The provider that is usually fastest, without benchmarking. */
  static AeadProvider best() {
    return available().getFirst();
  }
}
