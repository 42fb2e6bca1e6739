package io.countersign.deploy.simulate.internal.site;

import akka.actor.typed.ActorRef;
import akka.actor.typed.Props;
import akka.actor.typed.javadsl.Behaviors;
import io.countersign.coordinator.CoordinatorCommand;
import io.countersign.coordinator.CoordinatorCommand.Accepted;
import io.countersign.coordinator.CoordinatorCommand.Found;
import io.countersign.coordinator.CoordinatorCommand.NotFound;
import io.countersign.coordinator.CoordinatorCommand.Reply;
import io.countersign.coordinator.RequestView;
import io.countersign.deploy.simulate.internal.runtime.SimulatedClock;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.change.Renewal;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.MessageDigest;
import java.time.Duration;
import java.time.Instant;
import java.util.HexFormat;
import java.util.List;
import java.util.Random;
import java.util.function.BooleanSupplier;
import java.util.function.Function;
import java.util.function.Predicate;
import org.jspecify.annotations.Nullable;

/**
 * A simulated client that wants one document signed. It submits the request until it is accepted,
 * polls until it is signed, and retries after every failure. Checks that the signature verifies and
 * that no answer ever changes (I4, I6).
 */
public final class Client {
  public static final String KEY = "main";
  public static final String NAME = "operator";
  private static final long VALID_SECONDS = 3600;
  private static final Duration TIMEOUT = Duration.ofSeconds(6);
  private static final Duration WAIT = Duration.ofSeconds(4);
  private static final Duration PAUSE = Duration.ofMillis(700);
  private static final List<String> MODES = List.of("parallel", "serial", "any");

  private final World world;
  private final CoordinatorNode coordinator;
  private final Predicate<String> lied;
  private final String name;
  private final byte[] document;
  private final SignedRequest request;
  private boolean accepted;
  private @Nullable Octets signature;
  private boolean settled;
  private String waitsFor = "not accepted";
  private boolean cardsExpired;
  private BooleanSupplier overtaken = () -> false;
  private final ActorRef<Reply> line;
  private int questions;

  /** The coordinator incarnation that owes a reply; 0 once it has replied. */
  private int asked;

  /** The content of a request: the document, the key and the signing options. */
  public record Order(
      String key,
      String purpose,
      String name,
      SignatureAlgorithm algorithm,
      String mode,
      Octets document) {
    /** Returns the digest that its request states. */
    public String digest() {
      return HexFormat.of().formatHex(Client.digest(algorithm, document.toByteArray()));
    }
  }

  /**
   * Creates a client with a generated document.
   *
   * @param lied true for devices that misbehaved and may therefore be blamed
   */
  public static Client ofDocument(
      World world, CoordinatorNode coordinator, Predicate<String> lied, int number) {
    String name = "client-" + number;
    Random random = world.random(name);
    byte[] document =
        ("Document " + number + " of " + random.nextLong()).getBytes(StandardCharsets.US_ASCII);
    SignatureAlgorithm[] all = KeyType.RSA.algorithms().toArray(SignatureAlgorithm[]::new);
    SignatureAlgorithm algorithm = all[random.nextInt(all.length)];
    String mode = MODES.get(random.nextInt(MODES.size()));
    Order order = new Order(KEY, "document", "document.txt", algorithm, mode, Octets.of(document));
    return new Client(world, coordinator, lied, name, order);
  }

  /**
   * Creates an administrator client that has the next configuration record signed with the admin
   * key.
   */
  public static Client ofRecord(
      World world, CoordinatorNode coordinator, Predicate<String> lied, RingRecord next) {
    Ring ring = world.known().ring();
    Order order =
        new Order(
            RingRecord.SWA,
            "admin",
            Renewal.requestName(ring, next),
            SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
            "parallel",
            Octets.of(RingChange.unsigned(ring, next).octets()));
    return new Client(world, coordinator, lied, "administrator", order);
  }

  /** Creates a client with any order. */
  public Client(
      World world, CoordinatorNode coordinator, Predicate<String> lied, String name, Order order) {
    this.lied = lied;
    this.world = world;
    this.coordinator = coordinator;
    this.name = name;
    this.document = order.document().toByteArray();
    this.request = request(world, world.random("nonce of " + name), order, VALID_SECONDS);
    this.line =
        world
            .actors()
            .systemActorOf(
                Behaviors.receiveMessage(reply -> {
                  heard(reply);
                  return Behaviors.same();
                }),
                name,
                Props.empty());
  }

