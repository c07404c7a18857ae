package io.weft.overlay.registry;

/**
 * The root certificate of workload identities. Its key is derived from one CA's key.
 *
 * @param caHash SHA-256 of that CA's certificate
 */
public record WorkloadRoot(Blob certificate, Blob caHash, long sinceMillis) {
  /** Whether it belongs to the cluster's current CA. */
  public boolean isCurrent(RegistryView registry) {
    return registry.caCertificate().filter(this::belongsTo).isPresent();
  }

  public boolean belongsTo(Blob caCertificate) {
    return Blob.sha256(caCertificate.toByteArray()).equals(caHash);
  }
}
