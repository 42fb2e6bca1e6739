package io.countersign.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.agent.ApproverCard;
import io.countersign.agent.CardException;
import io.countersign.protocol.engine.Passphrase;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.token.TokenFailure;
import io.countersign.protocol.engine.internal.token.TokenUri;
import io.countersign.protocol.internal.node.TokenSecret;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.security.GeneralSecurityException;
import java.security.ProviderException;
import java.util.List;
import java.util.concurrent.TimeUnit;
import javax.security.auth.login.LoginException;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class TokenIT {
  static final String SOFTHSM = "/usr/lib/softhsm/libsofthsm2.so";

  @ParameterizedTest
  @CsvSource({
    "pkcs11:token=a?pin-value=7391, must not give the PIN",
    "pkcs11:slot-id=1, use only",
    "pkcs11:token=a;token=b, twice",
    "pkcs11:token=a%2, stray",
    "pkcs11:?module-path=/a%22%0Aslot=1, absolute path",
    "pkcs11:?module-path=/${user.home}/a.so, absolute path",
    "pkcs11:token=a, COUNTERSIGN_PKCS11_MODULE"
  })
  void refusesABadUri(String uri, String reason) {
    assertThatThrownBy(() -> TokenUri.parse(uri, "", CardException::new))
        .hasMessageContaining(reason)
        .hasMessageNotContaining("7391");
  }

  @Test
  void selectsExactlyOneToken() {
    List<Cryptoki.Token> present = List.of(token("1", 0), token("2", 0));
    assertThat(
            TokenUri.parse("pkcs11:token=a+b%20c;serial=2", "/m", CardException::new)
                .select(present))
        .isEqualTo(present.get(1));
    assertThatThrownBy(() -> TokenUri.parse("pkcs11:", "/m", CardException::new).select(present))
        .hasMessageContaining("several tokens");
    assertThatThrownBy(
            () -> TokenUri.parse("pkcs11:serial=3", "/m", CardException::new).select(present))
        .hasMessageContaining("no token matches");
  }

  @Test
  void reportsTheLockOut() {
    Exception wrong = new IOException(new ProviderException("CKR_PIN_INCORRECT"));
    assertThat(TokenFailure.<CardException>of(token("1", 0x20000), wrong, CardException::new))
        .hasMessageContaining("One more locks");
    assertThat(TokenFailure.<CardException>of(token("1", 0x40000), wrong, CardException::new))
        .hasMessageContaining("is locked");
  }

  @Test
  void badArgumentsMeanAPinOfTheWrongLengthOnlyAtLogin() {
    Exception bad = new ProviderException("CKR_ARGUMENTS_BAD");
    for (Throwable failure :
        List.of(
            new IOException(new LoginException().initCause(bad)),
            new ProviderException("CKR_PIN_LEN_RANGE"))) {
      assertThat(TokenFailure.<CardException>of(token("1", 0), failure, CardException::new))
          .hasMessageContaining("wrong length");
    }
    assertThat(TokenFailure.<CardException>of(token("1", 0), bad, CardException::new))
        .hasMessageNotContaining("PIN");
  }

  /** Runs in a child process, because SoftHSM2 is configured by an environment variable. */
  @Test
  void signsAndAgreesOnSoftHsmUntilItIsRemoved(@TempDir Path folder) throws Exception {
    assumeTrue(Boolean.getBoolean("countersign.ci") || Files.exists(Path.of(SOFTHSM)));
    Path tokens = Files.createDirectory(folder.resolve("tokens"));
    Files.writeString(folder.resolve("conf"), "directories.tokendir = " + tokens + "\n");
    run(folder, "softhsm2-util --init-token --free --label t --so-pin 8765 --pin 1234".split(" "));
    run(
        folder,
        Path.of(System.getProperty("java.home"), "bin", "java").toString(),
        "-XX:TieredStopAtLevel=1",
        "-cp",
        System.getProperty("java.class.path"),
        OnToken.class.getName(),
        tokens.toString());
  }

  static final class OnToken {
    private OnToken() {}

    private static void keepsAPassphrase() {
      TokenSecret secret =
          new TokenSecret(
              "pkcs11:token=t;object=shares?module-path=" + SOFTHSM, CardException::new);
      byte[] pin = {'1', '2', '3', '4'};
      secret.create(pin, new byte[] {7, 8, 9});
      secret.create(pin, new byte[] {1});
      try (Passphrase read = secret.read(pin)) {
        assertThat(read.copy()).containsExactly(7, 8, 9);
      }
      assertThatThrownBy(() -> secret.read(new byte[] {'4', '3', '2', '1'}))
          .hasMessageContaining("wrong PIN");
      secret.destroy(pin);
      assertThatThrownBy(() -> secret.read(pin)).hasMessageContaining("no object 'shares'");
    }

    public static void main(String[] arguments) throws GeneralSecurityException, IOException {
      keepsAPassphrase();
      CardLocation location = CardLocation.parse("pkcs11:token=t?module-path=" + SOFTHSM);
      assertThatThrownBy(() -> location.create("ada", "4321".toCharArray()))
          .hasMessageContainingAll("wrong PIN", "countersign card adopt");
      location.create("ada", "1234".toCharArray()).close();
      assertThatThrownBy(() -> location.open("", "4321".toCharArray()))
          .hasMessageContaining("wrong PIN");
      try (ApproverCard card = location.open("", "1234".toCharArray())) {
        assertThat(card.sign(new byte[1])).hasSize(CardLocation.KEY_BITS / 8);
        FileLocationTest.assertAgrees(card);
        Files.move(Path.of(arguments[0]), Path.of(arguments[0] + ".removed"));
        assertThatThrownBy(() -> card.sign(new byte[1]))
            .isInstanceOf(CardException.class)
            .hasMessageContaining("insert");
      }
    }
  }

  static void run(Path folder, String... command) throws Exception {
    Path log = folder.resolve("log");
    ProcessBuilder builder =
        new ProcessBuilder(command).redirectErrorStream(true).redirectOutput(log.toFile());
    builder.environment().put("SOFTHSM2_CONF", folder.resolve("conf").toString());
    Process process = builder.start();
    try {
      assertThat(process.waitFor(2, TimeUnit.MINUTES)).isTrue();
      assertThat(process.exitValue()).as(Files.readString(log)).isZero();
    } finally {
      process.destroyForcibly();
    }
  }

  private static Cryptoki.Token token(String serial, long flags) {
    return new Cryptoki.Token(0, "a+b c", "", "", serial, flags);
  }
}
