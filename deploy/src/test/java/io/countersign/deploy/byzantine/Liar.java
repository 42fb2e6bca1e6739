package io.countersign.deploy.byzantine;

import io.countersign.deploy.byzantine.Forger.Session;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.StrayValue;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.DeviceProtocol.HopSigned;
import io.countersign.protocol.wire.DeviceProtocol.PartiallySigned;
import io.countersign.protocol.wire.DeviceProtocol.Prepare;
import io.countersign.protocol.wire.DeviceProtocol.Proved;
import io.countersign.protocol.wire.DeviceProtocol.SignHop;
import io.countersign.protocol.wire.DeviceProtocol.SignPartially;
import io.countersign.protocol.wire.DeviceProtocol.Voted;
import io.countersign.protocol.wire.Refusal;
import io.countersign.protocol.wire.Refusal.Code;
import io.countersign.protocol.wire.Subject;
import java.math.BigInteger;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Random;

/**
 * Replaces an honest device's answers with those of one {@link Way} of misbehaving, for a whole
 * request.
 */
@SuppressWarnings("StatementSwitchToExpressionSwitch") // Cases leave the switch early.
final class Liar {
  private static final int FLOOD = 40;
  private static final int LATEST_MILLIS = 30_000;

  private final Way way;
  private final Forger forger;
  private final Loot loot;
  private final Random random;

  /** The phase from which it stays silent: votes, values or proofs. */
  private final int silentFrom;

  /** True if it ignores requests for the proof of a forged value. */
  private final boolean hidesProof;

  private final Map<Octets, Octets> proofs = new HashMap<>();
  private int lies;

  /** A message and the delay before it is sent. */
  record Said(Duration after, DeviceProtocol message) {}

  Liar(Way way, Forger forger, Loot loot, Random random) {
    this.way = way;
    this.forger = forger;
    this.loot = loot;
    this.random = random;
    this.silentFrom = random.nextInt(2);
    this.hidesProof = random.nextInt(8) == 0;
  }

  /** Notes that the device has voted for this plan. */
  void voted(Prepare prepare) {
    forger.prepared(prepare);
  }

  Way way() {
    return way;
  }

  /** Returns the number of wrong values sent; a flood counts once. */
  int lies() {
    return lies;
  }

  /** Returns its answers to a question, given the honest device's answers. */
  List<Said> answers(DeviceProtocol question, List<DeviceProtocol> honest) {
    if (question instanceof Prepare prepare) {
      forger.prepared(prepare);
    }
    List<Said> said = new ArrayList<>();
    for (DeviceProtocol answer : honest) {
      said.addAll(instead(question, answer));
    }
    return said;
  }

  private List<Said> instead(DeviceProtocol question, DeviceProtocol answer) {
    boolean value = answer instanceof PartiallySigned || answer instanceof HopSigned;
    switch (way) {
      case SILENCE:
        return answer instanceof Voted && silentFrom == 1 ? now(answer) : List.of();
      case LATE:
        return value
            ? List.of(new Said(Duration.ofMillis(random.nextInt(LATEST_MILLIS)), answer))
            : now(answer);
      case FALSE_VOTE:
        return answer instanceof Voted m ? now(falseVote(m)) : now(answer);
      case BUSY:
        return now(refused(question, Refusal.busy("always", random.nextInt(3) * 1000L)));
      case USED:
        return now(refused(question, Refusal.of(Code.ATTEMPT_USED, "attempt:used", "again")));
      case ACCUSATION:
        return value ? now(refused(question, accusation())) : now(answer);
      default:
        break;
    }
    if (answer instanceof Proved proved) {
      return hidesProof ? List.of() : now(proofOf(proved));
    }
    if (!value) {
      return now(answer);
    }
    lies++;
    return way == Way.FLOOD ? flood(question, answer) : values(question, answer);
  }

  private static List<Said> now(DeviceProtocol... messages) {
    return Arrays.stream(messages).map(m -> new Said(Duration.ZERO, m)).toList();
  }

  private static Refusal accusation() {
    return Refusal.of(Code.BAD_CONTRIBUTION, "hop:release", "the others are wrong");
  }

  private DeviceProtocol refused(DeviceProtocol question, Refusal refusal) {
    Subject subject = Subject.of(question);
    return new DeviceProtocol.Refused(subject.request(), subject.attempt(), forger.name, refusal);
  }

  private Voted falseVote(Voted m) {
    return new Voted(m.request(), m.attempt(), m.header(), m.device(), octets(64));
  }

  /** Substitutes the proof forged along with the value, if there is one. */
  private Proved proofOf(Proved m) {
    Octets made = proofs.getOrDefault(m.header(), m.proof());
    return new Proved(m.request(), m.attempt(), m.header(), m.device(), made);
  }

  private List<Said> values(DeviceProtocol question, DeviceProtocol answer) {
    if (way != Way.EQUIVOCATION) {
      return now(lie(question, answer, way));
    }
    DeviceProtocol other = lie(question, answer, Way.WRONG);
    return switch (random.nextInt(3)) {
      case 0 -> now(answer, other);
      case 1 -> now(other, answer);
      default -> now(other, lie(question, answer, Way.WRONG));
    };
  }

  private List<Said> flood(DeviceProtocol question, DeviceProtocol answer) {
    List<Said> said = new ArrayList<>();
    int right = random.nextInt(FLOOD);
    for (int i = 0; i < FLOOD; i++) {
      said.addAll(now(i == right ? answer : noise(question, answer)));
    }
    return said;
  }

