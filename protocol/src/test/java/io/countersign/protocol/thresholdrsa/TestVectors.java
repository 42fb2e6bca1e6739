package io.countersign.protocol.thresholdrsa;

import com.fasterxml.jackson.databind.JsonNode;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.HexFormat;
import java.util.List;
import java.util.Optional;
import java.util.stream.StreamSupport;

/**
 * One vector file {@code vectors/<family>-<t>-<n>.json}, from an independent implementation of
 * {@code docs/cryptography.md}. Insecure: the files contain the primes.
 */
final class TestVectors {
  static final TestVectors MULT_2_3 = new TestVectors("mult-2-3");
  static final TestVectors MULT_3_5 = new TestVectors("mult-3-5");
  static final TestVectors ADD_2_3 = new TestVectors("add-2-3");
  static final TestVectors ADD_3_5 = new TestVectors("add-3-5");
  static final TestVectors POLY_2_3 = new TestVectors("poly-2-3");
  static final TestVectors POLY_3_5 = new TestVectors("poly-3-5");
  static final TestVectors POLYZ_2_3 = new TestVectors("polyz-2-3");
  static final TestVectors POLYZ_3_5 = new TestVectors("polyz-3-5");

  private final String name;
  private final JsonNode root;
  private final PublicRecord record;

  TestVectors(String name) {
    this.name = name;
    this.root = TestFiles.json("vectors/" + name + ".json");
    this.record = readRecord();
  }

  static List<TestVectors> all() {
    return List.of(MULT_2_3, MULT_3_5, ADD_2_3, ADD_3_5, POLY_2_3, POLY_3_5, POLYZ_2_3, POLYZ_3_5);
  }

  static List<TestVectors> of(Family family) {
    return all().stream().filter(vectors -> vectors.record.family() == family).toList();
  }

  static List<TestVectors> of(SigningMode mode) {
    return all().stream().filter(vectors -> vectors.record.family().mode() == mode).toList();
  }

  PublicRecord record() {
    return record;
  }

  /** The record's key id as the file has it. */
  Octets keyId() {
    return Octets.ofHex(root.at("/public/key_id").asText());
  }

  SafePrimes primes() {
    return SafePrimes.of(number(root.at("/key/p")), number(root.at("/key/q")));
  }

  BigInteger key(String field) {
    return number(root.at("/key/" + field));
  }

  List<JsonNode> sessions() {
    return list(root.get("sessions"));
  }

  List<JsonNode> negative(String kind) {
    return list(root.get("negative")).stream()
        .filter(node -> node.get("kind").asText().equals(kind))
        .toList();
  }

  /** Coefficients of the polynomial, that of X^0 first. */
  List<BigInteger> dealerPolynomial() {
    return list(root.get("dealer_polynomial")).stream().map(TestVectors::number).toList();
  }

  /** All parts by row and colour. */
  List<List<BigInteger>> dealerRows() {
    return list(root.get("dealer_rows")).stream()
        .map(row -> list(row).stream().map(TestVectors::number).toList())
        .toList();
  }

  List<BigInteger> shareValues(int device) {
    JsonNode node = root.get("devices").get(device - 1);
    return list(node.get("shares")).stream().map(share -> number(share.get("value"))).toList();
  }

  KeyShare share(int device, SecretArithmetic engine) {
    List<byte[]> rows = shareValues(device).stream().map(BigInteger::toByteArray).toList();
    return KeyShare.load(engine, record, device, rows);
  }

  /** The session whose header hash is this. */
  JsonNode session(String headerHash) {
    return sessions().stream()
        .filter(session -> session.at("/header/header_hash").asText().equals(headerHash))
        .findFirst()
        .orElseThrow();
  }

  SessionHeader header(JsonNode session) {
    return header(record, session);
  }

  static SessionHeader header(PublicRecord record, JsonNode session) {
    JsonNode header = session.get("header");
    return new SessionHeader(
        record.keyId(),
        record.epoch(),
        new SessionId(octets(header, "session_id")),
        SignatureAlgorithm.fromLabel(header.get("alg").asText()),
        octets(header, "dochash"),
        octets(header, "salt"),
        SigningMode.fromLabel(header.get("mode").asText()),
        (int) header.get("row").asLong(),
        list(header.get("signers")).stream().map(JsonNode::asInt).toList());
  }

  static Octets octets(JsonNode node, String field) {
    return Octets.ofHex(node.get(field).asText());
  }

  static BigInteger number(JsonNode hex) {
    return new BigInteger(hex.asText(), 16);
  }

  static List<BigInteger> numbers(JsonNode array) {
    return list(array).stream().map(TestVectors::number).toList();
  }

  static ProofOfCorrectness proof(JsonNode node) {
    return new ProofOfCorrectness(number(node.get("c")), number(node.get("z")));
  }

  static List<JsonNode> list(JsonNode array) {
    return StreamSupport.stream(array.spliterator(), false).toList();
  }

  @Override
  public String toString() {
    return name;
  }

  private PublicRecord readRecord() {
    PublicRecord bare = readRecord(root.get("public"), root.get("key"));
    return root.has("dealer_chain") ? bare.withDealChain(readChain()) : bare;
  }

  /** Reads public data; {@code key} has the fields N and e. */
  static PublicRecord readRecord(JsonNode node, JsonNode key) {
    Threshold threshold = new Threshold(node.get("t").asInt(), node.get("n").asInt());
    Family family = Family.fromLabel(node.get("family").asText());
    List<List<BigInteger>> values =
        family.isPolynomial()
            ? List.of(numbers(node.get("verification_values")))
            : list(node.get("verification_values")).stream().map(TestVectors::numbers).toList();
    List<String> rows = list(node.get("phf")).stream().map(JsonNode::asText).toList();
    return new PublicRecord(
        family,
        number(key.get("N")),
        key.get("e").asInt(),
        threshold,
        node.get("epoch").asInt(),
        number(node.get("sigma")),
        number(node.get("delta")),
        node.get("share_bits").asInt(),
        node.get("d_bits").asInt(),
        number(node.get("v")),
        values,
        PerfectHashFamily.parse(family, threshold, rows),
        list(node.get("pub")).stream().map(TestVectors::number).toList(),
        Optional.empty());
  }

  private DealChain readChain() {
    List<List<DealChain.Step>> rows = new ArrayList<>();
    for (JsonNode row : root.get("dealer_chain")) {
      rows.add(
          list(row).stream()
              .map(step -> new DealChain.Step(number(step.get("y")), proof(step)))
              .toList());
    }
    return new DealChain(rows);
  }

  /** The document of a session or negative case. */
  static byte[] document(JsonNode node) {
    return HexFormat.of().parseHex(node.get("document").asText());
  }
}
