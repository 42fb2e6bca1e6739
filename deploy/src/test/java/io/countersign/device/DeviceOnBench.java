package io.countersign.device;

import io.countersign.device.internal.core.CoreState;
import io.countersign.device.internal.core.DeviceCore;
import io.countersign.device.internal.core.Effect;
import io.countersign.device.internal.core.Input;
import io.countersign.device.internal.core.Job;
import io.countersign.device.internal.core.Step;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadStatement;
import java.security.SecureRandom;
import java.time.Instant;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Deque;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Supplier;

/**
 * A synchronous harness around a {@link DeviceCore} with real shares. It computes at once and keeps
 * its state in memory only. Not thread-safe.
 */
@SuppressWarnings("ReferenceEquality") // States are compared by identity.
public final class DeviceOnBench {
  private final Ring ring;
  private final String name;
  private final ShareVault vault;
  private final Supplier<DeviceCore> core;
  private final ShareSigner work;
  private final Map<Asked, Heard> known;
  private CoreState state = CoreState.EMPTY;

  /** True while other copies can reach the same state, so that caching pays. */
  private boolean common;

  /** A cache key: the state and the message, which together determine the reply. */
  private record Asked(CoreState state, DeviceProtocol question) {
    @Override
    public boolean equals(Object other) {
      return other instanceof Asked that && state == that.state && question.equals(that.question);
    }

    @Override
    public int hashCode() {
      return System.identityHashCode(state) + question.hashCode();
    }
  }

  private record Heard(List<DeviceProtocol> answers, CoreState after) {}

  /**
   * @param vault shared with other instances if need be; the caller closes it
   */
  public DeviceOnBench(Ring ring, String name, ShareVault vault, IdentitySigner identity) {
    this.ring = ring;
    this.name = name;
    this.vault = vault;
    this.core =
        () ->
            new DeviceCore(
                ring,
                ring.party(name).orElseThrow(),
                keyId -> vault.held(keyId).isPresent(),
                octets -> Octets.of(identity.sign(octets.toByteArray())),
                DeviceLimits.DEFAULT);
    this.work = new ShareSigner(name, vault, identity, new SecureRandom(), Gate.ALWAYS);
    this.known = new ConcurrentHashMap<>();
  }

  private DeviceOnBench(DeviceOnBench other) {
    this.ring = other.ring;
    this.name = other.name;
    this.vault = other.vault;
    this.core = other.core;
    this.work = other.work;
    this.known = other.known;
    this.state = other.state;
    this.common = true;
  }

  /** Returns an independent device with the same state. */
  public DeviceOnBench copy() {
    return new DeviceOnBench(this);
  }

  /** Returns the replies to a message, in order. */
  public List<DeviceProtocol> hear(String from, DeviceProtocol message, Instant now) {
    Heard heard = heard(from, message, now);
    common &= heard.after() == state;
    state = heard.after();
    return heard.answers();
  }

  /**
   * Like {@link #hear}, for a message that other copies get too. Copies in the same state share the
   * computed values and proofs.
   */
  public List<DeviceProtocol> hearAgain(String from, DeviceProtocol message, Instant now) {
    if (!common) {
      return hear(from, message, now);
    }
    Heard heard =
        known.computeIfAbsent(new Asked(state, message), question -> heard(from, message, now));
    state = heard.after();
    return heard.answers();
  }

  private Heard heard(String from, DeviceProtocol message, Instant now) {
    CoreState next = state;
    List<DeviceProtocol> answers = new ArrayList<>();
    Deque<Input> inputs = new ArrayDeque<>();
    inputs.add(new Input.Received(from, message, now, Optional.empty()));
    while (!inputs.isEmpty()) {
      Step step = core.get().step(next, inputs.remove());
      next = step.state();
      for (Effect effect : step.effects()) {
        if (effect instanceof Effect.Send send) {
          answers.add(send.message());
        } else if (effect instanceof Effect.Compute compute) {
          Job job = compute.job();
          inputs.add(new Input.Computed(job.id(), work.run(job), now));
        } else if (effect instanceof Effect.Report report) {
          answers.add(state(report.id()));
        } else if (effect instanceof Effect.TellHead) {
          answers.add(new DeviceProtocol.HeadTold(HeadStatement.NONE));
        }
      }
    }
    return new Heard(List.copyOf(answers), next);
  }

  /** Returns the device's status report. */
  public DeviceProtocol.DeviceState state(long probe) {
    return new DeviceProtocol.DeviceState(
        probe,
        name,
        vault.ready(),
        vault.engine().name(),
        vault.engine().eraseGuarantee(),
        ring.sequence(),
        ring.hash(),
        0,
        Octets.EMPTY.sha256(),
        state.running().size(),
        DeviceLimits.DEFAULT.computations(),
        1,
        /* silentMillis= */ -1,
        List.of(),
        List.of());
  }
}
