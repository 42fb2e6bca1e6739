package io.countersign.coordinator;

import io.countersign.coordinator.internal.event.ResolvedRequest;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.evidence.AttemptPlan;
import io.countersign.protocol.evidence.KeyEpochs;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.internal.Use;
import io.countersign.protocol.evidence.internal.custody.AutomaticRecord;
import io.countersign.protocol.evidence.internal.key.Contributions;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.evidence.internal.request.Slice;
import io.countersign.protocol.internal.node.ExcerptMessage;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.pause.PauseMessage;
import io.countersign.protocol.internal.pause.SignedPause;
import io.countersign.protocol.internal.x509.CopyMessage;
import io.countersign.protocol.internal.x509.CrlContents;
import io.countersign.protocol.internal.x509.SignedDer;
import io.countersign.protocol.reshare.internal.ReshareMessage;
import io.countersign.protocol.testing.TestPauses;
import io.countersign.protocol.testing.TestResharing;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.Hop;
import io.countersign.protocol.thresholdrsa.KeyId;
import io.countersign.protocol.thresholdrsa.KeyShare;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PartialSignature;
import io.countersign.protocol.thresholdrsa.PartialSigner;
import io.countersign.protocol.thresholdrsa.ProofOfCorrectness;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SerialSigner;
import io.countersign.protocol.thresholdrsa.SessionHeader;
import io.countersign.protocol.thresholdrsa.SignedOctets;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.wire.DeviceProtocol;
import io.countersign.protocol.wire.HeadStatement;
import io.countersign.protocol.wire.Refusal;
import java.math.BigInteger;
import java.security.SecureRandom;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;
import java.util.Set;

/**
 * A fake device that signs with real shares but checks little. It can be told to lie: its partial
 * signatures and hops are then wrong, but properly signed.
 */
public final class FakeDevice {
  private final TestRing ring;
  private final String name;
  private final SecureRandom random = new SecureRandom();
  private final Map<Octets, SessionHeader> headers = new HashMap<>();
  private final Map<Octets, List<SessionHeader>> entries = new HashMap<>();
  private final FakeHolder holder;
  private final Map<String, String> pauses = new HashMap<>();
  private final Set<String> resumed = new HashSet<>();
  private final Map<String, Octets> lists = new HashMap<>();
  private boolean lies;
  private int load;
  private TestResharing resharing;

  public FakeDevice(TestRing ring, String name) {
    this.ring = ring;
    this.name = name;
    this.holder = new FakeHolder(ring.ring(), new TestResharing(ring), name);
  }

  public String name() {
    return name;
  }

  /** Sets the source of its shares of later epochs, for partial signatures. */
  public void useSharesOf(TestResharing source) {
    resharing = source;
  }

  public void lie() {
    lies = true;
  }

  /** Sets the load that it reports. */
  public void claimLoad(int inFlight) {
    load = inFlight;
  }

