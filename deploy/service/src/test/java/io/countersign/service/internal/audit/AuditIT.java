package io.countersign.service.internal.audit;

import static java.nio.charset.StandardCharsets.US_ASCII;
import static java.nio.charset.StandardCharsets.UTF_8;
import static java.util.stream.Collectors.joining;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.node.LogOwners;
import io.countersign.deploy.web.internal.WebCertificate;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.log.LogEntry;
import io.countersign.protocol.log.LogRecord;
import io.countersign.protocol.log.NodeLog;
import io.countersign.protocol.testing.TestPorts;
import io.countersign.service.internal.ServiceException;
import java.io.File;
import java.io.IOException;
import java.net.InetAddress;
import java.net.ServerSocket;
import java.net.Socket;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.util.ArrayList;
import java.util.Collections;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.stream.IntStream;
import java.util.stream.LongStream;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.junit.jupiter.api.io.TempDir;

class AuditIT {
  private static final Clock CLOCK = Clock.systemUTC();
  private static final InetAddress LOOPBACK = InetAddress.getLoopbackAddress();

  @TempDir Path folder;
  private NodeLog log;

  /** The log starts a new file every few entries. */
  @BeforeEach
  void create() throws IOException {
    createLog(1000);
  }

  private void createLog(int fileBytes) throws IOException {
    FileLogStore.createFolder(logFolder());
    try (P256KeyPair pair = P256Keys.generate()) {
      var owner = LogOwners.of("one", IdentitySigner.fromPem(pair.pkcs8Pem()));
      log = NodeLog.create(FileLogStore.open(logFolder()), owner, CLOCK, fileBytes);
    }
  }

  @AfterEach
  void close() throws IOException {
    log.close();
  }

  private Path logFolder() {
    return folder.resolve("log");
  }

  private Audit start() {
    return Audit.start(log, logFolder(), folder, "one", AuditSettings.LOCAL, CLOCK);
  }

  private void write(int entries) throws IOException {
    for (int i = 0; i < entries; i++) {
      log.commit(List.of(LogEntry.of("call", Map.of("caller", "local:\u00e4\n12 <110>"))));
    }
  }

  private Forwarder forwarder(Collector to) {
    return forwarder(to, new SyslogRound.Watch(1, 30_000));
  }

  private Forwarder forwarder(Collector to, SyslogRound.Watch watch) {
    return new Forwarder(new Segments(logFolder()), folder, to, "one", watch);
  }

  @Test
  void theTailAndTheCollectorPassOverArchivedFiles() throws Exception {
    write(12);
    Files.delete(logFolder().resolve("log-000002.jsonl"));
    Files.createFile(logFolder().resolve("archived-000002"));
    ServerSocket server = new ServerSocket(0, 1, LOOPBACK);

    assertThat(new Segments(logFolder()).latest(200, log.head().n()))
        .first()
        .asString()
        .startsWith("{\"n\":" + (log.head().n() - 1));
    assertThat(deliver(server, forwarder(plain(server)), false))
        .startsWith(1L)
        .endsWith(log.head().n());
  }

  private static Collector plain(ServerSocket server) {
    return collector(server.getLocalPort(), false);
  }

  private static Collector collector(int port, boolean relp) {
    Endpoint address = new Endpoint(LOOPBACK.getHostAddress(), port);
    return new Collector(address, false, relp, List.of(), Optional.empty());
  }

  /** Forwards to a collector that reads or drops each connection, and returns what it read. */
  private List<Long> deliver(ServerSocket server, Forwarder forwarder, boolean drops)
      throws InterruptedException, IOException {
    StringBuilder received = new StringBuilder();
    Thread collector =
        new Thread(() -> {
          while (!server.isClosed()) {
            try (Socket socket = server.accept()) {
              if (drops) {
                socket.setSoLinger(true, 0);
              } else {
                received.append(new String(socket.getInputStream().readAllBytes(), US_ASCII));
              }
            } catch (IOException e) {
              // The server was closed, or the client refused its certificate.
            }
          }
        });
    collector.start();
    try (server) {
      forwarder.forward(log.head().n());
    }
    collector.join();
    List<Long> numbers = new ArrayList<>();
    for (int at = 0; at < received.length(); ) {
      int start = received.indexOf(" ", at) + 1;
      at = start + Integer.parseInt(received.substring(at, start - 1));
      String[] fields = received.substring(start, at).split(" ", 8);
      LogRecord entry = LogRecord.ofLine(fields[7]);
      assertThat(fields)
          .startsWith("<110>1")
          .containsSequence("one", "countersign", "-", entry.kind(), "-");
      numbers.add(entry.n());
    }
    return numbers;
  }

