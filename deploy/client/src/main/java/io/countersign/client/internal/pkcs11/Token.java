package io.countersign.client.internal.pkcs11;

import io.countersign.client.internal.tool.ToolKey;
import io.countersign.client.internal.tool.ToolSigner;
import io.countersign.protocol.wire.Wire;
import java.security.SignatureException;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Predicate;
import java.util.stream.LongStream;
import java.util.stream.Stream;

/** What all connections share: the objects, whose handles count from 1, and the ring. */
final class Token {
  /** The bytes that all operations together may keep, to enclose them in their requests. */
  private static final int MAX_KEPT = 32 * Wire.MAX_CONTENT;

  private final ToolSigner signer;
  private final List<TokenObject> objects;
  private final Semaphore memory = new Semaphore(MAX_KEPT);

  Token(ToolSigner signer) {
    this.signer = signer;
    objects = signer.keys().stream().flatMap(key -> TokenObject.of(key).stream()).toList();
  }

  /** Returns the mechanisms for the types of key that the token has. */
  List<Long> mechanisms() {
    return Stream.of(Mechanism.values())
        .filter(mechanism -> signer.keys().stream().anyMatch(mechanism::fits))
        .map(mechanism -> mechanism.type)
        .toList();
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

  SignOperation begin(long keyHandle, long mechanism, byte[] parameter) throws TokenException {
    ToolKey key =
        object(keyHandle)
            .flatMap(TokenObject::signingKey)
            .orElseThrow(() -> new TokenException(ReturnValue.KEY_HANDLE_INVALID));
    return new SignOperation(key, mechanism, parameter);
  }

  /** Takes memory for input, which the caller must give back with {@link #release}. */
  void reserve(int bytes) throws TokenException {
    if (!memory.tryAcquire(bytes)) {
      throw new TokenException(
          ReturnValue.DEVICE_MEMORY,
          "the signatures in progress hold %d MiB of input already: give the tool fewer threads"
              .formatted(MAX_KEPT >> 20));
    }
  }

  void release(int bytes) {
    memory.release(bytes);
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
