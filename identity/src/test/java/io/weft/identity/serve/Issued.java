package io.weft.identity.serve;

import io.weft.identity.core.Credential;
import io.weft.identity.core.Grants;
import io.weft.identity.core.WorkloadCa;
import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadIdentity.FileOwner;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import java.security.KeyPair;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.SortedMap;
import java.util.TreeMap;
import org.jspecify.annotations.Nullable;

/** Real certificates, and grants made of them. */
final class Issued {
  static final String DOMAIN = "spiffe://test";
  static final WorkloadCa CA = new WorkloadCa(createCa());
  static final Offer DENIED = new Offer.Refused(Status.PERMISSION_DENIED, "no identity selects it");

  private Issued() {}

  private static ClusterCa createCa() {
    return ClusterCa.create("test", Instant.now());
  }

  static Grants.Svid svid(String name) {
    return svid(name, null);
  }

  static Grants.Svid svid(String name, @Nullable FileOwner files) {
    return svid(name, files, List.of(name));
  }

  static Grants.Svid svid(String name, @Nullable FileOwner files, List<String> dnsNames) {
    var selector = new LabelSelector(new TreeMap<>(Map.of("app", name)));
    var identity = new WorkloadIdentity(name, "net", selector, List.of("a"), 3_600_000, files);
    KeyPair keys = KeyPairs.generate();
    Blob certificate = CA.issue(identity, keys.getPublic(), dnsNames, Instant.now());
    return new Grants.Svid(
        DOMAIN + "/" + name,
        new Credential(certificate, Blob.of(keys.getPrivate().getEncoded())),
        files);
  }

  static Grants grants(Map<String, Grants.Endpoint> endpoints, Grants.Svid... svids) {
    SortedMap<String, Grants.Svid> named = new TreeMap<>();
    for (Grants.Svid svid : svids) {
      named.put(svid.spiffeId().substring(DOMAIN.length() + 1), svid);
    }
    return new Grants(DOMAIN, List.of(CA.certificate()), named, new TreeMap<>(endpoints));
  }

  static Offer.Granted offer(Grants.Svid... svids) {
    Grants grants = grants(Map.of(), svids);
    return (Offer.Granted) Offer.of(DOMAIN, grants.roots(), grants.svids());
  }
}
