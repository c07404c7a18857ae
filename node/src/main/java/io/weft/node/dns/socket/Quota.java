package io.weft.node.dns.socket;

import java.util.concurrent.Semaphore;

/** Limits open sockets per namespace and per host, so that one client cannot starve the rest. */
public record Quota(Semaphore namespace, Semaphore host) {
  public boolean tryAcquire() {
    if (!namespace.tryAcquire()) {
      return false;
    }
    if (!host.tryAcquire()) {
      namespace.release();
      return false;
    }
    return true;
  }

  public void release() {
    namespace.release();
    host.release();
  }
}
