package io.weft.overlay.registry.atomix;

import io.atomix.cluster.MemberId;
import io.weft.overlay.registry.atomix.proto.AppendCall;
import io.weft.overlay.registry.atomix.proto.AppendReply;
import java.util.concurrent.CompletableFuture;

/** A protocol in fields of appends that Atomix never sees. */
interface AppendExtension {
  /** The leader is about to send an append. */
  void onSend(MemberId to, AppendCall.Builder call);

  void onSent(MemberId to, CompletableFuture<AppendReply> response);

  /** A follower has synced an append from its current leader. */
  void onAccepted(AppendCall call, AppendReply.Builder reply);
}
