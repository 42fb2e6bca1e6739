package io.countersign.deploy.console.internal;

import io.countersign.client.ClientException;
import io.countersign.client.ca.CertificateAuthority;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.ca.internal.Drafts;
import io.countersign.deploy.web.internal.Refusal;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.inventory.CertificateType;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.math.BigInteger;
import java.time.Clock;
import java.time.Instant;
import java.util.Arrays;
import java.util.Optional;
import java.util.concurrent.Semaphore;
import java.util.function.Consumer;
import java.util.function.Function;

/** Gives a signed-in page's call the authority of the key that it names. Thread-safe. */
final class CaCalls {
  /** Room for the largest file of a CSR. */
  private static final int MAX_BYTES = 384 * 1024;

  private static final int LOOKUP_BYTES = 4096;
  private static final int BAD_GATEWAY = 502;

  private final VerifiedRecords records;
  private final Consumer<WebRoute.Call> admission;
  private final Database database;
  private final Clock clock;
  private final ChainMemory chains = new ChainMemory(Optional.empty());

  /** Each call may hold a CRL of 8 MiB in a node's small heap. */
  private final Semaphore running = new Semaphore(2, true);

  /** Reads the coordinator's CA database, which need not be trusted. */
  @FunctionalInterface
  interface Database {
    /**
     * @param path as a requester would name it
     */
    byte[] get(String path, WebRoute.Call caller) throws InterruptedException;
  }

  /** Computes the JSON of an answer. Bad input is an {@link IllegalArgumentException}. */
  @FunctionalInterface
  interface Work {
    Object answer(Call call) throws IOException, InterruptedException;
  }

  record Call(Posted posted, CertificateAuthority ca, Ring ring, Instant now) {
    String key() {
      return posted.text("key");
    }

    AccessPolicy.Limits limits() {
      return ring.policy().limits(key());
    }

    CertificateType type() {
      return choice("type", CertificateType.values(), CertificateType::label)
          .orElse(CertificateType.X509);
    }

    /** Returns the value that an optional field names. */
    <T> Optional<T> choice(String field, T[] values, Function<T, String> label) {
      return posted
          .optionalText(field)
          .map(text ->
              Arrays.stream(values)
                  .filter(one -> label.apply(one).equals(text))
                  .findAny()
                  .orElseThrow(() ->
                      Posted.malformed(
                          field, "one of " + Arrays.stream(values).map(label).toList())));
    }

    /** OpenSSH writes serial numbers in decimal. */
    int radix() {
      return type() == CertificateType.SSH ? 10 : 16;
    }

    /** Reads a serial number as the listing writes it. */
    BigInteger serial(String text) {
      if (!text.matches(type() == CertificateType.SSH ? "[0-9]{1,20}" : "-?[0-9a-f]{1,256}")) {
        throw new IllegalArgumentException(
            "a serial number is decimal for OpenSSH, and hexadecimal for X.509");
      }
      return new BigInteger(text, radix());
    }
  }

  /**
   * @param admission throws a {@link Refusal} if the caller may not see the CA database
   */
  CaCalls(
      VerifiedRecords records, Consumer<WebRoute.Call> admission, Database database, Clock clock) {
    this.admission = admission;
    this.records = records;
    this.database = database;
    this.clock = clock;
  }

  WebRoute route(String path, Work work) {
    return WebRoute.post(path, MAX_BYTES, call -> answer(call, work));
  }

  /** Returns the route by which a {@link LocalConsole} reads the database. */
  WebRoute lookups() {
    return WebRoute.post(ConsoleRoutes.CA_DATABASE, LOOKUP_BYTES, this::lookUp);
  }

  /** Returns the keys, whose OpenPGP certificates the coordinator keeps beside the database. */
  FormatKeys keys() {
    return new FormatKeys((path, call) -> {
      admission.accept(call);
      return database.get(path, call);
    });
  }

  private Reply lookUp(WebRoute.Call call) throws InterruptedException {
    admission.accept(call);
    String path = Posted.of(call.body().read()).text("path");
    running.acquire();
    try {
      return Reply.ok(Reply.JSON, database.get(path, call));
    } finally {
      running.release();
    }
  }

  private Reply answer(WebRoute.Call call, Work work) throws IOException, InterruptedException {
    admission.accept(call);
    Ring ring = records.ring(call);
    Posted posted = Posted.of(call.body().read());
    running.acquire();
    try (CertificateAuthority ca =
        Drafts.get().authority(ring, posted.text("key"), path -> read(path, call), chains, clock)) {
      return Reply.json(work.answer(new Call(posted, ca, ring, clock.instant())));
    } catch (IllegalArgumentException e) {
      throw new Refusal(400, "ca", String.valueOf(e.getMessage()), e);
    } catch (ClientException e) {
      int status = Refusal.isStatus(e.status()) ? e.status() : BAD_GATEWAY;
      throw new Refusal(status, e.code(), String.valueOf(e.getMessage()), e);
    } finally {
      running.release();
    }
  }

  private byte[] read(String path, WebRoute.Call caller) throws InterruptedException {
    try {
      return database.get(path, caller);
    } catch (Refusal e) {
      throw new ClientException(e.code(), e.status(), String.valueOf(e.getMessage()));
    }
  }
}