  public DeviceProtocol answer(DeviceProtocol message) {
    if (message instanceof DeviceProtocol.Probe m) {
      return state(m.id());
    }
    if (message instanceof DeviceProtocol.Heads) {
      return new DeviceProtocol.HeadTold(HeadStatement.NONE);
    }
    if (message instanceof DeviceProtocol.Reshare m) {
      return holder.answer(ReshareMessage.of(m)).wire();
    }
    if (message instanceof DeviceProtocol.AskLocks) {
      return new DeviceProtocol.Locks(List.of());
    }
    if (DeviceProtocol.enclosed(message, ExcerptMessage.class).orElse(null)
        instanceof ExcerptMessage.AskExcerpt m) {
      return DeviceProtocol.enclose(
          new ExcerptMessage.ExcerptRead(
              m.id(), LogExcerpt.Signed.none("no log of " + m.question().keys())));
    }
    Optional<PauseMessage> pausing = DeviceProtocol.enclosed(message, PauseMessage.class);
    if (pausing.isPresent()) {
      return DeviceProtocol.enclose(aboutPauses(pausing.get()));
    }
    CopyMessage copying = DeviceProtocol.enclosed(message, CopyMessage.class).orElse(null);
    if (copying instanceof CopyMessage.AskCopies m) {
      return DeviceProtocol.enclose(new CopyMessage.CopiesKept(m.id(), 0, 0, Octets.EMPTY));
    }
    if (copying instanceof CopyMessage.KeepCopies m) {
      return DeviceProtocol.enclose(new CopyMessage.CopiesKept(m.id(), -1, 0, Octets.EMPTY));
    }
    if (message instanceof DeviceProtocol.AskCrl m) {
      return new DeviceProtocol.CrlKnown(m.id(), "-1", Octets.EMPTY, 0, List.of());
    }
    if (message instanceof DeviceProtocol.ShowCrl m) {
      CrlContents crl = CrlContents.of(SignedDer.of(m.piece()).content());
      return new DeviceProtocol.CrlKnown(
          m.id(), crl.number().toString(), crl.digest(), crl.revoked().size(), List.of());
    }
    if (message instanceof DeviceProtocol.Veto m) {
      return new DeviceProtocol.Vetoed(m.request(), name);
    }
    if (message instanceof DeviceProtocol.Revoke m) {
      return new DeviceProtocol.Revoked(m.certificate(), name);
    }
    if (message instanceof DeviceProtocol.Prepare m) {
      return voted(m, OptionalInt.empty());
    }
    if (message instanceof DeviceProtocol.PrepareUse m) {
      noteSlice(m);
      return voted(
          m.prepare(), Use.grantSlot(SignedRequest.again(m.use().parent()), m.use().slot()));
    }
    if (message instanceof DeviceProtocol.SignPartially m) {
      return entries.containsKey(m.header()) ? partials(m) : partial(m);
    }
    if (message instanceof DeviceProtocol.SignHop m) {
      return hop(m);
    }
    if (message instanceof DeviceProtocol.Prove m) {
      return proved(m, header(m.header()));
    }
    if (message instanceof DeviceProtocol.ProveEntry m) {
      return proved(m.prove(), entries.get(m.prove().header()).get(m.entry()));
    }
    if (message instanceof DeviceProtocol.ProveHop m) {
      return provedHop(m);
    }
    throw new IllegalArgumentException("not a question: " + message);
  }

  private PauseMessage aboutPauses(PauseMessage message) {
    String id;
    if (message instanceof PauseMessage.Hold hold) {
      id = SignedPause.read(hold.pause()).id();
      pauses.put(id, hold.pause());
    } else if (message instanceof PauseMessage.End end) {
      id = SignedPause.read(end.pause()).id();
      resumed.add(id);
    } else {
      pauses.keySet().removeAll(resumed);
      return new PauseMessage.Pauses(List.copyOf(pauses.values()), resumed.size());
    }
    return new PauseMessage.Receipt(TestPauses.receipt(ring, name, id, resumed.contains(id)));
  }

  public DeviceProtocol.DeviceState state(long id) {
    return new DeviceProtocol.DeviceState(
        id,
        name,
        usable(),
        "java",
        false,
        ring.ring().sequence(),
        ring.ring().hash(),
        7,
        Octets.EMPTY.sha256(),
        load,
        64,
        1,
        -1,
        List.of(),
        List.of());
  }

  /** Returns the names of all its shares. */
  private List<String> usable() {
    return ring.ring().keys().stream()
        .flatMap(key -> key.families().keySet().stream().map(f -> key.name() + "/" + f.label()))
        .toList();
  }

  private DeviceProtocol voted(DeviceProtocol.Prepare m, OptionalInt grantSlot) {
    SignedRequest request = SignedRequest.verified(m.signedRequest(), ring.ring());
    ResolvedRequest resolved =
        ResolvedRequest.of(request, Optional.ofNullable(m.content()), ring.ring());
    SessionHeader header =
        resolved.header(m.plan().attempt(), m.plan().row(), m.plan().signers(), grantSlot);
    if (!header.hash().octets().equals(m.header())) {
      return refused(m.request(), m.plan().attempt(), "header:hash");
    }
    if (m.approvals().isEmpty() && !AutomaticRecord.isDeclared(ring.ring(), request.request())) {
      return refused(m.request(), m.plan().attempt(), "quorum");
    }
    headers.put(m.header(), header);
    return new DeviceProtocol.Voted(
        m.request(),
        m.plan().attempt(),
        m.header(),
        index(),
        signed(SignedOctets.vote(header.hash(), index())));
  }

