package io.countersign.device;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.DispatcherSelector;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.device.internal.admission.AdmissionFilter;
import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.guard.GuardGate;
import io.countersign.device.internal.guard.GuardMessage;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SessionId;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import java.security.SecureRandom;
import java.time.Duration;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;

/**
 * A test harness that runs the guard of a disposable device without the signing device. It uses
 * shares on demand, through the same gate and {@link ShareSigner} as real signing, and discards the
 * results, so that no signature leaves.
 *
 * <p>Secrets: the shares, in the guard's vault. Thread-safe.
 *
 * <p>Only the lab uses it. It stays here because it uses shares through package-private access.
 */
public final class GuardDrill {
  private static final Octets NOTHING = Octets.of(new byte[32]);

  private final GuardSetup guard;
  private final GuardGate gate;
  private final IdentitySigner identity;
  private final Job job;

  /** A view of the gate that records the time of its last check, if that found it open. */
  private final class Asked implements Gate {
    private Optional<Duration> open = Optional.empty();

    @Override
    public boolean isOpen() {
      Duration at = guard.clock().get().boot();
      boolean is = gate.isOpen();
      open = is ? Optional.of(at) : Optional.empty();
      return is;
    }
  }

  /**
   * Creates a drill.
   *
   * @param ring a ring in which the device holds a share of the admin key
   * @param identity the device's identity key
   * @throws IllegalArgumentException if the device holds no such share
   */
  public GuardDrill(GuardSetup guard, Ring ring, IdentitySigner identity) {
    this.guard = guard;
    this.gate = new GuardGate(guard.clock());
    this.identity = identity;
    this.job = job(ring.swa(), guard.device());
  }

  /** Builds a job for an all-zero digest and session id, which no real vote can lead to. */
  private static Job job(Ring.KeySet key, String device) {
    PublicRecord record = key.sharing(SigningMode.PARALLEL).orElseThrow();
    int own =
        key.indexOf(device)
            .orElseThrow(() -> new IllegalArgumentException(device + " holds no share"));
    List<Integer> signers =
        Stream.iterate(own, i -> i % key.n() + 1).limit(record.threshold().t()).sorted().toList();
    SessionHeader header =
        new SessionHeader(
            record.keyId(),
            record.epoch(),
            new SessionId(NOTHING),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            NOTHING,
            Octets.EMPTY,
            SigningMode.PARALLEL,
            record.phf().rowsSeparating(signers).get(0),
            signers);
    return new Job.Partial(NOTHING, 1, record.keyId(), header, /* offsets= */ false);
  }

  /** Returns the guard actor, which fails with {@link DeviceErased} after an erasure. */
  public Behavior<Void> behavior() {
    return Behaviors.setup(context -> {
      ActorRef<GuardMessage> watcher =
          context.spawn(
              DeviceGuard.create(guard, gate),
              "guard",
              DispatcherSelector.fromConfig(GuardedDevice.GUARD_DISPATCHER));
      context.watch(watcher);
      return Behaviors.receive(Void.class)
          .onSignal(ChildFailed.class, AdmissionFilter::failed)
          .build();
    });
  }

  /**
   * Checks the gate before and after looking up the share, as signing does, but computes nothing.
   *
   * @return the boot-clock time of the last check; empty if the device may not act
   */
  public Optional<Duration> ask() {
    Asked asked = new Asked();
    boolean may =
        guard.vault().using(() -> asked.isOpen() && guard.vault().held(job.keyId()).isPresent());
    return may && asked.isOpen() ? asked.open : Optional.empty();
  }

  /**
   * Computes a partial signature as the device does, and discards it.
   *
   * @return the boot-clock time of the final gate check; empty if the device may not act
   * @throws IllegalStateException if the share is available but the computation failed
   */
  public Optional<Duration> act() {
    Asked asked = new Asked();
    ShareSigner work =
        new ShareSigner(guard.device(), guard.vault(), identity, new SecureRandom(), asked);
    Job.Outcome outcome = work.run(job);
    if (outcome instanceof Job.Failed not) {
      // A gate that opened between two checks still causes a guard refusal.
      boolean byGuard = not.refusal().check().startsWith("guard:");
      if (!byGuard && asked.open.isPresent() && guard.vault().held(job.keyId()).isPresent()) {
        throw new IllegalStateException("no partial signature was made: " + not.refusal());
      }
      return Optional.empty();
    }
    return asked.open;
  }

  /** Returns true if no share is in memory. */
  public boolean isEmpty() {
    return guard.vault().ready().isEmpty();
  }

  @Override
  public String toString() {
    return "GuardDrill[" + guard.device() + ", redacted]";
  }
}
