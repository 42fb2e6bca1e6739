package io.countersign.client.internal.pkcs11;

import io.countersign.protocol.wire.Wire;
import java.util.List;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/** A PKCS#11 session: at most one search and one signing operation in progress. */
final class TokenSession {
  private final Token token;
  private final boolean readWrite;
  private @Nullable List<Long> found;
  private @Nullable SignOperation operation;
  private int reserved;

  TokenSession(Token token, boolean readWrite) {
    this.token = token;
    this.readWrite = readWrite;
  }

  boolean isReadWrite() {
    return readWrite;
  }

  void beginSearch(Predicate<TokenObject> template) throws TokenException {
    requireNone(found);
    found = token.find(template);
  }

  List<Long> nextFound(int most) throws TokenException {
    List<Long> all = active(found);
    int count = Math.min(most, all.size());
    found = all.subList(count, all.size());
    return all.subList(0, count);
  }

  void endSearch() throws TokenException {
    active(found);
    found = null;
  }

  void beginSigning(long key, long mechanism, byte[] parameter) throws TokenException {
    requireNone(operation);
    operation = token.begin(key, mechanism, parameter);
  }

  /** Adds input. As PKCS#11 prescribes, a failure ends the operation. */
  void update(byte[] part) throws TokenException {
    try {
      SignOperation current = active(operation);
      int kept = Math.min(part.length, Wire.MAX_CONTENT - reserved);
      token.reserve(kept);
      reserved += kept;
      current.update(part);
    } catch (TokenException e) {
      endSigning();
      throw e;
    }
  }

  /**
   * Adds the last input and signs. If the signature would not fit, it answers with the length
   * alone: the ring is not asked, and the operation stays as it was.
   */
  void sign(byte[] lastPart, int capacity, RpcWriter out) throws TokenException {
    SignOperation current = active(operation);
    if (capacity < current.key().signatureLength()) {
      out.lengthOnly(current.key().signatureLength());
      return;
    }
    try {
      update(lastPart);
      out.array(token.sign(current));
    } finally {
      endSigning();
    }
  }

  void endSigning() {
    operation = null;
    token.release(reserved);
    reserved = 0;
  }

  private static void requireNone(@Nullable Object state) throws TokenException {
    if (state != null) {
      throw new TokenException(ReturnValue.OPERATION_ACTIVE);
    }
  }

  private static <T> T active(@Nullable T state) throws TokenException {
    if (state == null) {
      throw new TokenException(ReturnValue.OPERATION_NOT_INITIALIZED);
    }
    return state;
  }
}
