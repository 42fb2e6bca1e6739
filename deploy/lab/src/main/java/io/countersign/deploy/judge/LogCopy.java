package io.countersign.deploy.judge;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.PublicKey;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Base64;
import java.util.HashMap;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.stream.Stream;

/**
 * One copy of a node's audit log, with its hash chain and seals verified (format 1 in
 * docs/reference/audit-log.md). Entries after the last seal were never acknowledged and are
 * ignored.
 */
final class LogCopy {
  static final String RECORD_TAKEN = "node-record-taken";

  /**
   * The kinds that the judge reads. Keeping all others would take too much memory in a long drill.
   */
  private static final Set<String> KEPT =
      Set.of(
          RECORD_TAKEN,
          "node-restored",
          "witness",
          "vote",
          "release",
          "hop-start",
          "request-accepted",
          "mandate-used",
          "request-refused",
          "signature-released");

  private static final String NOTHING_BEFORE = "0".repeat(64);

  private final String node;
  private final PublicKey key;
  private final Set<String> verified;
  private final List<LogLine> lines = new ArrayList<>();
  private final Map<Long, String> heads = new HashMap<>();
  private final List<LogLine> unsealed = new ArrayList<>();
  private String before = NOTHING_BEFORE;
  private long last;
  private long record;

  private LogCopy(String node, PublicKey key, Set<String> verified) {
    this.verified = verified;
    this.node = node;
    this.key = key;
  }

  /**
   * Reads and verifies a log.
   *
   * @param folder the directory of the log's segments
   * @param verified the hashes of the seals in this node's other copies, whose entries are left
   *     out; it receives those of this one
   * @throws IllegalArgumentException if the log is damaged or was altered
   */
  static LogCopy read(Path folder, String node, PublicKey key, Set<String> verified)
      throws IOException {
    LogCopy copy = new LogCopy(node, key, verified);
    try (Stream<Path> entries = Files.list(folder)) {
      for (Path file :
          entries.filter(f -> f.getFileName().toString().endsWith(".jsonl")).sorted().toList()) {
        copy.add(Files.readString(file, StandardCharsets.ISO_8859_1));
      }
    }
    if (copy.heads.isEmpty()) {
      throw new IllegalArgumentException("no sealed line");
    }
    return copy;
  }

  private void add(String file) {
    int begin = 0;
    for (int end = file.indexOf('\n'); end >= 0; end = file.indexOf('\n', begin)) {
      add(file.substring(begin, end), file.indexOf('\n', end + 1) < 0);
      begin = end + 1;
    }
  }

  private void add(String text, boolean mayBeTorn) {
    JsonFields fields;
    try {
      fields = JsonFields.of(text);
    } catch (IllegalArgumentException e) {
      if (mayBeTorn) {
        return; // A torn write left by a crash.
      }
      throw e;
    }
    long n = fields.number("n");
    String previous = fields.text("prev");
    if (n != last + 1 || !previous.equals(before)) {
      throw new IllegalArgumentException("line " + n + " does not follow line " + last);
    }
    last = n;
    before = Crypto.sha256(text.getBytes(StandardCharsets.ISO_8859_1));
    long at = Instant.parse(fields.text("at")).toEpochMilli();
    JsonFields body = fields.object("body");
    String kind = fields.text("kind");
    if (!kind.equals("seal")) {
      if (kind.equals(RECORD_TAKEN)) {
        record = Math.max(record, body.number("sequence"));
      }
      if (KEPT.contains(kind)) {
        unsealed.add(new LogLine(node, n, at, record, kind, fields.textOr("request"), body));
      }
      return;
    }
    if (!verified.contains(before)) {
      byte[] seal = Base64.getUrlDecoder().decode(body.text("seal"));
      if (!Crypto.isSigned(key, message("countersign/log", key, n, previous, at), seal)) {
        throw new IllegalArgumentException("the seal in line " + n + " was not signed by the node");
      }
      verified.add(before);
      lines.addAll(unsealed);
    }
    heads.put(n, before);
    unsealed.clear();
  }

  private static byte[] message(String what, PublicKey key, long n, String hash, long at) {
    return enc(
        what.getBytes(StandardCharsets.US_ASCII),
        HexFormat.of().parseHex(Crypto.serial(key)),
        bytes(n),
        HexFormat.of().parseHex(hash),
        bytes(at));
  }

  /** Verifies a node's signature on a log head. */
  static boolean isHead(PublicKey key, long n, String hash, String signature) {
    byte[] message =
        enc(
            "countersign/log-head".getBytes(StandardCharsets.US_ASCII),
            HexFormat.of().parseHex(Crypto.serial(key)),
            bytes(n),
            HexFormat.of().parseHex(hash));
    return Crypto.isSigned(key, message, HexFormat.of().parseHex(signature));
  }

  private static byte[] bytes(long value) {
    return ByteBuffer.allocate(Long.BYTES).putLong(value).array();
  }

  private static byte[] enc(byte[]... fields) {
    int length = 0;
    for (byte[] field : fields) {
      length += Integer.BYTES + field.length;
    }
    ByteBuffer out = ByteBuffer.allocate(length);
    for (byte[] field : fields) {
      out.putInt(field.length).put(field);
    }
    return out.array();
  }

  String node() {
    return node;
  }

  /** Returns the sealed entries that the judge reads, unless a copy read earlier has them. */
  List<LogLine> lines() {
    return lines;
  }

  /** Returns the last seal that another copy has too, or 0. */
  long lastHeadIn(LogCopy other) {
    return heads.entrySet().stream()
        .filter(head -> other.hasHead(head.getKey(), head.getValue()))
        .mapToLong(Map.Entry::getKey)
        .max()
        .orElse(0);
  }

  /** Returns true if line {@code n} is a seal with this hash. */
  boolean hasHead(long n, String hash) {
    return hash.equals(heads.get(n));
  }
}
