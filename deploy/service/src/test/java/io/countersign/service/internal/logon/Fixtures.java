package io.countersign.service.internal.logon;

import static org.assertj.core.api.Assertions.assertThatExceptionOfType;

import io.countersign.deploy.config.ConfigBlocks;
import io.countersign.protocol.internal.io.DurableFiles;
import io.countersign.service.internal.ServiceException;
import io.countersign.service.internal.policy.DualControl;
import java.io.IOException;
import java.net.InetAddress;
import java.net.UnknownHostException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.security.cert.X509Certificate;
import java.time.Clock;
import java.time.Instant;
import java.time.ZoneOffset;
import java.util.List;
import java.util.Optional;
import org.assertj.core.api.ThrowableAssert.ThrowingCallable;

final class Fixtures {
  static final Instant NOW = Instant.parse("2026-01-01T00:00:00Z");
  static final String PASSWORD = "longer than one block of RADIUS, with ü";
  static final Peer PEER = peer(1);

  private Fixtures() {}

  static Peer peer(int host, X509Certificate... chain) {
    try {
      return new Peer(
          InetAddress.getByAddress(new byte[] {127, 0, 0, (byte) host}), List.of(chain));
    } catch (UnknownHostException e) {
      throw new AssertionError(e);
    }
  }

  static LogonConfig config(Path folder, String text) {
    return ConfigBlocks.read("logon", text, folder, LogonConfig::read);
  }

  static Authenticator authenticator(Path folder, String text) {
    return new Authenticator(
        new CriticalSettings(config(folder, text), DualControl.NO_SYSLOG, () -> DualControl.NONE),
        _ -> Optional.empty(),
        Clock.fixed(NOW, ZoneOffset.UTC));
  }

  static void write(Path file, String text) throws IOException {
    DurableFiles.replace(file, text.getBytes(StandardCharsets.UTF_8));
  }

  static void assertFails(String code, ThrowingCallable call) {
    assertThatExceptionOfType(ServiceException.class)
        .isThrownBy(call)
        .extracting(ServiceException::code)
        .isEqualTo(code);
  }
}
