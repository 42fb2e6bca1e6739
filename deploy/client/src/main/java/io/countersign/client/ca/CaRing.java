package io.countersign.client.ca;

import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.ca.internal.ChainMemory;
import io.countersign.client.internal.Answer;
import io.countersign.client.internal.PendingFile;
import io.countersign.client.internal.SigningKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.internal.chain.ChainTrust;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.function.Consumer;

/** The calls that a CA makes to its ring. No answer is verified yet. */
interface CaRing {
  /** Returns the keys in the verified configuration. */
  List<SigningKey> keys();

  ChainTrust trust();

  ChainMemory memory();

  /** Returns the requester's own directory, if it has one. */
  Optional<Path> directory();

  /** Returns the limits that the devices enforce for a key. */
  AccessPolicy.Limits limits(String key);

  /** Returns true if the ring has people among its approvers. */
  boolean hasPeople();

  /**
   * Sends a GET and returns the JSON answer.
   *
   * @throws io.countersign.client.ClientException for an error answer, also 404
   */
  byte[] get(String path) throws InterruptedException;

  void post(String path, Object body) throws InterruptedException;

  /** Returns a new signed request as a JWS, without sending it: a batch for several items. */
  String request(String key, List<ToBeSigned> items, SigningOptions options);

  /** Checks that this requester made the pending request for the key, and returns its id. */
  String id(String key, PendingFile pending, Path file);

  /**
   * Submits or resumes a request.
   *
   * @return a signed answer for each item, or else the one answer that says why not
   */
  List<Answer> run(
      String request,
      List<ToBeSigned> items,
      SigningOptions options,
      Duration wait,
      Consumer<Answer> seen)
      throws InterruptedException;

  /** Returns the state of a request, unless the coordinator does not know it. */
  Optional<Answer> status(String id) throws InterruptedException;

  void cancel(String id) throws InterruptedException;
}
