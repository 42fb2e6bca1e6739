package io.countersign.client.internal.tool;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.LocalSigner;
import io.countersign.protocol.thresholdrsa.Octets;
import java.security.SignatureException;
import java.security.cert.X509Certificate;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.concurrent.Semaphore;

/** Signs with a local key in place of a ring, and keeps what it was asked. */
public final class RecordingSigner implements ToolSigner {
  public final List<Message> asked = new CopyOnWriteArrayList<>();
  public final ToolKey key;
  public volatile boolean refusing;

  /** Nobody decides: a caller releases {@link #waiting}, and blocks until it is interrupted. */
  public volatile boolean undecided;

  public final Semaphore waiting = new Semaphore(0);

  public RecordingSigner(X509Certificate... chain) {
    key = new ToolKey("main", LocalSigner.MAIN.key().publicKey(), List.of(chain));
  }

  @Override
  public List<ToolKey> keys() {
    return List.of(key);
  }

  @Override
  public Octets sign(ToolKey used, Message message) throws SignatureException {
    asked.add(message);
    if (undecided) {
      waiting.release();
      try {
        new Semaphore(0).acquire();
      } catch (InterruptedException e) {
        Thread.currentThread().interrupt();
        throw new SignatureException("request 12ab stays open", e);
      }
    }
    if (refusing) {
      throw new SignatureException("request 12ab is refused");
    }
    return LocalSigner.MAIN.sign(
        ToBeSigned.ofDigest("test", message.algorithm(), message.digest()));
  }
}
