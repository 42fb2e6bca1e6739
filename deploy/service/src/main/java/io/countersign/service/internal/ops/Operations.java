package io.countersign.service.internal.ops;

import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.keys.KeyException;
import io.countersign.service.internal.keys.KeyServer;
import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.DataType;
import io.countersign.service.internal.policy.Operation;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.storage.StorageException;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import org.jspecify.annotations.Nullable;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Performs calls under a policy. Thread-safe. Every failure is a {@link ServiceException}, and all
 * failed decryptions are the same one.
 */
public final class Operations {
  private static final Logger LOG = LoggerFactory.getLogger(Operations.class);
  private static final byte[] DETACHED = {};
  private static final int MIN_DATA_KEY = 16;
  private static final int DEFAULT_DATA_KEY = 32;
  private static final int MAX_DATA_KEY = 64;

  private interface Step<T> {
    T run() throws GeneralSecurityException, IOException;
  }

  private final Encryption encryption;
  private final Signing signing;
  private final RingSignatures ring;

  public Operations(KeyServer server, RingSignatures ring) {
    Keys keys = new Keys(server);
    this.encryption = new Encryption(keys, new RawEncryption(new NonceBudget(server.rows("ops"))));
    this.signing = new Signing(keys, ring);
    this.ring = ring;
  }

  /** Performs a call on data in memory. A managed signature or MAC holds the data. */
  public Result perform(Call call, Input input) {
    return inMemory(() -> checked(call, input, () -> whole(call, input)));
  }

  /** Performs a call on each item. The first failure ends the batch, and names its item. */
  public Result performAll(Call call, List<Input> items) {
    if (call.waitsForRing() || call.sentence().op() == Operation.RANDOM) {
      throw ServiceException.badRequest(
          "random and signing with a ring key take no items: make one call for each");
    }
    List<Result> results = new ArrayList<>(items.size());
    for (Input item : items) {
      call.nextItem();
      try {
        results.add(perform(call, item));
      } catch (ServiceException e) {
        throw e.inItem(results.size());
      }
    }
    return new Result.Batch(results);
  }

  private Result whole(Call call, Input input) throws GeneralSecurityException, IOException {
    byte[] data = input.data();
    byte[] signature = input.signature();
    byte[] context = input.context();
    return switch (call.sentence().op()) {
      case ENCRYPT -> encrypted(call, context, Plaintext.of(call.type(), data));
      case TRANSLATE, REWRAP ->
          encrypted(
              call,
              context,
              encryption.decrypt(call, context, data, InputStream.nullInputStream()));
      case DECRYPT -> {
        Plaintext plaintext =
            encryption.decrypt(call, context, data, InputStream.nullInputStream());
        yield new Result.Data(bytes(plaintext), false);
      }
      case SIGN, MAC ->
          signing.sign(call, Plaintext.of(call.type(), limited(data)), data, input.timeout());
      case VERIFY, VERIFY_MAC ->
          signature == null
              ? new Result.Verdict(true, signing.verify(call, data))
              : verified(call, Plaintext.of(call.type(), data), signature);
      case RANDOM -> random(call.type(), input.size());
      case DATA_KEY -> dataKey(call, input);
    };
  }

  private Result dataKey(Call call, Input input) throws GeneralSecurityException {
    int size = input.size() == 0 ? DEFAULT_DATA_KEY : input.size();
    if (input.data().length > 0) {
      throw ServiceException.badRequest("data-key takes no data: leave it out");
    }
    if (size < MIN_DATA_KEY || size > MAX_DATA_KEY) {
      throw ServiceException.badRequest(
          "a data key has %d to %d bytes: change the size".formatted(MIN_DATA_KEY, MAX_DATA_KEY));
    }
    call.type().checkSize(size);
    byte[] key = Envelope.random(size);
    return new Result.DataKey(key, encryption.encrypt(call, input.context(), key));
  }

  private Result encrypted(Call call, byte[] context, Plaintext plaintext)
      throws GeneralSecurityException {
    return new Result.Data(
        encryption.encrypt(call, context, bytes(plaintext)), call.outgoing().managed());
  }

  private static byte[] bytes(Plaintext plaintext) {
    if (!plaintext.isWhole()) {
      throw needsStream();
    }
    return limited(plaintext.bytes());
  }

  private static byte[] limited(byte[] data) {
    if (data.length > Plaintext.IN_MEMORY) {
      throw needsStream();
    }
    return data;
  }

  private static ServiceException needsStream() {
    return ServiceException.tooLarge(
        "the data has more than 1 MiB: send it as application/octet-stream");
  }

  private Result verified(Call call, Plaintext plaintext, byte[] signature)
      throws GeneralSecurityException, IOException {
    signing.verify(call, plaintext, signature);
    return new Result.Verdict(true, null);
  }

