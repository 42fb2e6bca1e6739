package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.SubShareChannel;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.custody.ContinuityKeys;
import io.countersign.protocol.evidence.internal.custody.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage.Complained;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deliver;
import io.countersign.protocol.reshare.internal.ReshareMessage.Trial;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.ReshareDealing;
import io.countersign.protocol.thresholdrsa.ResharePlan;
import io.countersign.protocol.thresholdrsa.Resharing;
import io.countersign.protocol.thresholdrsa.SecretArithmetic;
import io.countersign.protocol.thresholdrsa.SecretList;
import io.countersign.protocol.thresholdrsa.SubShares;
import io.countersign.protocol.thresholdrsa.TrialSignature;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Comparator;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;

/**
 * One run of a resharing, with a header that was verified against the configuration record. It
 * checks everything public about the run, so that coordinator and devices judge alike. Immutable.
 */
public final class Run {
  private final Ring ring;
  private final ReshareOrder order;
  private final RunHeader header;
  private final ResharePlan plan;
  private final Octets hash;

  private Run(Ring ring, ReshareOrder order, RunHeader header) {
    this.ring = ring;
    this.order = order;
    this.header = header;
    this.plan =
        ResharePlan.of(
            order.source(),
            indices(order, header.sources()),
            header.row(),
            order.family(),
            order.threshold(),
            header.epoch());
    this.hash = computeHash();
  }

  /**
   * Builds a header from the replies to the invitations.
   *
   * @param ready at least t of the order's sources; those with the lowest indices deal
   * @param keys valid keys of the targets
   */
  public static RunHeader header(
      ReshareOrder order, int epoch, Collection<String> ready, Collection<SignedKey> keys) {
    List<String> sources =
        sourcesAmong(order, ready).stream().limit(order.source().threshold().t()).toList();
    return new RunHeader(
        order.id(),
        epoch,
        sources,
        order.source().phf().rowsSeparating(indices(order, sources)).get(0),
        keys.stream()
            .sorted(Comparator.comparing(key -> order.indexOf(key.device()).orElseThrow()))
            .toList());
  }

  /**
   * Verifies a header, except for its vouchers: see {@link #unvouched}.
   *
   * @throws CheckFailed {@code reshare:header}
   */
  public static Run of(Ring ring, ReshareOrder order, RunHeader header) {
    require(header.order().equals(order.id()), "it belongs to another order");
    requireEpoch(order, header.epoch());
    int t = order.source().threshold().t();
    require(
        header.sources().size() == t
            && header.sources().equals(sourcesAmong(order, header.sources())),
        "the sources must be %d unrevoked holders of the key, in order".formatted(t));
    require(
        order
            .source()
            .phf()
            .rowsSeparating(indices(order, header.sources()))
            .contains(header.row()),
        "row " + header.row() + " does not separate the sources");
    require(
        header.keys().size() >= order.needed(),
        "it has %d targets, need %d".formatted(header.keys().size(), order.needed()));
    int previous = 0;
    for (SignedKey key : header.keys()) {
      int index = order.indexOf(key.device()).orElse(0);
      require(index > previous, "the targets must be devices of the order, in order");
      require(
          key.isValid(ring, order, header.epoch()),
          key.device() + " did not sign this encryption key for this run");
      previous = index;
    }
    return new Run(ring.snapshot(), order, header);
  }

  /**
   * Requires an epoch number that the commit could have.
   *
   * @throws CheckFailed {@code reshare:header}
   */
  public static void requireEpoch(ReshareOrder order, int epoch) {
    long step = (long) epoch - order.source().epoch();
    require(
        step >= 1 && step <= ReshareOrder.MAX_EPOCH_STEP,
        "epoch %d cannot follow %d".formatted(epoch, order.source().epoch()));
  }

  private static List<String> sourcesAmong(ReshareOrder order, Collection<String> names) {
    return order.sources().stream().map(KeyRecord.Device::name).filter(names::contains).toList();
  }

  private static List<Integer> indices(ReshareOrder order, List<String> sources) {
    return sources.stream().map(name -> order.key().indexOf(name).orElseThrow()).toList();
  }

  private Octets computeHash() {
    Enc runId = new Enc().octets(order.id()).number(header.epoch());
    for (SignedKey key : header.keys()) {
      runId.text(key.device()).octets(key.key());
      key.nextContinuityKey().ifPresent(runId::octets);
    }
    Enc identities = new Enc();
    order.devices().forEach(device -> identities.octets(Octets.ofHex(device.identity()).sha256()));
    return new Enc()
        .text("trsa1/reshare")
        .octets(plan.digest())
        .octets(runId.sha256())
        .nested(identities)
        .sha256();
  }