  private DeviceProtocol partial(DeviceProtocol.SignPartially m) {
    SessionHeader header = header(m.header());
    PublicRecord record = record(header, parallel(header));
    try (KeyShare dealt =
        ring.dealing(key(header).name()).share(parallel(header), index()).load(Engines.best())) {
      KeyShare share =
          record.epoch() == 0 ? dealt : resharing.share(key(header).name(), record, index());
      PartialSignature value =
          new PartialSigner(record, share, Engines.best(), random)
              .partial(header, record.encode(header), KeyEpochs.usesOffsets(ring.ring(), record));
      PartialSignature given = new PartialSignature(index(), bent(record, value.y()));
      return new DeviceProtocol.PartiallySigned(
          m.request(),
          m.attempt(),
          m.header(),
          index(),
          given.encode(record),
          signed(SignedOctets.partial(record, header.hash(), given)));
    }
  }

  private void noteSlice(DeviceProtocol.PrepareUse m) {
    SigningRequest order = SignedRequest.again(m.prepare().signedRequest());
    if (Slice.isOrder(order)) {
      DeviceProtocol.Plan plan = m.prepare().plan();
      var attempt =
          new AttemptPlan(
              plan.attempt(),
              SigningMode.PARALLEL,
              new KeyId(plan.keyId()),
              plan.epoch(),
              plan.row(),
              plan.signers());
      Mandate batch =
          Mandate.of(
              JobFacts.unverified(m.use().parent()),
              lists.merge(m.use().parent(), m.use().content(), (first, _) -> first));
      entries.put(
          m.prepare().header(),
          Slice.of(batch, order).entries().stream()
              .map(entry -> attempt.header(key(), entry, Slice.id(entry)))
              .toList());
    }
  }

  /** A liar's values are right up to the last entry. */
  private DeviceProtocol partials(DeviceProtocol.SignPartially m) {
    SessionHeader header = header(m.header());
    PublicRecord record = record(header, parallel(header));
    List<Octets> values = new ArrayList<>();
    try (KeyShare share =
        ring.dealing(key(header).name()).share(parallel(header), index()).load(Engines.best())) {
      for (SessionHeader entry : entries.get(m.header())) {
        BigInteger y =
            new PartialSigner(record, share, Engines.best(), random)
                .partial(entry, record.encode(entry), KeyEpochs.usesOffsets(ring.ring(), record))
                .y();
        boolean last = entry.equals(entries.get(m.header()).getLast());
        values.add(new PartialSignature(index(), last ? bent(record, y) : y).encode(record));
      }
    }
    Octets all = Octets.join(values);
    Octets receipt =
        signed(
            Contributions.receipt(header.hash(), index(), Contributions.statement(Map.of(), all)));
    return new DeviceProtocol.PartiallySigned(
        m.request(), m.attempt(), m.header(), index(), all, receipt);
  }

  private DeviceProtocol proved(DeviceProtocol.Prove m, SessionHeader header) {
    PublicRecord record = record(header, parallel(header));
    try (KeyShare dealt =
        ring.dealing(key(header).name()).share(parallel(header), index()).load(Engines.best())) {
      KeyShare share =
          record.epoch() == 0 ? dealt : resharing.share(key(header).name(), record, index());
      ProofOfCorrectness proof =
          new PartialSigner(record, share, Engines.best(), random)
              .prove(header, record.encode(header));
      return new DeviceProtocol.Proved(
          m.request(), m.attempt(), m.header(), index(), proof.encode(record));
    }
  }

