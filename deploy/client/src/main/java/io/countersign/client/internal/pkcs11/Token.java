package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import java.security.SignatureException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.LongStream;

/** What all connections share: the objects, whose handles count from 1, and the ring. */
final class Token {
  /** Each operation may hold a message that is small enough to enclose. */
  static final int MAX_OPERATIONS = 32;

  private final ToolSigner signer;
  private final List<TokenObject> objects;
  private final Semaphore operations = new Semaphore(MAX_OPERATIONS);

  Token(ToolSigner signer) {
    this.signer = signer;
    objects = signer.keys().stream().flatMap(key -> TokenObject.of(key).stream()).toList();
  }

  Optional<TokenObject> object(long handle) {
    return handle >= 1 && handle <= objects.size()
        ? Optional.of(objects.get((int) handle - 1))
        : Optional.empty();
  }

  List<Long> find(Predicate<TokenObject> template) {
    return LongStream.rangeClosed(1, objects.size())
        .filter(handle -> object(handle).filter(template).isPresent())
        .boxed()
        .toList();
  }

  /** Starts an operation, which the caller must end with {@link #release}. */
  SignOperation begin(long keyHandle, long mechanism, byte[] parameter) throws TokenException {
    ToolKey key =
        object(keyHandle)
            .flatMap(TokenObject::signingKey)
            .orElseThrow(() -> new TokenException(ReturnValue.KEY_HANDLE_INVALID));
    SignOperation operation = new SignOperation(key, mechanism, parameter);
    if (!operations.tryAcquire()) {
      throw new TokenException(
          ReturnValue.DEVICE_MEMORY,
          MAX_OPERATIONS + " signatures are in progress already: run fewer tools at once");
    }
    return operation;
  }

  void release() {
    operations.release();
  }

  /** Asks the ring for the signature, and waits for it. */
  byte[] sign(SignOperation operation) throws TokenException {
    try {
      return signer.sign(operation.key(), operation.finish()).toByteArray();
    } catch (SignatureException e) {
      throw new TokenException(ReturnValue.FUNCTION_FAILED, String.valueOf(e.getMessage()));
    }
  }
}
