package io.countersign.deploy.judge;

import io.countersign.protocol.evidence.Approval;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.RingRecord;
import io.countersign.protocol.evidence.SignedApproval;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogHead;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.NodeIdentity;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.wire.HeadStatement;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.KeyPair;
import java.security.KeyPairGenerator;
import java.security.Signature;
import java.security.interfaces.RSAPublicKey;
import java.security.spec.ECGenParameterSpec;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;

/**
 * The output of a one-request drill, written with the product's own log and evidence classes: a
 * 2-of-3 ring with two agents per device, in which amber and basalt signed. Tests alter one thing
 * before judging it.
 */
final class SmallDrill {
  static final String ID = "5f".repeat(32);
  static final String DIGEST = "ab".repeat(32);
  static final List<String> DEVICES = List.of("amber", "basalt", "cobalt");

  static final KeyPair DOCUMENTS = pair("RSA");
  static final KeyPair CARD = pair("RSA");

  /** The admin key. It is the document key too, which saves generating one. */
  static final KeyPair ADMIN = DOCUMENTS;

  private static final Map<String, KeyPair> NODES = nodes();

  private final Path folder;
  private String previous;
  private int sequence;
  final List<Map<String, Object>> history = new ArrayList<>();
  final Map<String, List<LogEntry>> logs = new LinkedHashMap<>();

  SmallDrill(Path folder) throws IOException {
    this(folder, DOCUMENTS);
  }

  /** Does the same with another document key, which may be an Ed25519 key. */
  SmallDrill(Path folder, KeyPair documents) throws IOException {
    this.folder = folder;
    boolean rsa = documents.getPublic() instanceof RSAPublicKey;
    byte[] document = "a document".getBytes(StandardCharsets.UTF_8);
    Files.createDirectories(folder.resolve("documents"));
    Files.createDirectories(folder.resolve("signatures"));
    Files.write(folder.resolve("documents").resolve(ID), document);
    Files.writeString(folder.resolve("public.pem"), pem(documents));
    previous = record(documents);
    Files.writeString(folder.resolve("ring.jws"), previous);
    String signature = answer(sign(rsa ? "SHA256withRSA" : "Ed25519", documents, document));
    String algorithm = rsa ? "X-SHA256" : "Ed25519";

    event(0, "begin", Map.of("title", "a test", "key", "main", "machines", List.of()));
    event(1, "asked", Map.of("request", ID, "mode", "serial", "algorithm", algorithm));
    event(2, "accepted", Map.of("request", ID));
    for (String device : List.of("amber", "basalt")) {
      decided(device + "-1", "approve");
      decided(device + "-2", "approve");
    }
    event(9, "answered", Map.of("request", ID, "signature", signature));
    event(10, "healed", Map.of());
    event(11, "state", Map.of("request", ID, "state", "signed"));

    log("coordinator", "request-accepted", Map.of("digest", DIGEST));
    log("amber", "vote", vote("amber", "amber-1", "amber-2"));
    log("basalt", "vote", vote("basalt", "basalt-1", "basalt-2"));
    log("cobalt", "refused", Map.of("attempt", 7));
    log("coordinator", "signature-released", released(signature));
  }

  static String pem(KeyPair pair) {
    String text =
        Base64.getMimeEncoder(64, new byte[] {'\n'}).encodeToString(pair.getPublic().getEncoded());
    return "-----BEGIN PUBLIC KEY-----\n" + text + "\n-----END PUBLIC KEY-----\n";
  }

  static Map<String, Object> released(String signature) {
    return released(1, signature);
  }

  static Map<String, Object> released(int attempt, String signature) {
    return Map.of(
        "attempt", attempt, "devices", List.of("amber", "basalt"), "signature", signature);
  }

  /** Writes a signature received by a client and returns its file name. */
  String answer(byte[] signature) throws IOException {
    String hash = Crypto.sha256(signature);
    Files.write(folder.resolve("signatures").resolve(hash), signature);
    return hash;
  }

  void event(long at, String event, Map<String, Object> fields) {
    Map<String, Object> line = new LinkedHashMap<>(fields);
    line.put("t", 1_000 * at);
    line.put("event", event);
    history.add(line);
  }

  void decided(String agent, String act) {
    event(3, "decided", Map.of("request", ID, "agent", agent, "act", act));
  }

  void log(String node, String kind, Map<String, Object> body) {
    logs.computeIfAbsent(node, name -> new ArrayList<>()).add(LogEntry.of(kind, ID, body));
  }