  public ReshareOrder order() {
    return order;
  }

  public RunHeader header() {
    return header;
  }

  /** Returns the header for targets, which lacks the vouchers. Its hash is the same. */
  public RunHeader targetsHeader() {
    List<SignedKey> keys =
        header.keys().stream().map(key -> key.withoutVouchers(ring, order)).toList();
    return new RunHeader(header.order(), header.epoch(), header.sources(), header.row(), keys);
  }

  /** Returns a target whose key lacks its vouchers. A source must not deal if there is one. */
  public Optional<String> unvouched() {
    return header.keys().stream()
        .filter(key -> !key.isVouchedFor(ring, order, header.epoch()))
        .map(SignedKey::device)
        .findFirst();
  }

  public ResharePlan plan() {
    return plan;
  }

  /** Returns HR, the hash that binds every statement of the run to its header. */
  public Octets hash() {
    return hash;
  }

  /** Returns the list of continuity keys for acknowledgements; no bytes if the ring uses none. */
  public Octets continuityKeys() {
    if (!ContinuityKeys.areUsed(ring)) {
      return Octets.EMPTY;
    }
    return ContinuityKeys.list(
        order.devices().stream()
            .map(holder ->
                header.keys().stream()
                    .filter(key -> key.device().equals(holder.name()))
                    .findAny()
                    .flatMap(SignedKey::nextContinuityKey))
            .toList());
  }

  /** Returns true if every row must make a trial signature before a device acknowledges. */
  public boolean needsTrial() {
    return TrialSignature.isNeeded(order.family());
  }

  /**
   * Splits a source's old share, encrypts the sub-shares to the header's keys, and signs the
   * result.
   *
   * @param engine the engine that holds the share
   */
  public Dealt deal(KeyShare share, SecretArithmetic engine, UnaryOperator<Octets> identity) {
    try (SubShares parts = new Resharing(plan, engine).deal(share)) {
      List<Octets> ciphertexts = new ArrayList<>();
      for (String target : header.targets()) {
        try (SecretList subShares = parts.of(order.indexOf(target).orElseThrow())) {
          ciphertexts.add(channel(parts.dealing(), target, engine).seal(subShares));
        }
      }
      String source = order.key().device(share.device()).name();
      Octets body = parts.dealing().encode(plan);
      SignedDealing signed = SignedDealing.sign(hash, source, body, ciphertexts, identity);
      return new Dealt(order.id(), header.epoch(), hash, signed, ciphertexts);
    }
  }

  /** Returns the channel that carries a dealing's sub-shares to a target. */
  public SubShareChannel channel(ReshareDealing dealing, String target, SecretArithmetic engine) {
    Octets key = header.keys().get(position(target)).key();
    return new SubShareChannel(
        plan, hash, dealing, order.indexOf(target).orElseThrow(), key, engine);
  }

  /**
   * Verifies all that is public about a source's reply.
   *
   * @throws CheckFailed {@code reshare:signature}, or as {@link #checked}
   */
  public void verify(String from, Dealt dealt) {
    requireSigned(dealt.dealing());
    if (!from.equals(dealt.dealing().source())
        || !dealt.ciphertexts().stream()
            .map(Octets::sha256)
            .toList()
            .equals(dealt.dealing().ciphertexts())) {
      throw new CheckFailed("reshare:signature", from + " sent what it did not sign");
    }
    int length = SubShareChannel.sealedBytes(plan);
    if (dealt.ciphertexts().stream().anyMatch(one -> one.length() != length)) {
      throw new CheckFailed(
          "reshare:length",
          from + " sent a ciphertext that does not have " + length + " bytes",
          order.key().indexOf(from).orElseThrow());
    }
    checked(dealt.dealing());
  }

  /**
   * Decodes a signed dealing, and checks that it adds up to its source's old share.
   *
   * @throws CheckFailed {@code reshare:length}, {@code reshare:range} or {@code reshare:sum}
   */
  public ReshareDealing checked(SignedDealing signed) {
    try {
      ReshareDealing dealing = decode(signed);
      new Resharing(plan, Engines.best()).check(dealing);
      return dealing;
    } catch (CheckFailed wrong) {
      throw new CheckFailed(
          wrong.check(), signed.source() + ": " + wrong.detail(), wrong.culprit().orElse(0));
    }
  }

