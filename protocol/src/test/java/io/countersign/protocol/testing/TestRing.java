package io.countersign.protocol.testing;

import static java.util.stream.Collectors.toSet;

import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.KeyRecord;
import io.countersign.protocol.evidence.PublicRecordEntry;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.RingChange;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.evidence.UncheckedRing;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.thresholdrsa.Dealer;
import io.countersign.protocol.thresholdrsa.Dealing;
import io.countersign.protocol.thresholdrsa.Family;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.protocol.thresholdrsa.PublicRecord;
import io.countersign.protocol.thresholdrsa.SafePrimes;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.protocol.thresholdrsa.SigningMode;
import io.countersign.protocol.thresholdrsa.Threshold;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.math.BigInteger;
import java.security.GeneralSecurityException;
import java.security.KeyFactory;
import java.security.KeyPair;
import java.security.KeyStore;
import java.security.MessageDigest;
import java.security.PrivateKey;
import java.security.SecureRandom;
import java.security.cert.Certificate;
import java.security.cert.X509Certificate;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.RSAPublicKeySpec;
import java.time.Instant;
import java.util.ArrayList;
import java.util.EnumSet;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.stream.IntStream;
import javax.net.ssl.SSLContext;

/**
 * An in-memory ring for tests: n devices from {@code device-1}, each with its approvers ({@code
 * agent-1-1} is the first of device 1, with a card at node {@code agents-1}); a coordinator {@code
 * coordinator-1}; a requester {@code operator}; and the keys {@code swa} (add, admin) and {@code
 * main} (add and mult, document). The moduli are the insecure 2048-bit ones of the test vectors.
 */
public final class TestRing {
  public static final String MAIN = "main";
  public static final String COORDINATOR = "coordinator-1";
  public static final String REQUESTER = "operator";

  /**
   * The message server of a device of {@link #split}: its own node, as for every device there.
   *
   * @param device 1 to n
   */
  public static String server(int device) {
    return "device-" + device + Ring.MESSAGE_SERVER_SUFFIX;
  }

  /** A second requester, who asks for nothing. */
  public static final String VISITOR = "visitor";

  private static final Map<List<Integer>, TestRing> SHARED = new ConcurrentHashMap<>();

  /** The whole admin key, which gives the same signatures as its shares in much less time. */
  private static final PrivateKey ADMIN_KEY =
      InsecureCards.key(
              InsecureTestPrimes.factor(InsecureTestPrimes.first()),
              InsecureTestPrimes.otherFactor(InsecureTestPrimes.first()))
          .getPrivate();

  private final Ring ring;

  /** Stays at record 0. */
  private final Ring first;

  private final String text;
  private final Map<String, IdentitySigner> identities;
  private final Map<String, AgreementKey> agreements;
  private final Map<String, KeyPair> cards;
  private final Map<String, Dealing> dealings;
  private final Map<String, TestCertificates.Issued> certificates;

  private TestRing(
      Ring ring,
      Ring first,
      String text,
      Map<String, IdentitySigner> identities,
      Map<String, AgreementKey> agreements,
      Map<String, KeyPair> cards,
      Map<String, Dealing> dealings,
      Map<String, TestCertificates.Issued> certificates) {
    this.ring = ring;
    this.first = first;
    this.text = text;
    this.identities = identities;
    this.agreements = agreements;
    this.cards = cards;
    this.dealings = dealings;
    this.certificates = certificates;
  }

  /** Like {@link #shared(int, int, int, int)}, with three agents a device, two of them needed. */
  public static TestRing shared(int t, int n) {
    return shared(t, n, 3, 2);
  }

  /**
   * Returns a {@link #copy} of a ring that is dealt once in this JVM. Callers must not close its
   * keys. A test that needs a second, different ring makes it with {@link #of}.
   */
  public static TestRing shared(int t, int n, int cardsPerDevice, int quorum) {
    return SHARED
        .computeIfAbsent(
            List.of(t, n, cardsPerDevice, quorum), shape -> of(t, n, cardsPerDevice, quorum))
        .copy();
  }

  /** A t-of-n ring with three agents a device, two of them needed. */
  public static TestRing of(int t, int n) {
    return of(t, n, 3, 2);
  }