  /** Each call has a new forwarder, as after a restart. */
  private List<Long> deliver(boolean drops) throws Exception {
    ServerSocket server = new ServerSocket(0, 5, LOOPBACK);
    return deliver(server, forwarder(plain(server)), drops);
  }

  private List<Long> from(long first) {
    return LongStream.rangeClosed(first, log.head().n()).boxed().toList();
  }

  @Test
  void entriesWaitForTheCollectorAcrossRestartsAndFiles() throws Exception {
    write(2);
    assertThat(deliver(false)).isEqualTo(from(1));
    long next = log.head().n() + 1;
    write(5);
    assertThat(deliver(true)).isEmpty();

    assertThat(deliver(false)).isEqualTo(from(next));
    assertThat(deliver(false)).isEmpty();
    Path cursor = folder.resolve("syslog.json");
    Files.writeString(cursor, Files.readString(cursor).replace("rint\":\"", "rint\":\"0"));
    assertThat(deliver(false)).as("the cursor of another log").isEqualTo(from(1));
  }

  /** Forwards to a server that sends a text, closes its side, and discards what it gets. */
  private Audit.Trail forwardToOneThatSays(String text, boolean relp) throws Exception {
    try (ServerSocket server = new ServerSocket(0, 1, LOOPBACK)) {
      FutureTask<byte[]> collector =
          new FutureTask<>(() -> {
            try (Socket socket = server.accept()) {
              socket.getOutputStream().write(text.getBytes(US_ASCII));
              socket.shutdownOutput();
              return socket.getInputStream().readAllBytes();
            }
          });
      new Thread(collector).start();
      Forwarder forwarder =
          forwarder(collector(server.getLocalPort(), relp), new SyslogRound.Watch(30_000, 30_000));
      forwarder.forward(log.head().n());
      return forwarder.trail(log.head().n());
    }
  }

  @Test
  @Tag("slow")
  @Timeout(value = 60, threadMode = Timeout.ThreadMode.SEPARATE_THREAD)
  void aRoundEndsWhenTheCollectorStopsReading() throws Exception {
    LogEntry large = LogEntry.of("call", Map.of("caller", "x".repeat(8000)));
    log.close();
    folder = Files.createDirectory(folder.resolve("large"));
    createLog(64 << 20);
    for (int i = 0; i < 4; i++) {
      log.commit(Collections.nCopies(400, large));
    }
    try (ServerSocket frozen = new ServerSocket(0, 1, LOOPBACK)) {
      Forwarder forwarder = forwarder(plain(frozen));

      forwarder.forward(log.head().n());

      assertThat(forwarder.trail(0).problem()).contains("Write timed out");
    }
  }

  @Test
  void aCloseThatDoesNotAnswerOursCountsNothing() throws Exception {
    Audit.Trail early = forwardToOneThatSays("", false);
    assertThat(early.forwarded()).isZero();
    assertThat(early.problem()).contains("closed the connection early");

    try (ServerSocket stuck = new ServerSocket(0, 1, LOOPBACK)) {
      Forwarder forwarder = forwarder(plain(stuck), new SyslogRound.Watch(1, 1));
      forwarder.forward(log.head().n());
      assertThat(forwarder.trail(0).forwarded()).isZero();
      assertThat(forwarder.trail(0).problem()).contains("slow or stuck");
    }
    assertThat(deliver(false)).isEqualTo(from(1));
    assertThat(forwarder(collector(1, false)).trail(0).acknowledged()).isFalse();
  }

