package io.countersign.coordinator.internal.ca;

import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.log.GroupCommitter;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import org.jspecify.annotations.Nullable;

/**
 * Records the imports of chains and OpenPGP certificates in the coordinator's audit log.
 * Thread-safe.
 */
final class ChainAudit {
  private static final Duration AUDIT = Duration.ofSeconds(10);

  private volatile @Nullable GroupCommitter log;

  void writeTo(GroupCommitter auditLog) {
    log = auditLog;
  }

  /** Blocks until the entry is durable. */
  void imported(Ring.KeySet key, KeyChain chain, String requester) throws IOException {
    append("chain-imported", key, chain.certificates().get(0), requester);
  }

  void openPgpStored(Ring.KeySet key, Octets certificate, String requester) throws IOException {
    append("openpgp-stored", key, certificate, requester);
  }

  private void append(String kind, Ring.KeySet key, Octets certificate, String requester)
      throws IOException {
    String hash = certificate.sha256().hex();
    Map<String, Object> body =
        Map.of("key", key.name(), "requester", requester, "certificate", hash);
    GroupCommitter auditLog = log;
    if (auditLog == null) {
      throw new IOException("the coordinator has not opened its audit log yet");
    }
    try {
      auditLog
          .submit(List.of(LogEntry.of(kind, body)))
          .toCompletableFuture()
          .get(AUDIT.toMillis(), TimeUnit.MILLISECONDS);
    } catch (ExecutionException | TimeoutException e) {
      throw new IOException("the audit log cannot be written", e);
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new IOException("interrupted while writing the audit log", e);
    }
  }
}
