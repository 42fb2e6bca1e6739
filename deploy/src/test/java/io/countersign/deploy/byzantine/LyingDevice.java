package io.countersign.deploy.byzantine;

import akka.actor.typed.Behavior;
import akka.actor.typed.javadsl.ActorContext;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.device.DeviceOnBench;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.Threshold;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.Outbox;
import io.countersign.protocol.wire.SealedEnvelope;
import io.countersign.protocol.wire.Subject;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;
import java.util.Set;

/**
 * A lying device with the product's own node, keys, shares, transport and envelopes. Each request
 * meets the next {@link Way}, and {@code run/lies.txt} gets a line with the request and the way.
 */
@SuppressWarnings("EnumOrdinal") // The order of the constants is part of the test.
public final class LyingDevice {
  private final String name;
  private final NodeKeys keys;
  private final EnvelopeOpener opener;
  private final EnvelopeSealer sealer;
  private final Outbox outbox;
  private final Clock clock;
  private final DeviceOnBench honest;
  private final Loot loot;
  private final Path file;
  private final Random random;
  private final Map<Octets, Liar> liars = new HashMap<>();
  private int next;

  /** A message to be sent after a delay. */
  private record Later(String to, DeviceProtocol message) {}

  private LyingDevice(
      String name,
      NodeKeys keys,
      ShareVault vault,
      Outbox outbox,
      Clock clock,
      Path folder,
      int first) {
    this.name = name;
    this.keys = keys;
    this.outbox = outbox;
    this.clock = clock;
    this.opener =
        new EnvelopeOpener(name, keys.ring(), Set.of(Role.COORDINATOR), keys.agreement(), clock);
    this.sealer =
        new EnvelopeSealer(
            name, keys.ring(), keys.identity()::sign, keys.agreement(), clock, new SecureRandom());
    this.honest = new DeviceOnBench(keys.ring(), name, vault, keys.identity());
    Ring.KeySet key = keys.ring().key("main").orElseThrow();
    this.loot = loot(new Threshold(key.record().threshold(), key.n()));
    this.file = folder.resolve("run/lies.txt");
    this.random = new Random(first);
    this.next = first;
  }

  /** Creates the device; {@code first} is the index of the way used for the first request. */
  public static Behavior<SealedEnvelope> create(
      String name,
      NodeKeys keys,
      ShareVault vault,
      Outbox outbox,
      Clock clock,
      Path folder,
      int first) {
    return Behaviors.setup(context -> {
      LyingDevice device = new LyingDevice(name, keys, vault, outbox, clock, folder, first);
      return Behaviors.receive(SealedEnvelope.class)
          .onAnyMessage(envelope -> {
            Arrivals.open(device.opener, envelope).ifPresent(one -> device.hear(context, one));
            return Behaviors.same();
          })
          .build();
    });
  }

  /** Uses the shares of another dealing, because no process of a real ring has all shares. */
  private static Loot loot(Threshold threshold) {
    Dealing other =
        new Dealer(Engines.best(), new SecureRandom())
            .deal(InsecureTestPrimes.second(), threshold, Set.of(Family.ADD, Family.MULT));
    return new Loot(other, other, InsecureTestPrimes.factor(InsecureTestPrimes.second()));
  }

  private void hear(ActorContext<SealedEnvelope> context, EnvelopeOpener.Opened opened) {
    if (!(opened.message() instanceof DeviceProtocol question)) {
      return;
    }
    List<DeviceProtocol> answers = honest.hear(opened.from(), question, clock.instant());
    Octets request = Subject.of(question).request();
    if (request.length() == 0) {
      answers.forEach(answer -> send(new Later(opened.from(), answer)));
      return;
    }
    for (Liar.Said said : liars.computeIfAbsent(request, this::liar).answers(question, answers)) {
      Later later = new Later(opened.from(), said.message());
      if (said.after().isZero()) {
        send(later);
      } else {
        context.scheduleOnce(said.after(), context.spawnAnonymous(sender()), later);
      }
    }
  }

  private Behavior<Later> sender() {
    return Behaviors.receive(Later.class)
        .onAnyMessage(later -> {
          send(later);
          return Behaviors.stopped();
        })
        .build();
  }

  /** Sends a message. Synchronized because delayed messages are sent from other actors. */
  private synchronized void send(Later later) {
    outbox.send(later.to(), sealer.seal(later.to(), later.message()));
  }

  private Liar liar(Octets request) {
    Way way = Way.values()[next++ % Way.values().length];
    try {
      Files.writeString(
          file, request + " " + way + "\n", StandardOpenOption.CREATE, StandardOpenOption.APPEND);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
    return new Liar(way, new Forger(keys.ring(), name, keys.identity()), loot, random);
  }
}
