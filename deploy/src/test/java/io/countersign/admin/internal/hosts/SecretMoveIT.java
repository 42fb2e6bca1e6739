package io.countersign.admin.internal.hosts;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.agent.internal.CardLocation;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.NodeKeys;
import io.countersign.deploy.drill.ThrowAwayRing;
import io.countersign.deploy.local.PrivateFiles;
import io.countersign.deploy.local.RenewedTls;
import io.countersign.deploy.tls.Secrets;
import io.countersign.device.ShareVault;
import io.countersign.protocol.engine.Engines;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.ShareFileException;
import io.countersign.protocol.engine.ShareSealing;
import io.countersign.protocol.engine.VaultKey;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.Protection;
import io.countersign.protocol.engine.internal.token.SoftToken;
import io.countersign.protocol.engine.internal.token.TokenChoice;
import io.countersign.protocol.log.FileLogStore;
import io.countersign.protocol.thresholdrsa.InsecureTestPrimes;
import io.countersign.protocol.thresholdrsa.SecretInteger;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.util.ArrayList;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Moves of a device's directory between two SoftHSM tokens. */
class SecretMoveIT {
  private static final String CONTINUITY = "shares/0a.continuity";

  @TempDir private Path home;
  private final Map<String, byte[]> secrets = new TreeMap<>();
  private final List<String> said = new ArrayList<>();

  private static final class Killed extends RuntimeException {
    private static final long serialVersionUID = 1L;
  }

  private Path file(String name) {
    return home.resolve("nodes/device").resolve(name);
  }

  @BeforeEach
  void installADevice() throws Exception {
    Clock clock = Clock.systemUTC();
    try (ThrowAwayRing ring =
        ThrowAwayRing.make(home, 2, 1, (key, bits, random) -> InsecureTestPrimes.first(), clock)) {
      ring.copy(
          file(""),
          ring.devices().get(0),
          new Endpoint("127.0.0.1", 7000),
          Duration.ofMinutes(1),
          Duration.ofHours(1),
          clock);
    }
    PrivateFiles.create(file(CONTINUITY), "a continuity key");
    for (String name :
        List.of("keys/identity.pem", "keys/agreement.pem", "keys/tls.passphrase", CONTINUITY)) {
      secrets.put(name, Files.readAllBytes(file(name)));
    }
  }

  private SecretMove move() throws IOException {
    return new SecretMove(file("node.conf"), said::add);
  }

  private Optional<TokenChoice> token(String name) throws Exception {
    return Optional.of(SoftToken.in(home.resolve(name)).choice());
  }

  private byte[] passphrase() {
    return ((NodeConfig.DevicePart) NodeConfigReader.read(file("node.conf")).part())
        .passphrase()
        .bytes();
  }

  private void assertSharesOpenWith(byte[] secret) {
    NodeConfig config = NodeConfigReader.read(file("node.conf"));
    try (NodeKeys keys = NodeKeys.open(config, Clock.systemUTC());
        Passphrase passphrase = Passphrase.of(secret);
        ShareVault vault =
            ShareVault.open(
                file("shares"), keys.ring(), config.node(), passphrase, Engines.best())) {
      assertThat(vault.problems()).isEmpty();
      assertThat(vault.ready()).isNotEmpty();
    }
  }

  private void assertWhole() throws IOException {
    for (Map.Entry<String, byte[]> secret : secrets.entrySet()) {
      assertThat(SecretFile.read(file(secret.getKey()))).isEqualTo(secret.getValue());
    }
    assertSharesOpenWith(passphrase());
  }

  /** Repeats a move until it ends, and kills each run after its first new step. */
  private Set<String> killAtEveryStep(Optional<TokenChoice> token) throws IOException {
    Set<String> seen = new LinkedHashSet<>();
    while (true) {
      try {
        new SecretMove(
                file("node.conf"),
                said::add,
                step -> {
                  if (seen.add(step)) {
                    throw new Killed();
                  }
                })
            .to(token, false);
        ProtectedFiles.forget();
        assertWhole();
        return seen;
      } catch (Killed expected) {
        for (Map.Entry<String, byte[]> halfWritten : secrets.entrySet()) {
          Files.write(file(halfWritten.getKey() + ".new"), halfWritten.getValue());
        }
        assertWhole();
      }
    }
  }

  private Map<Path, String> disk() throws IOException {
    Map<Path, String> all = new TreeMap<>();
    try (Stream<Path> files = Files.walk(file(""))) {
      for (Path one : files.filter(Files::isRegularFile).toList()) {
        all.put(one, Files.readString(one, StandardCharsets.ISO_8859_1));
      }
    }
    return all;
  }

