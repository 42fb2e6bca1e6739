package io.countersign.service.internal.ops;

import io.countersign.service.internal.policy.Caller;
import io.countersign.service.internal.policy.DataType;
import io.countersign.service.internal.policy.Decision;
import io.countersign.service.internal.policy.Mechanism;
import io.countersign.service.internal.policy.Policy;
import io.countersign.service.internal.policy.Protection;
import io.countersign.service.internal.policy.Sentence;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * One call, and the facts for its audit entry, which are collected even if it fails. Not
 * thread-safe.
 */
public final class Call {
  private final Policy policy;
  private final Caller caller;
  private final Sentence sentence;
  private final List<String> keys = new ArrayList<>(2);
  private final List<String> mechanisms = new ArrayList<>(2);
  private @Nullable Decision decision;
  private @Nullable String request;
  private @Nullable String rejection;
  private int earlierKeys;

  public Call(Policy policy, Caller caller, Sentence sentence) {
    this.policy = policy;
    this.caller = caller;
    this.sentence = sentence;
  }

  public Policy policy() {
    return policy;
  }

  public Caller caller() {
    return caller;
  }

  public Sentence sentence() {
    return sentence;
  }

  /**
   * Returns the terms of the call.
   *
   * @throws ServiceException if the policy denies it
   */
  public Decision decision() {
    if (decision == null) {
      decision = policy.decide(caller, sentence);
    }
    return decision;
  }

  /** Returns true if performing the call blocks on the coordinator. */
  public boolean waitsForRing() {
    return decision().outgoing().map(Protection::ringKey).orElse(false);
  }

  /** Returns the line of the rule that allowed the call, or 0. */
  public int rule() {
    return decision == null ? 0 : decision.line();
  }

  /** Returns the UIDs of the keys used, the incoming one first. A ring key's is ring/NAME. */
  public List<String> keys() {
    return List.copyOf(keys);
  }

  /** Returns the mechanism of each of the {@link #keys}. */
  public List<String> mechanisms() {
    return List.copyOf(mechanisms);
  }

  /** Returns the id of the request to the ring. */
  public Optional<String> request() {
    return Optional.ofNullable(request);
  }

  /** Returns the reason why incoming data was rejected. For the audit log, never the caller. */
  public Optional<String> rejection() {
    return Optional.ofNullable(rejection);
  }

  Protection incoming() {
    return decision().incoming().orElseThrow();
  }

  Protection outgoing() {
    return decision().outgoing().orElseThrow();
  }

  DataType type() {
    return decision().type();
  }

  /** Starts an item of a batch. The keys of earlier items are not listed again. */
  void nextItem() {
    earlierKeys = keys.size();
  }

  void used(String uid, Mechanism mechanism) {
    for (int i = 0; i < earlierKeys; i++) {
      if (keys.get(i).equals(uid) && mechanisms.get(i).equals(mechanism.toString())) {
        return;
      }
    }
    keys.add(uid);
    mechanisms.add(mechanism.toString());
  }

  void requested(String id) {
    request = id;
  }

  void rejected(Rejected reason) {
    rejection = reason.getMessage();
  }
}
