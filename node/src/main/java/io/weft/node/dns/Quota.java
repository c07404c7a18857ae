package io.weft.node.dns;

import java.util.concurrent.Semaphore;

/** Limits open sockets per namespace and per host, so that one client cannot starve the rest. */
record Quota(Semaphore namespace, Semaphore host) {
  boolean tryAcquire() {
    if (!namespace.tryAcquire()) {
      return false;
    }
    if (!host.tryAcquire()) {
      namespace.release();
      return false;
    }
    return true;
  }

  void release() {
    namespace.release();
    host.release();
  }
}