  private static Result random(DataType type, int size) {
    if (size < 1 || size > Plaintext.IN_MEMORY) {
      throw ServiceException.badRequest(
          "random needs a size: ask for 1 to " + Plaintext.IN_MEMORY + " bytes");
    }
    type.checkSize(size);
    return new Result.Data(Envelope.random(size), false);
  }

  /**
   * Performs a call on data of any size, in bounded memory. Encryption, decryption and translation
   * write to {@code out}, which must be discarded after an exception. A managed signature or MAC is
   * detached.
   *
   * @param signature as in {@link Input}
   * @throws IOException if one of the streams fails
   */
  public Result stream(
      Call call, InputStream in, OutputStream out, byte @Nullable [] signature, Duration timeout)
      throws IOException {
    return stream(call, in, out, new Input(DETACHED, signature, 0, timeout));
  }

  /** Performs a streamed call whose other arguments, such as a context, are in {@code input}. */
  public Result stream(Call call, InputStream in, OutputStream out, Input input)
      throws IOException {
    byte[] signature = input.signature();
    byte[] context = input.context();
    return checked(
        call,
        input,
        () ->
            switch (call.sentence().op()) {
              case ENCRYPT -> written(call, context, Plaintext.read(call.type(), in), out);
              case DECRYPT, TRANSLATE, REWRAP ->
                  written(call, context, encryption.decrypt(call, context, start(in), in), out);
              case SIGN, MAC ->
                  signing.sign(call, Plaintext.read(call.type(), in), DETACHED, input.timeout());
              case VERIFY, VERIFY_MAC ->
                  signature == null
                      ? new Result.Verdict(true, signing.verify(call, start(in)))
                      : verified(call, Plaintext.read(call.type(), in), signature);
              case RANDOM, DATA_KEY ->
                  throw ServiceException.badRequest(
                      call.sentence().op() + " takes no data: send JSON with a size");
            });
  }

  private static byte[] start(InputStream in) throws IOException {
    return in.readNBytes(Encryption.MAX_COMPACT + 1);
  }

  private Result written(Call call, byte[] context, Plaintext plaintext, OutputStream out)
      throws GeneralSecurityException, IOException {
    if (call.sentence().op() == Operation.DECRYPT) {
      plaintext.copyTo(out);
    } else {
      encryption.encrypt(call, context, plaintext, out);
    }
    return new Result.Written();
  }

  /** Returns the state or the signature of a request that this caller made. Blocks. */
  public Result poll(Policy policy, Caller caller, String id, Duration timeout) {
    return inMemory(() -> ring.poll(policy, caller, id, timeout));
  }

  /** Returns the JWK set of the public keys with which a caller may sign or verify. */
  public String jwks(Policy policy, Caller caller) {
    return inMemory(() -> signing.jwks(policy, caller));
  }

  private static Result checked(Call call, Input input, Step<Result> step) throws IOException {
    call.decision();
    Operation op = call.sentence().op();
    boolean verifies = op == Operation.VERIFY || op == Operation.VERIFY_MAC;
    if (input.signature() != null && !verifies) {
      throw ServiceException.badRequest(op + " takes no signature: leave it out");
    }
    if (input.context().length > 0 && !op.encrypts() && op != Operation.DECRYPT) {
      throw ServiceException.badRequest(op + " takes no context: leave it out");
    }
    if (input.context().length == 0 && call.decision().requiresContext()) {
      throw ServiceException.badRequest(
          "the policy requires a context for this call: give one, such as the row's id");
    }
    try {
      return translated(step);
    } catch (Rejected reason) {
      call.rejected(reason);
      if (verifies) {
        return new Result.Verdict(false, null);
      }
      throw new ServiceException(
          422,
          "decryption-failed",
          "the data cannot be decrypted: check that it is whole and unchanged, and that from, to,"
              + " type and context are those of its encryption");
    }
  }

  private static <T> T inMemory(Step<T> step) {
    try {
      return translated(step);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static <T> T translated(Step<T> step) throws IOException {
    try {
      return step.run();
    } catch (KeyException e) {
      String detail = String.valueOf(e.getMessage());
      throw switch (e.kind()) {
        case UNAVAILABLE -> new ServiceException(503, "unavailable", detail);
        case DAMAGED -> new ServiceException(500, "damaged", detail);
        case REFUSED -> ServiceException.denied(detail);
      };
    } catch (StorageException e) {
      throw unavailable("the key store", e);
    } catch (GeneralSecurityException | ProviderException e) {
      throw unavailable("an engine", e);
    }
  }

  private static ServiceException unavailable(String part, Exception cause) {
    LOG.warn("{} failed: {}", part, cause.toString());
    return new ServiceException(
        503, "unavailable", part + " failed: repeat the call, or see the service's log");
  }
}
