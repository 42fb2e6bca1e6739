package io.countersign.protocol.reshare.internal;

import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.ReshareOrder;
import io.countersign.protocol.reshare.internal.ReshareMessage.Dealt;
import io.countersign.protocol.reshare.internal.ReshareMessage.Deliver;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Enc;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Collection;
import java.util.Comparator;
import java.util.List;

/**
 * One run of a resharing, with a header that was verified against the configuration record. It
 * checks everything public about the run, so that coordinator and devices judge alike. Immutable.
 */
public final class Run {
  private final Ring ring;
  private final ReshareOrder order;
  private final RunHeader header;
  private final List<Integer> signers;
  private final Octets hash;

  private Run(Ring ring, ReshareOrder order, RunHeader header) {
    this.ring = ring;
    this.order = order;
    this.header = header;
    this.signers = indices(order, header.sources());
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
   * Verifies a header.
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
    header.keys().forEach(key -> runId.text(key.device()).octets(key.key()));
    Enc rows = new Enc();
    order.phf().rows().forEach(rows::text);
    Enc sources = new Enc();
    signers.forEach(sources::number);
    Enc identities = new Enc();
    order.devices().forEach(device -> identities.octets(Octets.ofHex(device.identity()).sha256()));
    return new Enc()
        .text("trsa1/reshare")
        .octets(order.source().keyId().octets())
        .octets(runId.sha256())
        .text(order.family().label())
        .number(order.threshold().n())
        .number(order.threshold().t())
        .nested(rows)
        .number(header.row())
        .nested(sources)
        .nested(identities)
        .sha256();
  }

  public ReshareOrder order() {
    return order;
  }

  public RunHeader header() {
    return header;
  }

  /** Returns HR, the hash that binds every statement of the run to its header. */
  public Octets hash() {
    return hash;
  }

  /** Returns true if every row must make a trial signature before a device acknowledges. */
  public boolean needsTrial() {
    return order.family() == Family.PLAIN;
  }

  /** Returns the message that gives one target its part of a verified dealing. */
  public Deliver deliver(Dealt dealt, String target) {
    return new Deliver(header, dealt.dealing(), dealt.ciphertexts().get(position(target)));
  }

  /** Returns the bytes that a target signs to accuse a source. */
  public Octets complaint(String target, String source, Octets opening) {
    return statement("countersign/reshare-complaint", target)
        .text(source)
        .octets(opening)
        .toOctets();
  }

  /** Returns the bytes that a target signs for its trial partial signatures. */
  public Octets trial(String target, List<Octets> partials) {
    Enc statement = statement("countersign/reshare-trial", target);
    partials.forEach(statement::octets);
    return statement.toOctets();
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