  /** Returns a vote entry with these agents' approvals. */
  static Map<String, Object> vote(String device, String... agents) {
    List<String> approvals = new ArrayList<>();
    for (String agent : agents) {
      Approval approval =
          new Approval(
              1, ID, device, "0".repeat(32), DIGEST, "main", "document", agent, 1, 9_999_999_999L);
      approvals.add(
          SignedApproval.sign(approval, "card", bytes -> sign("SHA256withRSA", CARD, bytes))
              .jws()
              .text());
    }
    String asked = jws(Json.write(Map.of("digest", DIGEST, "requester", "operator")));
    return Map.of("attempt", 1, "header", "h1", "signed", asked, "approvals", approvals);
  }

  /** Returns the entry with which a peer would record a node's log head. */
  static Map<String, Object> witness(String node, LogHead head) {
    NodeIdentity identity = new NodeIdentity(node, Crypto.serial(key(node).getPublic()));
    HeadStatement said = HeadStatement.sign(identity, head, bytes -> identity(node, bytes));
    return Map.of(
        "node",
        node,
        "n",
        said.n(),
        "hash",
        said.hash().hex(),
        "signature",
        said.signature().hex());
  }

  /**
   * Writes the next record, which sets one entry of a list.
   *
   * @param list {@code agents}, {@code keys}, {@code settings}, {@code restores}, {@code roles} or
   *     {@code revoked}
   * @return the entry with which a node logs it
   */
  LogEntry change(String list, int size, int at, Object entry, KeyPair signer) throws IOException {
    Map<String, Object> edits = new HashMap<>();
    Map.of("parties", NODES.size(), "agents", 6, "keys", 2, "settings", 0, "restores", 0)
        .forEach((name, count) -> edits.put(name, Map.of("size", count, "set", List.of())));
    edits.put(list, Map.of("size", size, "set", List.of(Map.of("at", at, "entry", entry))));
    Map<String, Object> policy =
        Map.of(
            "keys",
            Objects.requireNonNull(edits.get("settings")),
            "custody",
            edits,
            "delegations",
            edits);
    String changes =
        new String(Json.write(Map.of("record", edits, "policy", policy)), StandardCharsets.UTF_8);
    Map<String, Object> record =
        Map.of(
            "v",
            3,
            "sequence",
            ++sequence,
            "previous",
            hash(),
            "length",
            changes.length(),
            "offset",
            0,
            "changes",
            changes);
    previous =
        Jws.sign(
                "RS256",
                "any",
                "any",
                Json.write(record),
                bytes -> sign("SHA256withRSA", signer, bytes))
            .text();
    Path records = Files.createDirectories(folder.resolve("records"));
    Files.writeString(records.resolve("%06d.jws".formatted(sequence)), previous);
    return LogEntry.of("node-record-taken", Map.of("sequence", sequence, "hash", hash()));
  }

  /** Returns the digest of what the admin key signed for the latest record. */
  String digestOfRecord() {
    return Crypto.sha256(
        previous.substring(0, previous.lastIndexOf('.')).getBytes(StandardCharsets.US_ASCII));
  }

  /** Writes the content of a batch or grant, and returns its signed request. */
  String mandate(String purpose, Map<String, Object> terms) throws IOException {
    byte[] content = Json.write(terms);
    String signed = request(purpose, Crypto.sha256(content));
    Files.write(
        folder.resolve("documents").resolve(Crypto.sha256(JsonFields.payload(signed))), content);
    return signed;
  }

  static String request(String purpose, String digest) {
    return jws(
        Json.write(
            Map.of(
                "key",
                "main",
                "requester",
                "operator",
                "name",
                "a",
                "purpose",
                purpose,
                "alg",
                "X-SHA256",
                "digest",
                digest,
                "notBefore",
                1,
                "notAfter",
                9)));
  }

  /** Returns a compact JWS that a card signed. */
  static String signed(KeyPair card, Map<String, Object> payload) {
    return Jws.sign(
            "RS256", "any", "any", Json.write(payload), bytes -> sign("SHA256withRSA", card, bytes))
        .text();
  }

  private String hash() {
    return Crypto.sha256(JsonFields.payload(previous));
  }

  static RingRecord.AgentEntry agent(String name, KeyPair card, String... keys) {
    return new RingRecord.AgentEntry(
        name, name.replaceAll("-.*", ""), "agents", hex(card), 1, false, List.of(keys));
  }

  /** Returns the entry of a key whose devices each need two approvals. */
  static Map<String, Object> keyEntry(
      String name, KeyPair pair, int threshold, List<String> devices) {
    return keyEntry(name, pair, threshold, devices, 0, List.of());
  }

