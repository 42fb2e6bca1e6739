package io.countersign.admin.internal.incidents.devicelog;

import io.countersign.admin.internal.incidents.audit.RequestSearch;
import io.countersign.coordinator.internal.history.HistoryEntry;
import io.countersign.coordinator.internal.history.HistoryPage;
import io.countersign.deploy.audit.internal.LogSigners;
import io.countersign.device.internal.log.ExcerptReader;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.internal.node.LogExcerpt;
import io.countersign.protocol.internal.node.LogQuestion;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogOwner;
import io.countersign.protocol.log.LogStore;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.wire.HeadStatement;
import java.io.Closeable;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** The log files of a 2-of-3 ring's devices, and its history, written without signing. */
final class WrittenLogs extends Clock implements Closeable {
  static final TestRing MADE = TestRing.of(2, 3);

  final Ring ring = MADE.freshRing();
  final List<String> records = new ArrayList<>(List.of(MADE.text()));
  Instant now = Instant.ofEpochSecond(ring.record().issued());
  private final Path folder;
  private final long segmentBytes;
  private final Map<String, NodeLog> logs = new TreeMap<>();
  private final Map<String, LogStore> stores = new TreeMap<>();

  WrittenLogs(Path folder, long segmentBytes) throws IOException {
    this.folder = folder;
    this.segmentBytes = segmentBytes;
    for (int device = 1; device <= 3; device++) {
      NodeLog.create(folder.resolve(name(device)), owner(device), this).close();
      open(device);
    }
    witness();
  }

  private static String name(int device) {
    return "device-" + device;
  }

  private static LogOwner owner(int device) {
    return LogSigners.of(name(device), MADE.identity(name(device)));
  }

  void open(int device) throws IOException {
    LogStore store = FileLogStore.open(folder.resolve(name(device)));
    stores.put(name(device), store);
    logs.put(name(device), NodeLog.open(store, owner(device), this, segmentBytes, entry -> {}));
  }

  NodeLog log(int device) {
    return logs.get(name(device));
  }

  /** Returns the file to which a device wrote last. */
  Path tail(int device) throws IOException {
    LogStore store = stores.get(name(device));
    return Path.of(store.name(Collections.max(store.segments())));
  }

  /** Has each device record the others' heads. */
  void witness() throws IOException {
    for (int device = 1; device <= 3; device++) {
      HeadStatement head =
          HeadStatement.sign(owner(device).identity(), log(device).head(), owner(device).signer());
      LogEntry entry =
          LogEntry.of(
              "witness",
              Map.of(
                  "node",
                  head.node(),
                  "n",
                  head.n(),
                  "hash",
                  head.hash().hex(),
                  "signature",
                  head.signature().hex()));
      log(device % 3 + 1).commit(List.of(entry));
      log((device + 1) % 3 + 1).commit(List.of(entry));
    }
  }

  /** Returns the same request for the same name and time. Readers do not verify its signature. */
  SignedRequest request(String key, String name) {
    long at = now.getEpochSecond();
    return SignedRequest.sign(
        new SigningRequest(
            1,
            key,
            name.equals("capsule") ? "unwrap" : "document",
            "RSASSA-PKCS1-v1_5-SHA256",
            "any",
            LogExcerpt.tag(name),
            1,
            name,
            "digest",
            TestRing.REQUESTER,
            at,
            at + 30 * 86_400,
            "0".repeat(32)),
        "0".repeat(32),
        bytes -> new byte[64]);
  }

  static LogEntry vote(SignedRequest request, List<String> approvals) {
    return LogEntry.of(
        "vote", request.id().hex(), Map.of("signed", request.jws().text(), "approvals", approvals));
  }

  static LogEntry release(SignedRequest request) {
    return LogEntry.of("release", request.id().hex(), Map.of());
  }

  HistoryEntry listed(SignedRequest signed, String name, String state) {
    SigningRequest one = signed.request();
    return new HistoryEntry(
        signed.id().hex(),
        state,
        one.notBefore(),
        now.getEpochSecond(),
        one.key(),
        one.purpose(),
        one.alg(),
        one.requester(),
        name,
        one.size(),
        one.digest(),
        "",
        Map.of(),
        "",
        List.of(),
        List.of(),
        "",
        null,
        null,
        null,
        null,
        null);
  }

  LogExcerpt.Signed answer(LogQuestion question) {
    String device = question.device();
    try {
      return ExcerptReader.read(stores.get(device), logs.get(device).head(), ring, question)
          .sign(MADE.identity(device)::sign);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  DeviceLogs reader(DeviceLogs.Source source, RequestSearch.History ended) {
    return new DeviceLogs(
        ring.snapshot(),
        () -> records,
        source,
        (query, limit, after) ->
            query.parameters(1, "").contains("state=open")
                ? new HistoryPage(List.of(), "")
                : ended.page(query, limit, after),
        List.of(TestRing.MAIN),
        "",
        this);
  }

  @Override
  public Instant instant() {
    return now;
  }

  @Override
  public ZoneId getZone() {
    return ZoneOffset.UTC;
  }

  @Override
  public Clock withZone(ZoneId zone) {
    return this;
  }

  @Override
  public void close() throws IOException {
    for (NodeLog log : logs.values()) {
      log.close();
    }
  }
}
