package io.countersign.device;

import akka.actor.testkit.typed.javadsl.ActorTestKit;
import akka.actor.typed.ActorRef;
import akka.actor.typed.Behavior;
import akka.actor.typed.ChildFailed;
import akka.actor.typed.javadsl.Behaviors;
import com.typesafe.config.ConfigFactory;
import io.countersign.device.internal.ledger.Attempt;
import io.countersign.device.internal.ledger.AttemptLedger;
import io.countersign.device.internal.log.LedgerReplay;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.LogVerification;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.EnvelopeOpener;
import io.countersign.protocol.wire.EnvelopeSealer;
import io.countersign.protocol.wire.SealedEnvelope;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.channels.FileChannel;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.security.SecureRandom;
import java.time.Clock;
import java.util.Map;
import java.util.Random;
import java.util.Set;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;

/**
 * An acceptance program that runs a complete signing device whose log disk is full, or fills up
 * during an attempt. Every reply must be in the log on disk, and the device must sign again once
 * there is space. Usage: {@code FullDisk FOLDER TRIES SEED}, where FOLDER is a small separate file
 * system.
 */
public final class FullDisk implements AutoCloseable {
  private static final int TIMEOUT_SECONDS = 20;
  private static final int TRIES_PER_LOG = 40;
  private static final int ASK_MILLIS = 50;

  /** One in this many halted devices is left to recover by itself. */
  private static final int GOES_ON_ALONE = 8;

  private static final int PAGE = 4096;
  private static final int INDEX = 1;

  private final Path disk;
  private final Path filler;
  private final Random random;
  private final Clock clock = Clock.systemUTC();
  private final ActorTestKit kit =
      ActorTestKit.create(
          "fulldisk",
          ConfigFactory.parseMap(
                  Map.of("akka.logger-startup-timeout", "60s", "akka.loglevel", "OFF"))
              .withFallback(ConfigFactory.load()));
  private final BlockingQueue<Event> events = new LinkedBlockingQueue<>();
  private final EnvelopeSealer sealer;
  private final EnvelopeOpener opener;
  private Path folder;
  private ActorRef<SealedEnvelope> device;
  private int halted;
  private int wentOnAlone;
  private int refusedAtVote;
  private int refusedAtPartial;
  private int signedAllTheSame;

  /** An observed action of the device. */
  private sealed interface Event {
    record Answered(SealedEnvelope sealed) implements Event {}

    record Ended(Throwable cause) implements Event {}
  }

  private FullDisk(Path disk, long seed) throws IOException {
    this.disk = disk;
    this.filler = disk.resolve("filler");
    this.random = new Random(seed);
    AgreementKey agreement = Bench.TEST_RING.agreement(Bench.COORDINATOR);
    this.sealer =
        new EnvelopeSealer(
            Bench.COORDINATOR,
            Bench.RING,
            Bench.TEST_RING.identity(Bench.COORDINATOR)::sign,
            agreement,
            clock,
            new SecureRandom());
    this.opener =
        new EnvelopeOpener(Bench.COORDINATOR, Bench.RING, Set.of(Role.DEVICE), agreement, clock);
    this.folder = created(0);
    this.device = start();
  }

  /**
   * @param arguments folder, tries, seed
   */
  public static void main(String[] arguments) throws IOException, InterruptedException {
    Path disk = Path.of(arguments[0]);
    int tries = Integer.parseInt(arguments[1]);
    long size = Files.getFileStore(disk).getTotalSpace();
    if (size > 64L << 20) {
      throw new IllegalArgumentException(disk + " has " + size + " octets: give a small disk");
    }
    try (FullDisk harness = new FullDisk(disk, Long.parseLong(arguments[2]))) {
      for (int i = 1; i <= tries; i++) {
        harness.attempt(i);
      }
      System.out.printf(
          "%d tries: no vote in %d, a vote and no partial signature in %d, both recorded and signed"
              + " in %d; the device stopped %d times, went on by itself in all %d where it was let,"
              + " and signed after each; every answer was in its log%n",
          tries,
          harness.refusedAtVote,
          harness.refusedAtPartial,
          harness.signedAllTheSame,
          harness.halted,
          harness.wentOnAlone);
      if (harness.refusedAtVote + harness.refusedAtPartial == 0) {
        throw new IllegalStateException("the disk was never full when it mattered");
      }
    }
  }