  @Test
  void relpCountsOnlyWhatIsAcknowledged() throws Exception {
    assertThat(deliver(false)).as("sent before RELP was switched on").isEqualTo(from(1));
    long last = log.head().n() + 1;
    String allButLast =
        LongStream.range(1, last).mapToObj(n -> n + " rsp 6 200 OK\n").collect(joining());
    Map<String, String> problems =
        Map.of(
            "",
            "without acknowledging",
            "0 serverclose 0\n",
            "without acknowledging",
            last + " rsp 6 200",
            "without acknowledging",
            last + " rsp 8 500 full\n",
            "'500 full'",
            "1 rsp 6 200 OK\n",
            "does not speak RELP",
            "HTTP/1.1 400 Bad Request\n",
            "does not speak RELP");
    for (var problem : problems.entrySet()) {
      Audit.Trail trail = forwardToOneThatSays(allButLast + problem.getKey(), true);
      assertThat(trail.forwarded()).isZero();
      assertThat(trail.problem()).contains(problem.getValue());
    }

    Audit.Trail trail = forwardToOneThatSays(allButLast + last + " rsp 6 200 OK\n", true);
    assertThat(trail).isEqualTo(new Audit.Trail(last - 1, trail.collector(), last - 1, "", true));
  }

  @Test
  @Timeout(120)
  void rsyslogAcknowledgesAndStoresTheChain() throws Exception {
    Path rsyslogd = Path.of("/usr/sbin/rsyslogd");
    try (var libraries = Files.list(Path.of("/usr/lib"))) {
      assumeTrue(
          libraries.anyMatch(one -> Files.exists(one.resolve("rsyslog/imrelp.so"))),
          "rsyslog-relp is missing");
    }
    write(2);
    log.commit(Collections.nCopies(1000, LogEntry.of("call", Map.of())));
    int port = TestPorts.reserve();
    Path stored = Files.createFile(folder.resolve("stored"));
    String settings =
        """
        module(load="imrelp")
        template(name="entry" type="string" string="%%msg%%\\n")
        ruleset(name="audit") { action(type="omfile" file="%s" template="entry") }
        input(type="imrelp" address="127.0.0.1" port="%d" ruleset="audit")
        """
            .formatted(stored, port);
    Path conf = Files.writeString(folder.resolve("rsyslog.conf"), settings);
    Process rsyslog =
        new ProcessBuilder(rsyslogd.toString(), "-n", "-iNONE", "-f", conf.toString()).start();
    Forwarder forwarder = forwarder(collector(port, true));
    try {
      // Waiting for the process paces the polls, and ends them if it exits.
      for (int polls = 0;
          polls < 2000
              && Files.readAllLines(stored).size() < log.head().n()
              && !rsyslog.waitFor(50, TimeUnit.MILLISECONDS);
          polls++) {
        forwarder.forward(log.head().n());
      }
    } finally {
      rsyslog.destroy();
      rsyslog.waitFor();
    }

    assertThat(forwarder.trail(0).forwarded()).isEqualTo(log.head().n());
    assertThat(Files.readAllLines(stored).stream().map(line -> LogRecord.ofLine(line).n()).sorted())
        .isEqualTo(from(1));
  }

  @Test
  void aCollectorOverTlsNeedsACertificateOfTheConfiguredAuthority() throws Exception {
    Path passphrase = folder.resolve("passphrase");
    DurableFiles.create(passphrase, "a test passphrase".getBytes(UTF_8));
    var tls = WebCertificate.generated(folder, "127.0.0.1", passphrase, CLOCK).get();
    for (String trust : List.of("", "ca-file = tls.pem")) {
      ServerSocket server = tls.getServerSocketFactory().createServerSocket(0, 5, LOOPBACK);
      String block =
          "syslog { host = \"127.0.0.1\", port = %d\n%s }".formatted(server.getLocalPort(), trust);
      AuditSettings settings = ConfigBlocks.read("audit", block, folder, AuditSettings::read);
      Forwarder forwarder = forwarder(settings.collector().orElseThrow());

      assertThat(deliver(server, forwarder, false))
          .isEqualTo(trust.isEmpty() ? List.of() : from(1));
      assertThat(forwarder.trail(0).problem().isEmpty()).isEqualTo(!trust.isEmpty());
    }
  }