  private DeviceProtocol noise(DeviceProtocol question, DeviceProtocol answer) {
    Subject subject = Subject.of(question);
    Octets request = subject.request();
    int attempt = subject.attempt() + random.nextInt(3) - 1;
    int device = random.nextInt(7) - 1;
    return switch (random.nextInt(7)) {
      case 0 -> answer;
      case 1 -> new Voted(request, attempt, octets(32), device, octets(64));
      case 2 -> new PartiallySigned(request, attempt, octets(32), device, octets(9), octets(64));
      case 3 -> new Proved(request, attempt, octets(32), device, octets(100));
      case 4 -> question;
      case 5 -> refused(question, Refusal.busy("wait", random.nextInt()));
      default ->
          new HopSigned(
              request,
              attempt,
              octets(32),
              new DeviceProtocol.Hop(device, octets(64), Octets.EMPTY, octets(64)));
    };
  }

  /** Returns the answer with a wrong value or for the wrong attempt, validly signed. */
  private DeviceProtocol lie(DeviceProtocol question, DeviceProtocol answer, Way how) {
    if (question instanceof SignPartially asked && answer instanceof PartiallySigned right) {
      Session session = forger.session(asked.header());
      Made made = made(session, how, session.u(), 0, right.y(), List.of());
      proofs.put(asked.header(), made.proof());
      return forger.partial(asked, made.y(), named(session, how));
    }
    SignHop asked = (SignHop) question;
    DeviceProtocol.Hop right = ((HopSigned) answer).hop();
    Session session = forger.session(asked.header());
    int position = asked.earlier().size() + 1;
    Made made = made(session, how, forger.input(asked), position, right.y(), asked.earlier());
    if (right.proof().length() == 0 && made.proof().length() > 0 && random.nextBoolean()) {
      proofs.put(asked.header(), made.proof()); // Keep the proof until it is requested.
      return forger.hop(asked, made.y(), Octets.EMPTY, named(session, how));
    }
    Octets proof = made.proof().length() == 0 ? right.proof() : made.proof();
    return forger.hop(asked, made.y(), proof, named(session, how));
  }

  private static SessionHeader named(Session session, Way how) {
    return how == Way.OTHER_ATTEMPT ? session.next() : session.header();
  }

  /** A forged value and its proof, which is empty if none was forged. */
  private record Made(Octets y, Octets proof) {
    static Made of(Octets y) {
      return new Made(y, Octets.EMPTY);
    }
  }

  private Made made(
      Session session,
      Way how,
      BigInteger base,
      int hop,
      Octets right,
      List<DeviceProtocol.Hop> earlier) {
    PublicRecord record = session.record();
    BigInteger n = record.modulus();
    Family family = record.family();
    return switch (how) {
      case ZERO -> Made.of(session.encoded(BigInteger.ZERO));
      case ONE -> Made.of(session.encoded(BigInteger.ONE));
      case N_MINUS_ONE -> Made.of(session.encoded(n.subtract(BigInteger.ONE)));
      case N -> Made.of(session.encoded(n));
      case NO_UNIT -> {
        BigInteger rest = new BigInteger(n.bitLength() / 2 - 2, random).setBit(0);
        yield Made.of(session.encoded(loot.factor.multiply(rest).mod(n)));
      }
      case NEGATED -> Made.of(session.encoded(n.subtract(new BigInteger(1, right.toByteArray()))));
      case HUGE -> Made.of(ones(record.modulusOctets() * (random.nextBoolean() ? 1 : 100)));
      case OTHER_ATTEMPT -> Made.of(right);
      case ANOTHERS -> {
        if (!earlier.isEmpty() && random.nextBoolean()) {
          DeviceProtocol.Hop other = earlier.get(random.nextInt(earlier.size()));
          yield new Made(other.y(), other.proof());
        }
        List<Integer> others =
            session.header().signers().stream().filter(i -> i != session.index()).toList();
        int other = others.get(random.nextInt(others.size()));
        yield stray(session, loot.share(family, other), hop, base);
      }
      case OTHER_EPOCH -> stray(session, loot.formerShare(family, session.index()), hop, base);
      case FALSE_STATEMENT ->
          stray(session, loot.share(family, session.index()), hop, anyElement(record));
      default -> Made.of(session.encoded(anyElement(record)));
    };
  }

  private Made stray(Session session, Loot.Share share, int hop, BigInteger base) {
    StrayValue value =
        StrayValue.of(share.record(), share.share(), loot.engine, session.header(), hop, base);
    PublicRecord record = session.record();
    return new Made(session.encoded(value.y()), value.proof().encode(record));
  }

  /** Returns a square or N minus a square, which is an element of either kind of group. */
  private BigInteger anyElement(PublicRecord record) {
    BigInteger n = record.modulus();
    BigInteger square = new BigInteger(n.bitLength() - 1, random).pow(2).mod(n);
    return square.min(n.subtract(square));
  }

  private static Octets ones(int length) {
    byte[] all = new byte[length];
    Arrays.fill(all, (byte) -1);
    return Octets.of(all);
  }

  private Octets octets(int length) {
    byte[] any = new byte[length];
    random.nextBytes(any);
    return Octets.of(any);
  }
}