  private DeviceProtocol provedHop(DeviceProtocol.ProveHop m) {
    SessionHeader header = header(m.header());
    PublicRecord record = record(header, Family.MULT);
    try (KeyShare share =
        ring.dealing(key(header).name()).share(Family.MULT, index()).load(Engines.best())) {
      ProofOfCorrectness proof =
          new SerialSigner(record, share, Engines.best(), random)
              .prove(header, record.encode(header), chain(record, header, m.earlier()));
      return new DeviceProtocol.Proved(
          m.request(), m.attempt(), m.header(), index(), proof.encode(record));
    }
  }

  private DeviceProtocol hop(DeviceProtocol.SignHop m) {
    SessionHeader header = header(m.header());
    PublicRecord record = record(header, Family.MULT);
    try (KeyShare share =
        ring.dealing(key(header).name()).share(Family.MULT, index()).load(Engines.best())) {
      Hop hop =
          new SerialSigner(record, share, Engines.best(), random)
              .hop(header, record.encode(header), chain(record, header, m.earlier()));
      Hop given =
          new Hop(hop.position(), hop.device(), hop.yIn(), bent(record, hop.y()), hop.proof());
      return new DeviceProtocol.HopSigned(
          m.request(),
          m.attempt(),
          m.header(),
          new DeviceProtocol.Hop(
              index(),
              new PartialSignature(index(), given.y()).encode(record),
              given.proof().map(p -> p.encode(record)).orElse(Octets.EMPTY),
              signed(SignedOctets.hop(record, header.hash(), given))));
    } catch (CheckFailed e) {
      return new DeviceProtocol.Refused(
          m.request(),
          m.attempt(),
          name,
          Refusal.of(Refusal.Code.BAD_CONTRIBUTION, e.check(), e.detail()));
    }
  }

  private static List<Hop> chain(
      PublicRecord record, SessionHeader header, List<DeviceProtocol.Hop> earlier) {
    BigInteger yIn = record.base(record.encode(header));
    List<Hop> hops = new ArrayList<>();
    for (DeviceProtocol.Hop hop : earlier) {
      BigInteger y = PartialSignature.decode(record, hop.device(), hop.y()).y();
      hops.add(
          new Hop(
              hops.size() + 1,
              hop.device(),
              yIn,
              y,
              Optional.of(hop.proof())
                  .filter(proof -> proof.length() > 0)
                  .map(proof -> ProofOfCorrectness.decode(record, proof))));
      yIn = y;
    }
    return hops;
  }

  /** Returns the value, or a different element of the same group if the device lies. */
  private BigInteger bent(PublicRecord record, BigInteger y) {
    if (!lies) {
      return y;
    }
    BigInteger square = y.multiply(y).mod(record.modulus());
    return square.min(record.modulus().subtract(square));
  }

  public DeviceProtocol.Refused refused(Octets request, int attempt, String check) {
    return new DeviceProtocol.Refused(
        request, attempt, name, Refusal.of(Refusal.Code.BAD_REQUEST, check, "will never do"));
  }

  public Octets signed(Octets octets) {
    return Octets.of(ring.identity(name).sign(octets.toByteArray()));
  }

  private SessionHeader header(Octets hash) {
    SessionHeader header = headers.get(hash);
    if (header == null) {
      throw new IllegalStateException(name + " was asked to release what it did not vote for");
    }
    return header;
  }

  private int index() {
    return key().indexOf(name).orElseThrow();
  }

  private PublicRecord record(SessionHeader header, Family family) {
    return key(header).family(family).orElseThrow();
  }

  private Family parallel(SessionHeader header) {
    return ring.dealing(key(header).name()).family(SigningMode.PARALLEL);
  }

  private Ring.KeySet key(SessionHeader header) {
    return ring.ring().keys().stream()
        .filter(
            key -> key.families().values().stream().anyMatch(r -> r.keyId().equals(header.keyId())))
        .findFirst()
        .orElseThrow();
  }

  private Ring.KeySet key() {
    return ring.ring().key(TestRing.MAIN).orElseThrow();
  }
}