  private ReshareDealing decode(SignedDealing signed) {
    int source = order.key().indexOf(signed.source()).orElseThrow();
    return ReshareDealing.decode(plan, source, signed.body());
  }

  /**
   * Returns the checked public data of the new sharing.
   *
   * @param dealings a verified one from each source
   */
  public PublicRecord sharing(List<SignedDealing> dealings) {
    return new Resharing(plan, Engines.best()).record(dealings.stream().map(this::decode).toList());
  }

  /**
   * Judges a target's complaint, without any secret.
   *
   * @param dealt the verified dealing of the accused source
   * @return the name of the source if it sent a wrong sub-share, and otherwise that of the target
   * @throws CheckFailed {@code reshare:signature} if the target did not sign this complaint
   */
  public String judge(String target, Complained complaint, Dealt dealt) {
    String source = dealt.dealing().source();
    Octets ciphertext = dealt.ciphertexts().get(position(target));
    requireSigned(target, complaint(target, source, complaint.opening()), complaint.signature());
    SubShareChannel channel = channel(decode(dealt.dealing()), target, Engines.best());
    return channel.upholds(ciphertext, complaint.opening()) ? source : target;
  }

  /**
   * Verifies that the new shares of every usable row make a signature.
   *
   * @param trials one from each target, in any order
   * @throws CheckFailed {@code reshare:signature} or {@code reshare:trial}; a culprit is an index
   *     of the new sharing
   */
  public void verifyTrials(PublicRecord sharing, List<Trial> trials) {
    if (trials.size() != header.keys().size()
        || !trials.stream().map(Trial::device).toList().containsAll(header.targets())) {
      throw new CheckFailed("reshare:trial", "need one trial of each of " + header.targets());
    }
    Map<Integer, Octets> answers = new HashMap<>();
    for (Trial trial : trials) {
      requireSigned(trial.device(), trial(trial.device(), trial.answer()), trial.signature());
      answers.put(order.indexOf(trial.device()).orElseThrow(), trial.answer());
    }
    new TrialSignature(sharing, Engines.best()).check(answers);
  }

  /** Returns the message that gives one target its part of a verified dealing. */
  public Deliver deliver(Dealt dealt, String target) {
    return new Deliver(targetsHeader(), dealt.dealing(), dealt.ciphertexts().get(position(target)));
  }

  /** Returns the bytes that a target signs to accuse a source. */
  public Octets complaint(String target, String source, Octets opening) {
    return statement("countersign/reshare-complaint", target)
        .text(source)
        .octets(opening)
        .toOctets();
  }

  /** Returns the bytes that a target signs for its trial partial signatures. */
  public Octets trial(String target, Octets answer) {
    return statement("countersign/reshare-trial", target).octets(answer).toOctets();
  }

  private Enc statement(String kind, String device) {
    return new Enc().text(kind).octets(hash).text(device);
  }

  /**
   * Requires that a source of this run signed the dealing, and with it this target's ciphertext.
   *
   * @throws CheckFailed {@code reshare:signature}, or {@code reshare:header} for another target
   */
  public void requireSigned(SignedDealing dealing, String target, Octets ciphertext) {
    requireSigned(dealing);
    requireListed(dealing, position(target), ciphertext);
  }

  private void requireSigned(SignedDealing dealing) {
    String source = dealing.source();
    if (!header.sources().contains(source)
        || dealing.ciphertexts().size() != header.keys().size()
        || !Statements.isSigned(ring, source, dealing.statement(hash), dealing.signature())) {
      throw new CheckFailed(
          "reshare:signature",
          "'" + Name.printable(source) + "' did not sign this dealing as a source of this run");
    }
  }

  private void requireSigned(String device, Octets statement, Octets signature) {
    if (!Statements.isSigned(ring, device, statement, signature)) {
      throw new CheckFailed("reshare:signature", device + " did not sign this for this run");
    }
  }

  private static void requireListed(SignedDealing dealing, int position, Octets ciphertext) {
    if (!dealing.ciphertexts().get(position).equals(ciphertext.sha256())) {
      throw new CheckFailed(
          "reshare:signature", dealing.source() + " signed another ciphertext for this target");
    }
  }

  private int position(String target) {
    int position = header.targets().indexOf(target);
    require(position >= 0, Name.printable(target) + " is not among its targets");
    return position;
  }

  private static void require(boolean holds, String detail) {
    if (!holds) {
      throw new CheckFailed("reshare:header", "the run's header is invalid: " + detail);
    }
  }
}