  @Test
  void callsAreLoggedAndMeteredAndNoneSucceedsWithoutTheLog() throws Exception {
    Audit audit = start();
    IntStream.range(0, 50)
        .mapToObj(i ->
            audit.call(
                "local:a",
                "encrypt",
                i < 48 ? Audit.OK : "denied",
                10,
                Map.of("type", "x".repeat(100_000))))
        .toList()
        .forEach(CompletableFuture::join);

    assertThat(audit.tail(49)).hasSize(49).allMatch(line -> line.length() < 500);
    assertThat(audit.tail(3).stream().map(line -> LogRecord.ofLine(line).text("outcome")))
        .containsExactly("denied", "denied", "ok");
    assertThat(audit.usage().lines())
        .containsExactly(new Usage.Line("local:a", "encrypt", 50, 2, 500));
    audit.close();
    assertThatThrownBy(() -> audit.write(LogEntry.of("call", Map.of())))
        .isInstanceOf(ServiceException.class);
  }

  @Test
  void aCallersDenialsAreBoundedWithoutHidingOtherCalls() throws Exception {
    Audit audit = start();
    for (int i = 0; i < 5000; i++) {
      var _ = audit.call("local:a", "encrypt", "denied", 0, Map.of());
    }
    audit.call("local:a", "decrypt", "decryption-failed", 0, Map.of()).join();
    audit.call("local:a", "decrypt", Audit.OK, 0, Map.of()).join();
    audit.call("local:b", "encrypt", "denied", 0, Map.of()).join();
    audit.close();

    List<String> lines = audit.tail(1000);
    assertThat(lines).filteredOn(line -> line.contains("\"call\"")).hasSize(103);
    assertThat(lines.get(0)).contains("calls-omitted", "local:a", "encrypt:denied=4900");
    assertThat(audit.usage().lines()).contains(new Usage.Line("local:a", "encrypt", 5000, 5000, 0));
  }

  @Test
  void aCallersDenialsGetEntriesAgainInTheNextPeriod() {
    Denials denials = new Denials();
    IntStream.range(0, Denials.PER_CALLER)
        .forEach(i -> denials.omits("local:a", "do", "denied", false));
    assertThat(denials.omits("local:a", "do", "bad-request", false)).isTrue();

    assertThat(denials.sumUp()).hasSize(1);
    assertThat(denials.omits("local:a", "do", "denied", false)).isFalse();
    assertThat(denials.sumUp()).isEmpty();
  }

  @Test
  void strangersAreCountedButCannotFillTheLog() throws Exception {
    Audit audit = start();
    for (int i = 0; i < 10_000; i++) {
      audit.stranger(LOOPBACK, "logon", "wrong");
    }
    audit.close();

    List<String> lines = audit.tail(1000);
    assertThat(lines).filteredOn(line -> line.contains("call-refused")).hasSize(10);
    assertThat(lines.get(0)).contains("logon:wrong=9990");
  }

  @Test
  void onANearlyFullDiskOnlyTheCallerWhoFillsItIsRefusedAndWithoutEntries() throws IOException {
    File disk =
        new File("disk") {
          private static final long serialVersionUID = 1;

          @Override
          public long getUsableSpace() {
            return 300_000;
          }

          @Override
          public long getTotalSpace() {
            return 1L << 40;
          }
        };
    try (Audit audit =
        Audit.start(log, logFolder(), folder, "one", AuditSettings.LOCAL, CLOCK, disk)) {
      audit.requireQuota("local:a");
      IntStream.range(0, 600)
          .mapToObj(i -> audit.call("local:a", "keys", Audit.OK, 0, Map.of()))
          .toList()
          .forEach(Audit::await);
      long head = log.head().n();

      assertThatThrownBy(() -> audit.requireQuota("local:a")).hasMessageContaining("nearly full");
      Audit.await(audit.call("local:a", "keys", Audit.OVER_QUOTA, 0, Map.of()));
      assertThat(log.head().n()).isEqualTo(head);
      audit.requireQuota("local:b");
    }
  }
}