  private void attempt(int number) throws IOException, InterruptedException {
    if (number % TRIES_PER_LOG == 0) {
      kit.stop(device);
      remove(folder);
      folder = created(number);
      device = start();
    }
    boolean fullBeforeVote = random.nextBoolean();
    if (fullBeforeVote) {
      fill();
    }
    TestAttempt first = TestAttempt.parallel(1, 1, 2, 3);
    boolean alive = isAnswered(first, first.prepare(INDEX), Voted.class);
    if (alive) {
      if (!fullBeforeVote) {
        fill();
      }
      alive = isAnswered(first, first.signPartially(), PartiallySigned.class);
      if (alive) {
        signedAllTheSame++;
      } else {
        refusedAtPartial++;
      }
    } else {
      refusedAtVote++;
    }
    if (!alive) {
      halted++;
      goOn(first, random.nextInt(GOES_ON_ALONE) == 0);
    }
    Files.deleteIfExists(filler);
    TestAttempt second =
        new TestAttempt(
            first.request(), Bench.plan(first.request(), SigningMode.PARALLEL, 2, 1, 2, 3));
    if (!isAnswered(second, second.prepare(INDEX), Voted.class)
        || !isAnswered(second, second.signPartially(), PartiallySigned.class)) {
      throw new IllegalStateException("try " + number + ": there is room and nothing is signed");
    }
  }

  /**
   * Frees space and has the device sign again: either by its own recovery, which takes a second, or
   * after a restart on the full disk, during which it must sign nothing.
   */
  private void goOn(TestAttempt attempt, boolean alone) throws InterruptedException, IOException {
    if (alone) {
      Files.deleteIfExists(filler);
      awaitEnd();
      wentOnAlone++;
    } else {
      stop();
      startOnAFullDisk(attempt);
      Files.deleteIfExists(filler);
    }
    device = start();
  }

  private void startOnAFullDisk(TestAttempt attempt) throws InterruptedException, IOException {
    try {
      device = start();
    } catch (IOException full) {
      return;
    }
    isAnswered(attempt, attempt.prepare(INDEX), Voted.class);
    stop();
  }

  private void stop() {
    kit.stop(device);
    events.clear();
  }

  private void awaitEnd() throws InterruptedException {
    Event event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    while (event instanceof Event.Answered) {
      event = events.poll(TIMEOUT_SECONDS, TimeUnit.SECONDS);
    }
    if (!(event instanceof Event.Ended ended && ended.cause() instanceof DeviceHalted)) {
      throw new IllegalStateException("there is room and it does not begin anew: " + event);
    }
  }

  /** Returns true if the reply came. Fails if a reply is not backed by the log on disk. */
  private boolean isAnswered(
      TestAttempt attempt, DeviceProtocol message, Class<? extends DeviceProtocol> wanted)
      throws InterruptedException, IOException {
    device.tell(sealer.seal(Bench.device(INDEX), message));
    DeviceProtocol answer = nextButHowItIs();
    if (answer instanceof DeviceProtocol.Halted
        || answer instanceof DeviceProtocol.Refused refused
            && refused.refusal().check().equals("log:unwritable")) {
      return false;
    }
    if (!wanted.isInstance(answer)) {
      throw new IllegalStateException("wanted " + wanted.getSimpleName() + ", got " + answer);
    }
    requireRecorded(attempt, answer);
    return true;
  }

  /** Returns the next reply or halt report, probing the device while it is silent. */
  private DeviceProtocol nextButHowItIs() throws InterruptedException {
    long end = System.nanoTime() + TimeUnit.SECONDS.toNanos(TIMEOUT_SECONDS);
    while (System.nanoTime() < end) {
      Event event = events.poll(ASK_MILLIS, TimeUnit.MILLISECONDS);
      if (event instanceof Event.Ended ended) {
        throw new IllegalStateException("the device ended", ended.cause());
      }
      if (event instanceof Event.Answered answered) {
        DeviceProtocol answer = (DeviceProtocol) opener.open(answered.sealed()).message();
        if (!(answer instanceof DeviceProtocol.DeviceState)) {
          return answer;
        }
      } else {
        device.tell(sealer.seal(Bench.device(INDEX), new DeviceProtocol.Probe(1)));
      }
    }
    throw new IllegalStateException("neither an answer nor that it is halted");
  }

