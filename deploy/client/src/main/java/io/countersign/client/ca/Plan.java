package io.countersign.client.ca;

import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.Prepared;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.Consumer;

/** The work of one CA operation, before and after the ring signs. Days may lie between the two. */
interface Plan<T> {
  /** Returns the inputs by name. A frozen request is resumed only with the same ones. */
  Map<String, String> subject();

  /** Returns the key that signs, if it is not the CA's own. */
  default Optional<CaKey> signer() throws InterruptedException {
    return Optional.empty();
  }

  /** Returns the result if nothing has to be signed. It is called before each {@link #prepare}. */
  default Optional<T> finished() throws InterruptedException {
    return Optional.empty();
  }

  /** Checks the inputs against the CA's present state, and returns what to sign. */
  List<Prepared> prepare(Consumer<String> notes) throws InterruptedException;

  /**
   * Returns why frozen items must be prepared again, if they must.
   *
   * @param signed true if the ring has signed them already
   */
  default Optional<String> outdated(List<Prepared> items, boolean signed)
      throws InterruptedException {
    return Optional.empty();
  }

  /**
   * @param signatures one for each item, verified
   */
  T finish(List<Prepared> items, List<byte[]> signatures, Consumer<String> notes)
      throws InterruptedException;

  static Prepared item(
      CaKey key, String name, String purpose, byte[] content, Map<String, String> state) {
    return new Prepared(ToBeSigned.of(name, purpose, key.algorithm(), content), state);
  }

  static String digest(byte[] bytes) {
    return DocumentDigests.hash("SHA-256", bytes).hex();
  }
}
