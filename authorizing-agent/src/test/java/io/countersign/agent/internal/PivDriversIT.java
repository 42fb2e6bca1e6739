package io.countersign.agent.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;
import static org.assertj.core.api.Assertions.catchThrowable;
import static org.junit.jupiter.api.Assumptions.assumeTrue;

import io.countersign.agent.CardException;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.engine.internal.token.TokenFailure;
import java.nio.file.Files;
import java.nio.file.Path;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import org.junit.jupiter.params.provider.ValueSource;

/** The return codes of OpenSC and YKCS11, from a library that has no slots and only one answer. */
class PivDriversIT {
  private static final String COMPILER = "/usr/bin/cc";
  private static final String SOURCE =
      """
      static long initialize(void *arguments) { return 0; }
      static long slots(char present, long *list, long *count) { *count = 0; return CODE; }
      static void *functions[] = {0, initialize, 0, 0, 0, slots};
      long C_GetFunctionList(void **list) { *list = functions; return 0; }
      """;

  @TempDir private Path folder;

  private Path answering(String code) throws Exception {
    assumeTrue(Files.exists(Path.of(COMPILER)));
    String source = Files.writeString(folder.resolve("driver.c"), SOURCE).toString();
    Path library = folder.resolve("driver.so");
    TokenIT.run(
        folder, COMPILER, "-shared", "-fPIC", "-DCODE=" + code, "-o", library.toString(), source);
    return library;
  }

  /** OpenSC then lists no slot, and YKCS11 answers CKR_DEVICE_ERROR. */
  @ParameterizedTest
  @ValueSource(strings = {"0", "0x30"})
  void aStoppedCardServiceIsNamed(String code) throws Exception {
    CardLocation card = CardLocation.parse("pkcs11:?module-path=" + answering(code));
    assertThatThrownBy(card::publicData).hasMessageContainingAll("insert", "start pcscd");
  }

  /** A missed touch is CKR_USER_NOT_LOGGED_IN, but CKR_FUNCTION_FAILED in YKCS11's ECDH. */
  @ParameterizedTest
  @CsvSource({
    "0x101, touch the token",
    "0x6, touch the token",
    "0x32, start pcscd",
    "0x68, forbids"
  })
  void aFailedUseOfAKeyIsExplained(String code, String advice) throws Exception {
    Cryptoki driver = Cryptoki.of(answering(code));
    TouchPrompt touch = new TouchPrompt(line -> {}, task -> {});
    Throwable failure = catchThrowable(() -> touch.during(() -> new byte[driver.tokens().size()]));
    var token = new Cryptoki.Token(0, "PIV", "", "", "1", 0);
    assertThat(TokenFailure.<CardException>of(token, failure, CardException::new))
        .hasMessageContaining(advice);
  }
}