  @Tag("slow")
  @Test
  void aMoveThatIsKilledAtEveryStepLosesNothing() throws Exception {
    new PassphraseMove(null, null, home.resolve("elsewhere"), null).applyTo(file("node.conf"));
    Set<Path> before = disk().keySet();
    byte[] first = passphrase();
    assertThat(killAtEveryStep(token("a")))
        .contains("token.json", "identity.pem", "passphrase", "node.conf", "former passphrase")
        .anyMatch(step -> step.endsWith(".share"));
    byte[] second = passphrase();
    for (byte[] secret :
        Stream.concat(secrets.values().stream(), Stream.of(first, second)).toList()) {
      String text = new String(secret, StandardCharsets.ISO_8859_1).strip();
      assertThat(disk().values()).noneMatch(content -> content.contains(text));
    }
    assertThatThrownBy(() -> assertSharesOpenWith(first))
        .isInstanceOf(ShareFileException.WrongPassphrase.class);

    killAtEveryStep(token("b"));
    new SoftToken(home.resolve("a")).withdraw();
    ProtectedFiles.forget();
    assertThatThrownBy(() -> assertSharesOpenWith(second))
        .isInstanceOf(ShareFileException.WrongPassphrase.class);

    killAtEveryStep(Optional.empty());
    assertThat(disk().keySet())
        .filteredOn(one -> !before.contains(one))
        .containsExactly(file("keys/shares.passphrase"));
  }

  @Test
  @Tag("slow")
  void aRefusedMoveChangesNothingAndMakesNoKey() throws Exception {
    Optional<TokenChoice> token = token("a");
    Map<Path, String> plain = disk();
    assertThatThrownBy(() -> move().to(token, true)).hasMessageContaining("no current backup");
    FileLogStore running = FileLogStore.open(file("log"));
    try (running) {
      assertThatThrownBy(() -> move().to(token, false)).hasMessageContaining("is running");
    }
    assertThat(disk()).isEqualTo(plain);

    move().to(token, false);
    Files.delete(file(Protection.FILE));
    move().to(token, true);
    assertWhole();

    Map<Path, String> encrypted = disk();
    new SoftToken(home.resolve("a")).withdraw();
    Optional<TokenChoice> blank = token("a");
    assertThatThrownBy(() -> move().to(blank, false)).hasMessageContaining("wiped or replaced");
    assertThatThrownBy(() -> blank.orElseThrow().prove(move().node(), false))
        .hasMessageContaining("lacks");
    assertThat(disk()).isEqualTo(encrypted);
  }

  @Test
  void aLaterCardAndALaterCertificateWorkUnderTheToken() throws Exception {
    move().to(token("a"), false);
    ProtectedFiles.forget();
    NodeConfig config = NodeConfigReader.read(file("node.conf"));
    RenewedTls.make(NodeKeys.Sources.of(config), Instant.now(), Duration.ofDays(1));
    new MachineCards(file("keys")).enrol("bot", Instant.now());

    Path card = file("keys/bot.card");
    assertThat(ProtectedFiles.isEncrypted(card)).isTrue();
    CardLocation.of(card).open("bot", Secrets.chars(file("keys/bot.pin"))).close();
    assertWhole();
  }

  @Test
  @Tag("slow")
  void aLockedShareKeepsItsPassphraseAndALaterOneGetsTheNew() throws Exception {
    byte[] old = passphrase();
    Path share =
        disk().keySet().stream()
            .filter(one -> one.toString().endsWith(".share"))
            .findFirst()
            .orElseThrow();
    byte[] locked = Files.readAllBytes(share);
    PrivateFiles.create(file("shares/main.lock"), "{}");
    move().to(token("a"), false);
    assertThat(passphrase()).as("while older releases may restore it").isEqualTo(old);
    assertThat(said).anyMatch(line -> line.contains("stays the same"));

    Protection next = token("b").orElseThrow().enrol(file(""), "device");
    new PassphraseRenewal(
            file("node.conf"),
            (NodeConfig.DevicePart) NodeConfigReader.read(file("node.conf")).part(),
            file("keys/shares.passphrase"),
            new SecretRewriter(Optional.of(next), step -> {}),
            said::add)
        .run(old, 6);
    try (Passphrase both = Passphrase.of(passphrase());
        Passphrase former = Passphrase.of(old);
        SecretInteger value = ShareSealing.open(locked, both, Engines.best());
        VaultKey vault = ShareSealing.vaultBeside(locked, both, Engines.best())) {
      byte[] later = vault.seal(ShareSealing.labelOf(locked), value);
      ShareSealing.open(later, both, Engines.best()).close();
      assertThatThrownBy(() -> ShareSealing.open(later, former, Engines.best()))
          .isInstanceOf(ShareFileException.WrongPassphrase.class);
    }
  }
}
