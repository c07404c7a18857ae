package io.weft.identity.serve;

import com.google.protobuf.ByteString;
import io.weft.identity.core.Grants;
import io.weft.identity.proto.JwtBundlesResponse;
import io.weft.identity.proto.X509BundlesResponse;
import io.weft.identity.proto.X509Svid;
import io.weft.identity.proto.X509SvidResponse;
import io.weft.overlay.registry.Blob;
import java.util.List;
import java.util.SortedMap;

/** What the Workload API currently gives to the callers in one namespace. */
sealed interface Offer {
  /** The encoded response of each method. */
  record Granted(ByteString svids, ByteString bundles, ByteString jwtBundles) implements Offer {
    /** Keeps the keys out of logs. */
    @Override
    public String toString() {
      return "Granted";
    }
  }

  record Refused(Status status, String reason) implements Offer {}

  static Offer of(String trustDomain, List<Blob> roots, SortedMap<String, Grants.Svid> svids) {
    ByteString bundle = ByteString.copyFrom(roots.stream().map(Offer::bytes).toList());
    var response = X509SvidResponse.newBuilder();
    svids.forEach((name, svid) ->
        response.addSvids(
            X509Svid.newBuilder()
                .setSpiffeId(svid.spiffeId())
                .setCertificate(bytes(svid.credential().certificate()))
                .setPrivateKey(bytes(svid.credential().privateKey()))
                .setBundle(bundle)
                .setHint(name)));
    return new Granted(
        response.build().toByteString(),
        X509BundlesResponse.newBuilder().putBundles(trustDomain, bundle).build().toByteString(),
        // Weft signs no JWTs, but go-spiffe's bundle source waits for this response.
        JwtBundlesResponse.newBuilder()
            .putBundles(trustDomain, ByteString.copyFromUtf8("{\"keys\":[]}"))
            .build()
            .toByteString());
  }

  private static ByteString bytes(Blob blob) {
    return ByteString.copyFrom(blob.toByteArray());
  }
}
