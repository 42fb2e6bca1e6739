package io.countersign.deploy.ring;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.admin.internal.minutes.Minutes;
import io.countersign.admin.internal.minutes.Minutes.Entry;
import io.countersign.admin.internal.minutes.Minutes.Proof;
import io.countersign.admin.internal.minutes.MinutesFolder;
import io.countersign.admin.internal.minutes.MinutesVerifier;
import io.countersign.agent.Card;
import io.countersign.client.SigningOptions;
import io.countersign.client.ToBeSigned;
import io.countersign.client.internal.Batches;
import io.countersign.client.internal.openpgp.KeySignature;
import io.countersign.deploy.cli.CountersignCommand;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.protocol.internal.record.TrustAnchor;
import io.countersign.protocol.testing.TestPeople;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import io.countersign.web.internal.Reply;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.atomic.AtomicBoolean;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Collects minutes with a card from real nodes, and from their files. */
@Tag("slow")
class MinutesOverApiIT {
  private static final int FILES = 70;
  private static final String REVOCATION = KeySignature.NAME + "make a revocation certificate";

  @TempDir private Path folder;

  @Test
  void aBatchIsProvenFromTheRingAndFromItsFiles() throws Exception {
    AtomicBoolean hides = new AtomicBoolean();
    Reply nothing = Reply.json(Map.of("requests", List.of(), "next", ""));
    try (ServedRing ring =
        new ServedRing(
            folder,
            api ->
                call ->
                    hides.get() && call.path().endsWith("/history")
                        ? CompletableFuture.completedFuture(nothing)
                        : api.answer(call))) {
      signBatch(ring, IntStream.range(1, FILES).mapToObj(n -> item("file-" + n)).toList());
      // A revocation certificate never shares a slice, whose evidence would be withheld with it.
      signBatch(ring, List.of(item(KeySignature.NAME + "revoke a subkey")));
      signBatch(ring, List.of(item(REVOCATION)));
      List<String> card = cardOptions(ring);

      // The minutes are complete once the devices have witnessed each other.
      Minutes online =
          ring.kit
              .createTestProbe()
              .awaitAssert(
                  Duration.ofMinutes(1), Duration.ofSeconds(3), () -> collect(ring, 0, card));
      assertThat(online.entries()).filteredOn(one -> one.proof() == Proof.SIGNED).hasSize(FILES);
      assertThat(online.entries()).filteredOn(one -> one.proof() == Proof.APPROVED).hasSize(1);
      assertThat(online.entries()).noneMatch(one -> one.request().under().isEmpty());

      hides.set(true);
      assertThat(collect(ring, 12, card).entries())
          .extracting(Entry::proof)
          .hasSize(FILES + 1)
          .containsOnly(Proof.LOGGED);
      List<String> journal = List.of("--from", folder.resolve("journal").toString());
      assertThat(
              collect(ring, 0, Stream.concat(card.stream(), journal.stream()).toList()).entries())
          .containsExactlyInAnyOrderElementsOf(online.entries());
    }
  }

  @Test
  void aLogThatHasTheHopsOfARevocationIsNotCopied() throws Exception {
    try (ServedRing ring = new ServedRing(folder, api -> api)) {
      Path first =
          Files.writeString(
              Files.createDirectory(folder.resolve("auditor")).resolve("ring.jws"),
              ring.made.text());
      List<String> files =
          new ArrayList<>(
              List.of("--ring=" + first, "--from", folder.resolve("journal").toString()));
      IntStream.rangeClosed(1, 3)
          .forEach(n -> files.add(folder.resolve("logs/device-" + n).toString()));

      signSerially(ring, "file");
      var _ =
          ring.kit
              .createTestProbe()
              .awaitAssert(
                  Duration.ofMinutes(1), Duration.ofSeconds(3), () -> collect(ring, 0, files));
      signSerially(ring, REVOCATION);

      assertThat(collect(ring, 12, files).entries())
          .extracting(Entry::proof)
          .containsExactly(Proof.SIGNED, Proof.APPROVED);
      try (Stream<Path> logs = Files.list(folder.resolve("minutes/logs"))) {
        assertThat(logs).hasSize(1);
      }
    }
  }

  private static ToBeSigned item(String name) {
    return ToBeSigned.of(
        name,
        "document",
        SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256,
        name.getBytes(StandardCharsets.UTF_8));
  }

  private static void signBatch(ServedRing ring, List<ToBeSigned> items) throws Exception {
    var batch = Batches.request(ring.access, TestRing.MAIN, items, SigningOptions.DEFAULT);
    assertThat(Batches.run(ring.access, batch, items, ServedRing.TIMEOUT, _ -> {}).uses())
        .allMatch(Optional::isPresent);
  }

  private static void signSerially(ServedRing ring, String name) throws Exception {
    assertThat(
            ring.access
                .refreshAndSign(
                    TestRing.MAIN,
                    () -> item(name),
                    SigningOptions.DEFAULT.withMode("serial"),
                    ServedRing.TIMEOUT,
                    _ -> {})
                .signature())
        .isPresent();
  }

  /** Upgrades the ring so that a card may call alone, and returns the options for such a call. */
  private List<String> cardOptions(ServedRing ring) throws Exception {
    Ring now = ring.made.ring();
    Ring.Next next = now.next(new TestPeople(ring.made).upgrade(now.snapshot()));
    ring.records.keep(next);
    now.take(next);
    var coordinator =
        new ClientConfig.Coordinator(
            TestRing.COORDINATOR, Endpoint.parse("127.0.0.1:" + ring.port));
    Files.writeString(
        folder.resolve("connection"), ConnectionFile.of(now, List.of(coordinator)).text());
    Card.create(
        folder.resolve("own.card"),
        "agent-1-1",
        "012345".toCharArray(),
        ring.made.card("agent-1-1"));
    DurableFiles.create(folder.resolve("pin"), "012345".getBytes(StandardCharsets.UTF_8));
    return List.of(
        "--card=" + folder.resolve("own.card"),
        "--pin-file=" + folder.resolve("pin"),
        "--connection=" + folder.resolve("connection"));
  }

  /** Runs the command, requires its exit code, and verifies the folder that it has written. */
  private Minutes collect(ServedRing ring, int exit, List<String> options) {
    Path output = folder.resolve("minutes");
    String[] arguments =
        Stream.concat(
                Stream.of(
                    "audit",
                    "minutes",
                    "--key=main",
                    "--output=" + output,
                    "--home=" + folder.resolve("home")),
                options.stream())
            .toArray(String[]::new);
    try {
      PrivateFiles.deleteTree(output);
      assertThat(CountersignCommand.commandLine(arguments).execute(arguments)).isEqualTo(exit);
      return new MinutesVerifier(new MinutesFolder(output)).verify(TrustAnchor.of(ring.made.pin()));
    } catch (IOException | InterruptedException e) {
      throw new IllegalStateException(e);
    }
  }
}
