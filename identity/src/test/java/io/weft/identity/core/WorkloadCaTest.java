package io.weft.identity.core;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.weft.overlay.registry.Blob;
import io.weft.overlay.registry.LabelSelector;
import io.weft.overlay.registry.WorkloadIdentity;
import io.weft.overlay.registry.WorkloadRoot;
import io.weft.security.identity.CertificateRequest;
import io.weft.security.identity.ClusterCa;
import io.weft.security.identity.KeyPairs;
import io.weft.security.identity.Pem;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.time.Duration;
import java.time.Instant;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import org.junit.jupiter.api.Test;

class WorkloadCaTest {
  private static final Instant NOW = Instant.parse("2027-01-01T00:00:00Z");
  private static final ClusterCa CA = ClusterCa.create("Prod", NOW);
  private static final WorkloadIdentity DB =
      new WorkloadIdentity(
          "db",
          "blue",
          new LabelSelector(new TreeMap<>(Map.of("app", "db"))),
          List.of(),
          WorkloadIdentity.DEFAULT_LIFETIME_MILLIS,
          null);

  private static X509Certificate parse(Blob der) throws Exception {
    return Pem.certificate(der.toByteArray());
  }

  private static Blob issue(ClusterCa ca) {
    return new WorkloadCa(ca).issue(DB, KeyPairs.generate().getPublic(), List.of("db"), NOW);
  }

  @Test
  void certificatesFollowTheX509SvidSpecification() throws Exception {
    X509Certificate root = parse(new WorkloadCa(CA).certificate());
    X509Certificate leaf = parse(issue(CA));

    leaf.verify(root.getPublicKey());
    assertThat(root.getSubjectAlternativeNames()).containsExactly(List.of(6, "spiffe://prod"));
    assertThat(root.getBasicConstraints()).isZero();
    assertThat(leaf.getSubjectAlternativeNames())
        .containsExactly(List.of(6, "spiffe://prod/db"), List.of(2, "db"));
    assertThat(leaf.getBasicConstraints()).isEqualTo(-1);
    assertThat(leaf.getKeyUsage()).startsWith(true, false, false, false, false, false, false);
    assertThat(leaf.getCriticalExtensionOIDs()).contains("2.5.29.15");
    assertThat(leaf.getExtendedKeyUsage())
        .containsExactly("1.3.6.1.5.5.7.3.1", "1.3.6.1.5.5.7.3.2");
    assertThat(leaf.getSubjectX500Principal().getName()).isEqualTo("CN=db,O=Prod");
    assertThat(leaf.getNotAfter().toInstant()).isEqualTo(NOW.plus(Duration.ofDays(1)));
  }

  @Test
  void theRootFollowsTheCasKeyButSharesNoChainWithIt() throws Exception {
    Blob root = new WorkloadCa(CA).certificate();
    ClusterCa recovered =
        ClusterCa.of(CA.certificate(), KeyPairs.privateKey(CA.privateKey().getEncoded()));
    assertThat(new WorkloadCa(recovered).certificate()).isEqualTo(root);
    assertThat(
            parse(new WorkloadCa(ClusterCa.successor(CA.certificate(), NOW)).certificate())
                .getPublicKey())
        .isNotEqualTo(parse(root).getPublicKey());

    X509Certificate host = CA.sign(CertificateRequest.create(KeyPairs.generate(), "db"), "db", NOW);
    assertThatThrownBy(() -> host.verify(parse(root).getPublicKey()))
        .isInstanceOf(SignatureException.class);
    assertThatThrownBy(() -> parse(issue(CA)).verify(CA.certificate().getPublicKey()))
        .isInstanceOf(SignatureException.class);
  }

  @Test
  void aRotationRenewsInTenMinutesAndEndsTheOldRootInAnHour() {
    long now = NOW.toEpochMilli();
    Held held = Held.of(new Credential(issue(CA), Blob.EMPTY), "spiffe://prod/db").orElseThrow();
    var old = new WorkloadRoot(new WorkloadCa(CA).certificate(), Blob.EMPTY, 0);
    var next =
        new WorkloadRoot(
            new WorkloadCa(ClusterCa.successor(CA.certificate(), NOW)).certificate(),
            Blob.EMPTY,
            now);
    assertThat(Bundle.of(List.of(old)).renewalMillis(held)).isEqualTo(now + 12 * 3_600_000);

    Bundle rotated = Bundle.of(List.of(next, old));
    assertThat(rotated.renewalMillis(held)).isEqualTo(now + 600_000);
    assertThat(rotated.endMillis(held)).isEqualTo(now + 3_600_000);
    assertThat(rotated.certificates(now)).containsExactly(next.certificate(), old.certificate());
    assertThat(rotated.certificates(now + 3_600_000)).containsExactly(next.certificate());
    assertThat(Bundle.of(List.of(next)).endMillis(held)).isLessThan(now);
  }

  @Test
  void aSavedCertificateCountsOnlyForItsOwnIdentity() {
    assertThat(Held.of(new Credential(issue(CA), Blob.EMPTY), "spiffe://prod/web")).isEmpty();
    assertThat(Held.of(new Credential(Blob.of(new byte[9]), Blob.EMPTY), "spiffe://prod/db"))
        .isEmpty();
  }
}
