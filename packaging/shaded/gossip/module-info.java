/** The descriptor of weft-gossip-shaded. It is added after shading, so it uses relocated names. */
module io.weft.gossip {
  requires java.logging;
  requires java.naming;
  // JDK 21 keeps its elliptic curves here, and jlink adds no security provider by default.
  requires jdk.crypto.ec;
  requires jdk.unsupported;
  requires static jdk.jfr;

  // The packages with types marked @PublicApi.
  exports io.weft.gossip;
  exports io.weft.gossip.core;
  exports io.weft.gossip.embed;
  exports io.weft.gossip.signing;
  exports io.weft.gossip.transport;
  exports io.weft.security;
  exports io.weft.security.identity;
  exports io.weft.security.keyring;
  exports io.weft.security.secret;

  // Internal, but the simulator runs these classes. Maven puts it on a test's class path, which a
  // qualified export cannot name. It never uses Netty, so that stays hidden.
  exports io.weft.gossip.budget;
  exports io.weft.gossip.coordinate;
  exports io.weft.gossip.link;
  exports io.weft.gossip.testing;
  exports io.weft.gossip.wire;
  exports io.weft.gossip.wire.proto;
  exports io.weft.security.custody;
  exports io.weft.security.files;
  exports io.weft.security.testing;
  exports io.weft.security.tls;
  exports io.weft.security.token;
  exports io.weft.security.tunnel;
  exports io.weft.shaded.com.google.protobuf;

  // The JDK instantiates a provider's algorithms by reflection. These are the ones in pom.xml.
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.asymmetric.ec to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.asymmetric.edec to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.asymmetric.mlkem to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.asymmetric.x509 to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.digest to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.drbg to
      java.base;
  exports io.weft.shaded.org.bouncycastle.jcajce.provider.symmetric to
      java.base;

  // Serializers such as Gson read the fields of Member and NodeId.
  opens io.weft.gossip;
  opens io.weft.security.identity;

  uses io.weft.shaded.org.slf4j.spi.SLF4JServiceProvider;

  provides io.weft.shaded.org.slf4j.spi.SLF4JServiceProvider with
      io.weft.shaded.org.slf4j.jul.JULServiceProvider;
}