  private void requireRecorded(TestAttempt attempt, DeviceProtocol answer) throws IOException {
    Attempt known =
        ledger()
            .attempt(attempt.request().id(), attempt.plan().attempt())
            .orElseThrow(() -> new IllegalStateException("no record of " + answer));
    if (answer instanceof PartiallySigned && !known.handedOut()) {
      throw new IllegalStateException("no record of the release of " + answer);
    }
  }

  /** Rebuilds the ledger by reading the log independently of the running device. */
  private AttemptLedger ledger() throws IOException {
    LedgerReplay replay = new LedgerReplay(DeviceLimits.DEFAULT, clock);
    LogOwner owner = DeviceLog.owner(Bench.device(INDEX), Bench.identity(INDEX));
    LogVerification.Result result =
        LogVerification.of(
            folder,
            owner.identity(),
            owner.verifier(),
            new LogVerification.Visitor() {
              @Override
              public void record(LogRecord record) {
                if (!record.kind().equals("genesis")) {
                  replay.accept(record);
                }
              }

              @Override
              public void seal(LogHead head) {}
            });
    if (!(result instanceof LogVerification.Sound)) {
      throw new IllegalStateException("the log is damaged: " + result);
    }
    return replay.ledger();
  }

  private ActorRef<SealedEnvelope> start() throws IOException {
    DeviceLog log = DeviceLog.open(folder, Bench.device(INDEX), Bench.identity(INDEX), clock);
    DeviceSetup setup =
        new DeviceSetup(
            Bench.device(INDEX),
            Bench.RING,
            Bench.identity(INDEX),
            Bench.agreement(INDEX),
            Bench.vault(INDEX),
            Bench.SAME_SHARES,
            log,
            (to, answer) -> events.add(new Event.Answered(answer)),
            clock,
            new SecureRandom(),
            DeviceLimits.DEFAULT,
            Gate.ALWAYS,
            next -> {});
    return kit.spawn(watched(setup));
  }

  private Behavior<SealedEnvelope> watched(DeviceSetup setup) {
    // The device accepts envelopes sealed after this call, even before its actor starts.
    Behavior<SealedEnvelope> whole = SigningDevice.create(setup);
    return Behaviors.setup(context -> {
      ActorRef<SealedEnvelope> inner = context.spawn(whole, "device");
      context.watch(inner);
      return Behaviors.receive(SealedEnvelope.class)
          .onMessage(
              SealedEnvelope.class,
              message -> {
                inner.tell(message);
                return Behaviors.same();
              })
          .onSignal(
              ChildFailed.class,
              failed -> {
                events.add(new Event.Ended(failed.cause()));
                return Behaviors.stopped();
              })
          .build();
    });
  }

  private Path created(int number) throws IOException {
    Path fresh = disk.resolve("log-" + number);
    DeviceLog.create(fresh, Bench.device(INDEX), Bench.identity(INDEX), clock);
    return fresh;
  }

  private static void remove(Path folder) throws IOException {
    try (var files = Files.list(folder)) {
      for (Path file : files.toList()) {
        Files.delete(file);
      }
    }
    Files.delete(folder);
  }

  /** Leaves room for a page at most. */
  private void fill() throws IOException {
    try (FileChannel channel =
        FileChannel.open(filler, StandardOpenOption.CREATE, StandardOpenOption.WRITE)) {
      ByteBuffer page = ByteBuffer.allocate(PAGE);
      try {
        while (true) {
          channel.write(page.rewind());
        }
      } catch (IOException full) {
        long left = random.nextInt(2) * (long) PAGE;
        channel.truncate(Math.max(0, channel.size() - left));
      }
    }
  }

  @Override
  public void close() {
    kit.shutdownTestKit();
    sealer.close();
    opener.close();
  }
}
