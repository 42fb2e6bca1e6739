package io.countersign.service.internal.keys;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.thresholdrsa.Octets;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.time.Clock;
import java.time.Duration;
import java.time.Instant;
import java.time.ZoneId;
import java.time.ZoneOffset;

/** Small operations that show which key a handle holds. */
final class Probes {
  private static final byte[] DATA = {1, 2, 3};

  /** A clock that moves only when it is told to. */
  static final class Time extends Clock {
    private volatile Instant now = Instant.parse("2030-01-01T00:00:00Z");

    void pass(Duration time) {
      now = instant().plus(time);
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
  }

  private Probes() {}

  static byte[] seal(KeyHandle handle) throws GeneralSecurityException {
    return handle.use((key, provider) -> Gcm.seal(key, provider, Octets.EMPTY, DATA));
  }

  static void assertOpens(KeyHandle handle, byte[] sealed) throws GeneralSecurityException {
    byte[] clear = handle.use((key, provider) -> Gcm.open(key, provider, Octets.EMPTY, sealed));
    assertThat(clear).isEqualTo(DATA);
  }

  static byte[] encoded(KeyHandle handle) throws GeneralSecurityException {
    return handle.use((key, provider) -> key.getEncoded());
  }

  static void assertFails(KeyException.Kind kind, String text, Runnable action) {
    assertThatThrownBy(action::run)
        .hasMessageContaining(text)
        .isInstanceOfSatisfying(KeyException.class, e -> assertThat(e.kind()).isEqualTo(kind));
  }

  /** Starts a class's main method in a small JVM. */
  static ProcessBuilder java(Class<?> main, Path argument) {
    return new ProcessBuilder(
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-XX:+UseSerialGC",
        "-cp",
        System.getProperty("java.class.path"),
        main.getName(),
        argument.toString());
  }
}