  /** Does the same for a later epoch. */
  static Map<String, Object> keyEntry(
      String name,
      KeyPair pair,
      int threshold,
      List<String> devices,
      int epoch,
      List<String> acknowledgements) {
    Map<String, Integer> quorums = new HashMap<>();
    devices.forEach(device -> quorums.put(device, 2));
    return Map.of(
        "record",
        jws(Json.write(Map.of("name", name, "threshold", threshold, "quorums", quorums))),
        "holders",
        acknowledgements,
        "families",
        List.of(family(pair, epoch)));
  }

  private static Map<String, Object> family(KeyPair pair, int epoch) {
    if (pair.getPublic() instanceof RSAPublicKey key) {
      return Map.of(
          "epoch",
          epoch,
          "modulus",
          key.getModulus().toString(16),
          "publicExponent",
          key.getPublicExponent().intValue());
    }
    String point = hex(pair).substring(hex(pair).length() - 64);
    return Map.of("epoch", epoch, "family", "frost", "modulus", point);
  }

  /** Writes a node's entries, after those of its existing log. */
  LogHead write(String node) throws IOException {
    Path log = Files.createDirectories(folder.resolve("logs")).resolve(node);
    LogOwner owner =
        new LogOwner(
            new NodeIdentity(node, Crypto.serial(key(node).getPublic())),
            bytes -> identity(node, bytes),
            (message, signature) -> Crypto.isSigned(key(node).getPublic(), message, signature));
    try (NodeLog open =
        Files.exists(log)
            ? NodeLog.open(log, owner, Clock.systemUTC(), entry -> {})
            : NodeLog.create(log, owner, Clock.systemUTC())) {
      for (LogEntry entry : logs.getOrDefault(node, List.of())) {
        open.commit(List.of(entry));
      }
      return open.head();
    }
  }

  Verdict judge() throws IOException, InterruptedException {
    for (String node : NODES.keySet()) {
      if (!Files.exists(folder.resolve("logs").resolve(node))) {
        write(node);
      }
    }
    StringBuilder lines = new StringBuilder();
    history.forEach(
        line -> lines.append(new String(Json.write(line), StandardCharsets.UTF_8)).append('\n'));
    Files.writeString(folder.resolve(Judge.HISTORY), lines);
    return Judge.judge(folder);
  }

  private static String record(KeyPair documents) {
    List<RingRecord.PartyEntry> parties = new ArrayList<>();
    List<RingRecord.AgentEntry> agents = new ArrayList<>();
    NODES.forEach((name, key) ->
        parties.add(new RingRecord.PartyEntry(name, name, "", hex(key), "", "", "", false)));
    for (String device : DEVICES) {
      agents.add(agent(device + "-1", CARD, "swa", "main"));
      agents.add(agent(device + "-2", CARD, "swa", "main"));
    }
    List<Object> keys =
        List.of(keyEntry("swa", ADMIN, 2, DEVICES), keyEntry("main", documents, 2, DEVICES));
    return jws(Json.write(Map.of("v", 1, "parties", parties, "agents", agents, "keys", keys)));
  }

  static String jws(byte[] payload) {
    return Jws.sign("RS256", "any", "any", payload, bytes -> new byte[1]).text();
  }

  private static String hex(KeyPair pair) {
    return HexFormat.of().formatHex(pair.getPublic().getEncoded());
  }

  private static Map<String, KeyPair> nodes() {
    Map<String, KeyPair> keys = new LinkedHashMap<>();
    keys.put("coordinator", pair("EC"));
    DEVICES.forEach(name -> keys.put(name, pair("EC")));
    return keys;
  }

  private static KeyPair key(String node) {
    KeyPair key = NODES.get(node);
    if (key == null) {
      throw new IllegalArgumentException("no node " + node);
    }
    return key;
  }

  private static KeyPair pair(String type) {
    try {
      KeyPairGenerator generator = KeyPairGenerator.getInstance(type);
      if (type.equals("EC")) {
        generator.initialize(new ECGenParameterSpec("secp256r1"));
      } else {
        generator.initialize(2048);
      }
      return generator.generateKeyPair();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }

  private static byte[] identity(String node, byte[] bytes) {
    return sign("SHA256withECDSAinP1363Format", key(node), bytes);
  }

  static byte[] sign(String how, KeyPair pair, byte[] bytes) {
    try {
      Signature signer = Signature.getInstance(how);
      signer.initSign(pair.getPrivate());
      signer.update(bytes);
      return signer.sign();
    } catch (GeneralSecurityException e) {
      throw new IllegalStateException(e);
    }
  }
}
