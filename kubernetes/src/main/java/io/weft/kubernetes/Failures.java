package io.weft.kubernetes;

import io.fabric8.kubernetes.client.KubernetesClientException;
import io.weft.node.api.ApiException;
import java.net.ConnectException;

/** Reduces the client's nested exceptions to one line. */
final class Failures {
  private Failures() {}

  static String describe(Throwable failure) {
    Throwable cause = failure.getCause();
    return switch (failure) {
      case ApiException e -> e.line();
      case KubernetesClientException e when e.getStatus() != null ->
          "Kubernetes API: " + e.getStatus().getMessage();
      case KubernetesClientException _ when cause != null -> "Kubernetes API: " + describe(cause);
      case ConnectException _ -> "cannot connect";
      default -> cause != null ? describe(cause) : failure.toString();
    };
  }
}
