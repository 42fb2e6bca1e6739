package io.countersign.coordinator.internal.node;

import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.CompletionStage;

/** Keeps unconfirmed vetoes across restarts and takeovers. Calls take effect in their order. */
public interface VetoStore {
  /** Stores a veto in place of another for its request. Completes with false if that fails. */
  CompletableFuture<Boolean> put(VetoForwarder.Forward veto);

  /** Removes a request's veto in the background. One that stays is only sent again. */
  void remove(Octets request);

  /** Returns the stored vetoes, unverified, as soon as the storage can be read. */
  CompletionStage<List<VetoForwarder.Forward>> all();
}