  /**
   * @param cardsPerDevice agents registered at each device
   * @param quorum agents needed at each device
   */
  public static TestRing of(int t, int n, int cardsPerDevice, int quorum) {
    return of(t, n, cardsPerDevice, quorum, KeyType.RSA.algorithms());
  }

  /**
   * Creates a ring with restricted algorithms.
   *
   * @param allowed the algorithms that both keys allow in each mode
   */
  public static TestRing of(
      int t, int n, int cardsPerDevice, int quorum, List<SignatureAlgorithm> allowed) {
    try {
      return new Builder(t, n, cardsPerDevice, quorum, allowed).build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * A t-of-n ring, n up to 255, whose two keys are shared by polynomials, so that they sign in
   * parallel mode only; two agents a device, both needed.
   */
  public static TestRing polynomial(int t, int n) {
    try {
      return new Builder(t, n, 2, 2, KeyType.RSA.algorithms(), Set.of(Family.POLY)).build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A t-of-n ring in which each device's message server is a separate node. */
  public static TestRing split(int t, int n) {
    try {
      Builder builder = new Builder(t, n, 3, 2, KeyType.RSA.algorithms());
      for (int i = 1; i <= n; i++) {
        builder.party(server(i), Role.MESSAGE_SERVER);
      }
      return builder.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** A t-of-n ring with {@code coordinator-1} to {@code coordinator-3}. */
  public static TestRing withThreeCoordinators(int t, int n) {
    try {
      Builder builder = new Builder(t, n, 2, 2, KeyType.RSA.algorithms());
      builder.party("coordinator-2", Role.COORDINATOR);
      builder.party("coordinator-3", Role.COORDINATOR);
      return builder.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** An agent of {@link #withOutsider}, whose device {@code vault} holds no share of any key. */
  public static final String OUTSIDER = "outsider";

  /** An agent of {@link #withOutsider} at {@code device-1}, who may approve for no key. */
  public static final String GUEST = "guest";

  /** A t-of-n ring with one more device, which can sign nothing, its agent, and a guest. */
  public static TestRing withOutsider(int t, int n) {
    try {
      Builder builder = new Builder(t, n, 2, 2, KeyType.RSA.algorithms());
      builder.party("vault", Role.DEVICE);
      builder.party("agents-vault", Role.AGENTS);
      builder.agent(OUTSIDER, "vault", "agents-vault", List.of());
      builder.party("agents-guest", Role.AGENTS);
      builder.agent(GUEST, "device-1", "agents-guest", List.of());
      return builder.build();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /**
   * The same ring whose key {@code main} is another, of any size and family; no node takes its
   * record.
   */
  public TestRing withMain(Dealing dealing) {
    Map<String, Dealing> others = new HashMap<>(dealings);
    others.put(MAIN, dealing);
    Ring unchecked = UncheckedRing.with(ring, MAIN, dealing.records());
    return new TestRing(
        unchecked, first, text, identities, agreements, cards, others, certificates);
  }

  /** Returns the same ring with the shares of a key that a later record has added. */
  public TestRing with(FurtherKey key) {
    Map<String, Dealing> all = new HashMap<>(dealings);
    all.put(key.record().name(), key.dealing());
    return new TestRing(ring, first, text, identities, agreements, cards, all, certificates);
  }

  public Ring ring() {
    return ring;
  }

  /**
   * Returns a separate instance of the ring at configuration record 0, to which a test may apply
   * later records.
   */
  public Ring freshRing() {
    return first.snapshot();
  }

  /** Returns the same parties and keys with a {@link #freshRing}, without dealing again. */
  public TestRing copy() {
    return new TestRing(
        freshRing(), first, text, identities, agreements, cards, dealings, certificates);
  }

  /** The change as the ring's next record, signed by the swa key. */
  public String next(Ring inForce, RingChange change) {
    Jws.Unsigned unsigned = RingChange.unsigned(inForce, change.record(Instant.now()));
    return unsigned.with(swaSigner().sign(unsigned.octets())).text();
  }

  /** Signs the change as the next configuration record and applies it. */
  public void take(Ring inForce, RingChange change) {
    inForce.take(inForce.next(next(inForce, change)));
  }

  /** RS256 under the swa key. */
  Jws.Signer swaSigner() {
    return InsecureCards.signer(ADMIN_KEY);
  }

  /** A certificate of a key that no record pins. */
  public static X509Certificate freshCertificate(String party) {
    return (X509Certificate) TestCertificates.selfSigned(party).certificate();
  }

  /** The ring's record, number 0, as every node reads it. */
  public String text() {
    return text;
  }

  public Octets pin() {
    return ring.genesis();
  }

  /** The identity key of a device, approvers' node, coordinator or requester. */
  public IdentitySigner identity(String party) {
    IdentitySigner signer = identities.get(party);
    if (signer == null) {
      throw new IllegalArgumentException("no party " + party);
    }
    return signer;
  }

  /** The agreement key of a device, approvers' node, coordinator or requester. */
  public AgreementKey agreement(String party) {
    AgreementKey key = agreements.get(party);
    if (key == null) {
      throw new IllegalArgumentException("no party " + party);
    }
    return key;
  }

  /** TLS on loopback as one party, with its pinned certificate, trusting exactly the parties. */
  public SSLContext tls(String party) {
    TestCertificates.Issued own = certificates.get(party);
    if (own == null) {
      throw new IllegalArgumentException("no party " + party);
    }
    return TestCertificates.context(own, certificates.values());
  }

  /** A party's TLS key and certificate as a PKCS#12 file. */
  public byte[] keystore(String party, char[] passphrase) {
    TestCertificates.Issued own = certificates.get(party);
    if (own == null) {
      throw new IllegalArgumentException("no party " + party);
    }
    try {
      KeyStore store = KeyStore.getInstance("PKCS12");
      store.load(null, null);
      store.setKeyEntry(party, own.key(), passphrase, new Certificate[] {own.certificate()});
      ByteArrayOutputStream out = new ByteArrayOutputStream();
      store.store(out, passphrase);
      return out.toByteArray();
    } catch (GeneralSecurityException | IOException e) {
      throw new IllegalStateException(e);
    }
  }

  /** The RSA user key of an agent's card. */
  public KeyPair card(String agent) {
    KeyPair card = cards.get(agent);
    if (card == null) {
      throw new IllegalArgumentException("no agent " + agent);
    }
    return card;
  }

  /** The shares of a key set as its dealer made them. */
  public Dealing dealing(String key) {
    Dealing dealing = dealings.get(key);
    if (dealing == null) {
      throw new IllegalArgumentException("no key " + key);
    }
    return dealing;
  }

  /** RS256 under an agent's card. */
  public Jws.Signer cardSigner(String agent) {
    return InsecureCards.signer(card(agent).getPrivate());
  }

  /**
   * A request of {@code operator} for key {@code main}, content enclosed, valid for an hour from
   * {@code now}.
   */
  public SignedRequest request(
      byte[] document, SignatureAlgorithm algorithm, String mode, Instant now) {
    byte[] nonce = new byte[16];
    new SecureRandom().nextBytes(nonce);
    return request(document, algorithm, mode, now, nonce);
  }

  public SignedRequest request(
      byte[] document, SignatureAlgorithm algorithm, String mode, Instant now, byte[] nonce) {
    long seconds = now.getEpochSecond();
    SigningRequest request =
        new SigningRequest(
            SigningRequest.VERSION,
            MAIN,
            "document",
            algorithm.label(),
            mode,
            HexFormat.of().formatHex(digest(algorithm, document)),
            document.length,
            "document.txt",
            SigningRequest.FORM_CONTENT,
            REQUESTER,
            seconds,
            seconds + 3600,
            HexFormat.of().formatHex(nonce));
    IdentitySigner signer = identity(REQUESTER);
    return SignedRequest.sign(request, signer.publicKey().serial(), signer::sign);
  }

  /**
   * Returns the same request for a document of {@code size} bytes, with only its digest enclosed.
   */
  public SignedRequest byDigest(SignedRequest whole, long size) {
    SigningRequest r = whole.request();
    SigningRequest request =
        new SigningRequest(
            r.v(),
            r.key(),
            r.purpose(),
            r.alg(),
            r.mode(),
            r.digest(),
            size,
            r.name(),
            SigningRequest.FORM_DIGEST,
            r.requester(),
            r.notBefore(),
            r.notAfter(),
            r.nonce());
    IdentitySigner signer = identity(REQUESTER);
    return SignedRequest.sign(request, signer.publicKey().serial(), signer::sign);
  }

  /** A request that the swa key signs the next record. */
  public SignedRequest adminRequest(byte[] document, Instant now) {
    SigningRequest usual =
        request(document, SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256, "parallel", now).request();
    SigningRequest request =
        new SigningRequest(
            usual.v(),
            RingRecord.SWA,
            "admin",
            usual.alg(),
            usual.mode(),
            usual.digest(),
            usual.size(),
            usual.name(),
            usual.form(),
            usual.requester(),
            usual.notBefore(),
            usual.notAfter(),
            usual.nonce());
    IdentitySigner signer = identity(REQUESTER);
    return SignedRequest.sign(request, signer.publicKey().serial(), signer::sign);
  }

  private static byte[] digest(SignatureAlgorithm algorithm, byte[] document) {
    try {
      return MessageDigest.getInstance(algorithm.hashAlgorithm()).digest(document);
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  /** Builds the record the way the launcher does, with fixed primes. */
  private static final class Builder {
    private final SecureRandom random = new SecureRandom();
    private final int t;
    private final int n;
    private final int cardsPerDevice;
    private final int quorum;
    private final List<SignatureAlgorithm> allowedAlgorithms;
    private final Set<Family> families;
    private final Map<String, IdentitySigner> identities = new HashMap<>();
    private final Map<String, AgreementKey> agreements = new HashMap<>();
    private final Map<String, String> identityHex = new HashMap<>();
    private final Map<String, KeyPair> cards = new HashMap<>();
    private final Map<String, Dealing> dealings = new HashMap<>();
    private final Map<String, TestCertificates.Issued> certificates = new HashMap<>();
    private final List<RingRecord.PartyEntry> parties = new ArrayList<>();
    private final List<RingRecord.AgentEntry> agents = new ArrayList<>();

    Builder(
        int t, int n, int cardsPerDevice, int quorum, List<SignatureAlgorithm> allowedAlgorithms) {
      this(t, n, cardsPerDevice, quorum, allowedAlgorithms, EnumSet.of(Family.ADD, Family.MULT));
    }

    /**
     * @param families of the key for documents; the swa key has that for parallel signing
     */
    Builder(
        int t,
        int n,
        int cardsPerDevice,
        int quorum,
        List<SignatureAlgorithm> allowedAlgorithms,
        Set<Family> families) {
      this.families = families;
      this.allowedAlgorithms = allowedAlgorithms;
      this.t = t;
      this.n = n;
      this.cardsPerDevice = cardsPerDevice;
      this.quorum = quorum;
    }

    TestRing build() throws GeneralSecurityException {
      for (int i = 1; i <= n; i++) {
        party("device-" + i, Role.DEVICE);
        party("agents-" + i, Role.AGENTS);
        for (int j = 1; j <= cardsPerDevice; j++) {
          agent(
              "agent-" + i + "-" + j, "device-" + i, "agents-" + i, List.of(RingRecord.SWA, MAIN));
        }
      }
      party(COORDINATOR, Role.COORDINATOR);
      party(REQUESTER, Role.REQUESTER);
      party(VISITOR, Role.REQUESTER);
      Set<Family> parallel =
          families.stream().filter(f -> f.mode() == SigningMode.PARALLEL).collect(toSet());
      Dealing swaDealing = deal(RingRecord.SWA, InsecureTestPrimes.first(), parallel);
      deal(MAIN, InsecureTestPrimes.second(), families);
      RSAPublicKey swaPublic = publicKey(swaDealing);
      Jws.Signer swa = InsecureCards.signer(ADMIN_KEY);
      List<RingRecord.KeyEntry> keys =
          List.of(
              key(RingRecord.SWA, "admin", parallel, Ring.serial(swaPublic), swa),
              key(MAIN, "document", families, Ring.serial(swaPublic), swa));
      RingRecord record =
          new RingRecord(
              RingRecord.VERSION,
              "test",
              0,
              RingRecord.NO_PREVIOUS,
              Instant.now().getEpochSecond(),
              parties,
              agents,
              keys,
              List.of());
      Jws jws = Jws.sign("RS256", RingRecord.TYPE, Ring.serial(swaPublic), Json.write(record), swa);
      Ring first = Ring.pinned(jws.text(), jws.payloadSha256());
      return new TestRing(
          first.snapshot(),
          first,
          jws.text(),
          identities,
          agreements,
          cards,
          dealings,
          certificates);
    }

    private void agent(String name, String device, String node, List<String> keys) {
      KeyPair card = InsecureCards.next();
      cards.put(name, card);
      agents.add(
          new RingRecord.AgentEntry(
              name,
              device,
              node,
              HexFormat.of().formatHex(card.getPublic().getEncoded()),
              Instant.now().getEpochSecond() + 365L * 24 * 3600,
              false,
              keys));
    }

    private Dealing deal(String name, SafePrimes primes, Set<Family> families) {
      Dealing dealing =
          new Dealer(Engines.best(), random).deal(primes, new Threshold(t, n), families);
      dealings.put(name, dealing);
      return dealing;
    }

    private static <T> T of(Map<String, T> map, String name) {
      T value = map.get(name);
      if (value == null) {
        throw new IllegalStateException("no " + name);
      }
      return value;
    }

    private static RSAPublicKey publicKey(Dealing dealing) throws GeneralSecurityException {
      PublicRecord record = dealing.record(dealing.family(SigningMode.PARALLEL));
      return (RSAPublicKey)
          KeyFactory.getInstance("RSA")
              .generatePublic(
                  new RSAPublicKeySpec(
                      record.modulus(), BigInteger.valueOf(record.publicExponent())));
    }

    private void party(String name, Role role) {
      P256KeyPair identity = P256Keys.generate();
      identities.put(name, IdentitySigner.fromPem(identity.pkcs8Pem()));
      AgreementKey agreement = AgreementKey.fresh();
      agreements.put(name, agreement);
      String spki = HexFormat.of().formatHex(identity.spki());
      identityHex.put(name, spki);
      TestCertificates.Issued tls = TestCertificates.selfSigned(name);
      certificates.put(name, tls);
      parties.add(
          new RingRecord.PartyEntry(
              name,
              role.label(),
              role == Role.REQUESTER ? "" : "127.0.0.1:" + (25000 + parties.size()),
              spki,
              HexFormat.of().formatHex(agreement.spki()),
              tls.hex(),
              "",
              false));
    }

    private RingRecord.KeyEntry key(
        String name, String purpose, Set<Family> families, String swaSerial, Jws.Signer swa) {
      Dealing dealing = dealings.get(name);
      if (dealing == null) {
        throw new IllegalStateException(name + " was not dealt");
      }
      List<String> algorithms = allowedAlgorithms.stream().map(SignatureAlgorithm::label).toList();
      Map<String, String> keyIds = new HashMap<>();
      Map<String, List<String>> allowed = new HashMap<>();
      for (Family family : families) {
        keyIds.put(family.label(), dealing.record(family).keyId().toString());
        allowed.put(family.mode().label(), algorithms);
      }
      Map<String, Integer> quorums = new HashMap<>();
      List<KeyRecord.Device> devices =
          IntStream.rangeClosed(1, n)
              .mapToObj(i -> {
                String device = "device-" + i;
                quorums.put(device, quorum);
                return new KeyRecord.Device(
                    i,
                    device,
                    of(identities, device).publicKey().serial(),
                    of(identityHex, device));
              })
              .toList();
      KeyRecord record =
          new KeyRecord(
              KeyRecord.VERSION,
              name,
              1,
              purpose,
              t,
              keyIds,
              allowed,
              devices,
              quorums,
              true,
              false);
      Jws jws = Jws.sign("RS256", KeyRecord.TYPE, swaSerial, Json.write(record), swa);
      return new RingRecord.KeyEntry(
          jws.text(), families.stream().map(f -> PublicRecordEntry.of(dealing.record(f))).toList());
    }
  }
}
