package io.countersign.deploy.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.device.DeviceLog;
import io.countersign.device.GuardRecords;
import io.countersign.protocol.engine.IdentitySigner;
import io.countersign.protocol.engine.P256KeyPair;
import io.countersign.protocol.engine.P256Keys;
import io.countersign.protocol.engine.internal.token.ProtectedFiles;
import io.countersign.protocol.engine.internal.token.SoftToken;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.attribute.PosixFilePermissions;
import java.time.Clock;
import java.util.List;
import java.util.function.ToIntBiFunction;
import java.util.stream.Stream;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.MethodSource;

/** Tests that an interrupted erasure is completed at the next start. */
class DeviceErasureIT {
  private static final String CONF =
      """
      version = 1
      ring = "local"
      node = "amber"
      role = device
      record { file = ring.jws, sha256 = "%s" }
      listen { host = "127.0.0.1", port = 20000 }
      identity = keys/identity.pem
      agreement = keys/agreement.pem
      tls { keystore = keys/tls.p12, passphrase-file = keys/tls.passphrase }
      log = log
      device {
        shares = shares
        passphrase-file = keys/shares.passphrase
        engine = auto
        guard {
          listen { host = "127.0.0.1", port = 20001 }
          folder = guard
        }
      }
      """
          .formatted("0".repeat(64));

  @TempDir private Path folder = Path.of("");

  static Stream<ToIntBiFunction<Path, Clock>> entryPoints() {
    return Stream.of(DeviceMain::run, NodeMain::run);
  }

  private Path file(String name, String text) throws IOException {
    Path file = folder.resolve(name);
    Files.createDirectories(file.resolveSibling(""));
    Files.writeString(file, text);
    return Files.setPosixFilePermissions(file, PosixFilePermissions.fromString("rw-------"));
  }

  @ParameterizedTest
  @MethodSource("entryPoints")
  void onlyTheLogEntryNeedsTheToken(ToIntBiFunction<Path, Clock> main, @TempDir Path hsm)
      throws Exception {
    Path conf = file("node.conf", CONF);
    file("guard/ERASED", "erased");
    SoftToken token = SoftToken.in(hsm);
    token.choice().enrol(folder, "amber");
    List<Path> left =
        List.of(file("shares/a.continuity", "a"), file("keys/shares.passphrase", "b"));
    for (Path secret : left) {
      ProtectedFiles.encryptInPlace(secret);
    }
    Clock clock = Clock.systemUTC();
    Path log = folder.resolve("log");
    try (P256KeyPair pair = P256Keys.generate();
        IdentitySigner identity = IdentitySigner.fromPem(pair.pkcs8Pem())) {
      ProtectedFiles.create(folder.resolve("keys/identity.pem"), pair.pkcs8Pem());
      DeviceLog.create(log, "amber", identity, clock);
      ProtectedFiles.forget();
      token.withdraw();
      assertThat(main.applyAsInt(conf, clock)).isEqualTo(NodeExit.ERASED.code());
      assertThat(left).noneMatch(Files::exists);

      token.putBack();
      assertThat(main.applyAsInt(conf, clock)).isEqualTo(NodeExit.ERASED.code());
      assertThat(GuardRecords.completeErasing(log, "amber", identity, clock))
          .as("the entry is still missing")
          .isFalse();
    }
  }

  @ParameterizedTest
  @MethodSource("entryPoints")
  void theNextStartDestroysWhatIsLeftAndEndsAsErased(ToIntBiFunction<Path, Clock> main)
      throws IOException {
    Path conf = file("node.conf", CONF);
    file("guard/ERASED", "erased");
    List<Path> left =
        List.of(
            file("shares/main-add-0.share", "a share"),
            file("shares/main-add-1.share", "a share"),
            file("keys/shares.passphrase", "secret"));
    Clock clock = Clock.systemUTC();
    Path log = folder.resolve("log");
    try (P256KeyPair pair = P256Keys.generate()) {
      file("keys/identity.pem", new String(pair.pkcs8Pem(), StandardCharsets.US_ASCII));
      DeviceLog.create(log, "amber", IdentitySigner.fromPem(pair.pkcs8Pem()), clock);
    }
    assertThat(main.applyAsInt(conf, clock)).isEqualTo(NodeExit.ERASED.code());
    assertThat(left).noneMatch(Files::exists);
    try (Stream<Path> shares = Files.list(folder.resolve("shares"))) {
      assertThat(shares).isEmpty();
    }
    assertThat(main.applyAsInt(conf, clock)).isEqualTo(NodeExit.ERASED.code());
    // The log has exactly one erasure entry, wherever the process was killed.
    String text;
    try (Stream<Path> segments = Files.list(log)) {
      text =
          Files.readString(
              segments.filter(s -> s.toString().endsWith(".jsonl")).findFirst().orElseThrow());
    }
    assertThat(text.split("node-guard-erased", -1)).hasSize(2);
  }
}