  /** Signs a request that is valid from now on. */
  public static SignedRequest request(World world, Random random, Order order, long validSeconds) {
    SignatureAlgorithm algorithm = order.algorithm();
    byte[] document = order.document().toByteArray();
    byte[] nonce = new byte[16];
    random.nextBytes(nonce);
    Instant now = SimulatedClock.rightAt(world.timeline().now());
    SigningRequest wanted =
        new SigningRequest(
            SigningRequest.VERSION,
            order.key(),
            order.purpose(),
            algorithm.label(),
            order.mode(),
            order.digest(),
            document.length,
            order.name(),
            SigningRequest.FORM_CONTENT,
            NAME,
            now.getEpochSecond(),
            now.getEpochSecond() + validSeconds,
            HexFormat.of().formatHex(nonce));
    return signed(world, wanted);
  }

  /** Signs a request as the requester. */
  public static SignedRequest signed(World world, SigningRequest wanted) {
    IdentitySigner signer = world.known().identity(NAME);
    return SignedRequest.sign(wanted, signer.publicKey().serial(), signer::sign);
  }

  private static byte[] digest(SignatureAlgorithm algorithm, byte[] document) {
    try {
      return MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(document);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException("every JDK has " + algorithm.hashAlgorithm(), e);
    }
  }

  /** Returns the id of its request. */
  public Octets request() {
    return request.id();
  }

  public Octets document() {
    return Octets.of(document);
  }

  /** Returns true once its request has reached a final state. */
  public boolean isDone() {
    return settled;
  }

  /** Returns its name and the last state that it was told, for a request that does not end. */
  public String progress() {
    return name + " is " + waitsFor;
  }

  /** Expects the request to be refused, because all cards have expired. */
  public void expectRefusal() {
    cardsExpired = true;
  }

  /** Lets a request for a record end without a signature once another record has its number. */
  public void giveUpWhen(BooleanSupplier numberIsTaken) {
    overtaken = numberIsTaken;
  }

  /** Fetches the result again, which must not have changed. */
  public void askAgain() {
    settled = false;
    begin();
  }

  public String name() {
    return name;
  }

  /** Submits the request, or polls its state once it is accepted. */
  public void begin() {
    if (accepted) {
      ask(replyTo -> new CoordinatorCommand.Show(request.id(), NAME, WAIT, replyTo));
    } else {
      ask(replyTo -> new CoordinatorCommand.Submit(request, Octets.of(document), replyTo));
    }
  }

  private void ask(Function<ActorRef<Reply>, CoordinatorCommand> command) {
    ActorRef<CoordinatorCommand> api = coordinator.api().orElse(null);
    if (api == null) {
      again();
      return;
    }
    int question = ++questions;
    asked = coordinator.incarnation();
    world.timeline().after(TIMEOUT, () -> timedOut(question));
    api.tell(command.apply(line));
  }

  private void timedOut(int question) {
    if (question == questions) {
      again();
    }
  }

  /** Handles a reply, unless the coordinator incarnation that sent it has ended. */
  private void heard(Reply reply) {
    if (asked == coordinator.incarnation() && coordinator.isUp()) {
      questions++;
      asked = 0;
      answered(reply);
    }
  }

  private void again() {
    world.timeline().after(PAUSE, this::begin);
  }

  private void answered(Reply reply) {
    if (reply instanceof Accepted || reply instanceof Found) {
      if (!accepted) {
        accepted = true;
        world.trace().say(name, "is accepted as " + request.id().hex().substring(0, 8));
      }
    }
    if (overtaken.getAsBoolean()) {
      settled = true;
    } else if (reply instanceof NotFound && accepted) {
      world.trace().broken("I6", name, "was accepted, and its request is not known any more");
    } else if (reply instanceof Found found && found.view().over()) {
      ended(found);
    } else {
      if (reply instanceof Found found) {
        waitsFor = found.view().state() + " " + found.view().missing();
      }
      again();
    }
  }

  private void ended(Found found) {
    if (cardsExpired) {
      if (found.view().state().equals(RequestView.SIGNED)) {
        world.trace().broken("I2", name, "has a signature although all cards have expired");
      }
      settled = true;
      return;
    }
    if (!found.view().state().equals(RequestView.SIGNED)) {
      world.trace().broken("I6", name, "is " + found.view().state() + ": " + found.view().reason());
      return;
    }
    for (RequestView.CulpritView culprit : found.view().culprits()) {
      if (!lied.test(culprit.device())) {
        world.trace().broken("I4", name, "hears that an honest device is blamed: " + culprit);
      }
    }
    Octets given = found.signature().orElseThrow().octets();
    if (signature == null) {
      world.trace().say(name, "has its signature, attempt " + found.view().attempts());
      if (!verifies(given)) {
        world.trace().broken("I4", name, "got a signature that does not verify");
      }
    } else if (!signature.equals(given)) {
      world.trace().broken("I6", name, "got two different signatures");
    }
    signature = given;
    settled = true;
  }

  /** Verifies the signature with the JDK. */
  private boolean verifies(Octets given) {
    return JavaVerifier.verifies(
        world.known().ring().key(request.request().key()).orElseThrow().publicKey(),
        request.request().algorithm(),
        document,
        given);
  }
}
