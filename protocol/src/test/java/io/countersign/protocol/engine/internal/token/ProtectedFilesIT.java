package io.countersign.protocol.engine.internal.token;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.protocol.engine.SecretFile;
import io.countersign.protocol.engine.internal.Cryptoki;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.ValueSource;

class ProtectedFilesIT {
  private static final byte[] SECRET = "CSTK is my secret".getBytes(StandardCharsets.UTF_8);

  @TempDir private Path node;
  @TempDir private Path hsm;

  private Path write(String name) throws IOException {
    Path file = Files.createDirectories(node.resolve("keys")).resolve(name);
    ProtectedFiles.replace(file, SECRET);
    return file;
  }

  private static void assertFails(Path file, TokenProblem problem) {
    assertThatThrownBy(() -> SecretFile.read(file))
        .isInstanceOfSatisfying(
            TokenException.class, e -> assertThat(e.problem()).isEqualTo(problem));
  }

  @Test
  void aFileOpensOnlyWithItsToken() throws Exception {
    assertThat(SecretFile.read(write("plain"))).isEqualTo(SECRET);
    SoftToken token = SoftToken.in(hsm);
    token.choice().enrol(node, "amber");
    token.withdraw();
    Path identity = write("identity.pem");
    Path passphrase = write(ProtectedFiles.PASSPHRASE);
    assertThat(Files.readString(identity, StandardCharsets.ISO_8859_1)).doesNotContain("secret");
    ProtectedFiles.forget();
    assertFails(identity, TokenProblem.ABSENT);

    token.putBack();
    assertThat(SecretFile.read(identity)).isEqualTo(SECRET);
    assertThat(SecretFile.firstLine(passphrase)).isEqualTo(SECRET);

    token.withdraw();
    SoftToken.in(hsm)
        .tool("--pin " + SoftToken.PIN + " -k --key-type rsa:2048 --label countersign-amber");
    assertThat(SecretFile.read(identity)).as("a process keeps its identity").isEqualTo(SECRET);
    assertFails(passphrase, TokenProblem.REPLACED);

    byte[] whole = Files.readAllBytes(identity);
    for (int at = Envelope.MAGIC_BYTES; at < whole.length; at++) {
      byte[] flipped = whole.clone();
      flipped[at] ^= 1;
      for (byte[] bad : List.of(flipped, Arrays.copyOf(whole, at))) {
        assertThatThrownBy(() -> ProtectedFiles.open(identity, bad))
            .hasMessageContaining("damaged");
      }
    }
  }

  @Test
  void aRefusedPinIsNotTriedAgainUntilItIsSaved() throws Exception {
    SoftToken token = SoftToken.in(hsm);
    token.tool("--pin " + SoftToken.PIN + " -k --key-type rsa:2048 --label countersign-amber");
    TokenKey adopted = token.choice().prove("amber", false);
    token.choice().adopt(node, adopted);
    Path file = write(ProtectedFiles.PASSPHRASE);
    Path pin = Files.writeString(new TokenLogin(node, adopted).pinFile(), "later");
    assertFails(file, TokenProblem.WRONG_PIN);

    token.tool("--pin " + SoftToken.PIN + " --change-pin --new-pin later");
    // Under another path only the note on disk tells of the refusal, as after a restart.
    assertFails(
        Files.createSymbolicLink(hsm.resolve("link"), node).resolve(node.relativize(file)),
        TokenProblem.WRONG_PIN);
    Files.writeString(pin, "later\r\n", StandardCharsets.UTF_16);
    assertThat(SecretFile.read(file)).isEqualTo(SECRET);
  }

  @Test
  void aRefusalNamesASpaceAfterThePin() throws Exception {
    Token token = SoftToken.in(hsm).choice().tokenOf("amber");
    byte[] pin = (SoftToken.PIN + " ").getBytes(StandardCharsets.UTF_8);
    assertThatThrownBy(() -> new TokenChoice(token, pin, line -> {}).prove("amber", false))
        .hasMessageContaining("ends with a space");
  }

  @Test
  void aKeyThatCanLeaveItsTokenIsRefused() throws Exception {
    SoftToken token = SoftToken.in(hsm);
    token.tool(
        "--pin "
            + SoftToken.PIN
            + " -k --key-type rsa:2048 --extractable --label countersign-amber");
    assertThatThrownBy(() -> token.choice().enrol(node, "amber"))
        .hasMessageContaining("can be exported");
    assertThat(node).isEmptyDirectory();
  }

  @Test
  @Tag("slow")
  void aLibraryThatHangsOrDiesOnlyFailsTheCall() throws Exception {
    Token token = SoftToken.in(hsm).choice().tokenOf("amber");
    Token dying = new Token(token.module(), Map.of(), "k", Map.of("JAVA_TOOL_OPTIONS", "-Xnone"));
    assertThatThrownBy(
            () -> new TokenProcess(TokenProcess::start, dying, SECRET, "", "").key(false))
        .hasMessageContaining("without an answer (exit code 1)");

    Files.delete(hsm.resolve("conf"));
    assertThat(new ProcessBuilder("mkfifo", hsm.resolve("conf").toString()).start().waitFor())
        .isZero();
    assertThatThrownBy(
            () -> new TokenProcess(TokenProcess::start, token, SECRET, "", "").key(false))
        .hasMessageContaining("did not answer");
  }

  @Test
  void theNodeReadsAPinAsTheCommandDoes() throws IOException {
    Token none = new Token("/none.so", Map.of(), "k", Map.of());
    TokenLogin login = new TokenLogin(node, new TokenKey(none, "", TokenKey.SHA1, "00"));
    String pin = "grün 7";
    for (String end : List.of("", "\n", "\r\n", "\r", "\r\n\r\n")) {
      for (Charset charset :
          List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE, StandardCharsets.UTF_16BE)) {
        DurableFiles.replace(login.pinFile(), ("\ufeff" + pin + end).getBytes(charset));
        assertThat(login.pin())
            .isEqualTo(pin.getBytes(StandardCharsets.UTF_8))
            .isEqualTo(SecretFile.firstLine(login.pinFile()));
      }
      DurableFiles.replace(login.pinFile(), (pin + end).getBytes(StandardCharsets.ISO_8859_1));
      assertThat(login.pin()).isEqualTo(SecretFile.firstLine(login.pinFile()));
    }
    byte[] unmarked = pin.getBytes(StandardCharsets.UTF_16LE);
    DurableFiles.replace(login.pinFile(), unmarked);
    assertThatThrownBy(login::pin).hasMessageContaining("must be UTF-8");
    assertThatThrownBy(() -> new TokenChoice(none, unmarked, line -> {}).prove("amber", false))
        .hasMessageContaining("must be UTF-8");
  }

  @Test
  void theLastTryIsNeverUsed() {
    assertThatThrownBy(
            () -> TokenChild.requireTries(new Cryptoki.Token(0, "", "", "", "", 0x20000)))
        .hasMessageContaining("would lock");
  }

  @ParameterizedTest
  @ValueSource(strings = {"", "null", "{", "{'v':1,'keys':[null]}", "{'v':1,'keys':[{}]}"})
  void aDamagedListNeverLeadsToAPlainFile(String json) throws IOException {
    DurableFiles.create(
        node.resolve(Protection.FILE), json.replace("'", "\"").getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> write("identity.pem")).hasMessageContaining("token.json is damaged");
  }
}
