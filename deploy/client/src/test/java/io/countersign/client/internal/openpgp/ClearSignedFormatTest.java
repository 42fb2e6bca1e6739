package io.countersign.client.internal.openpgp;

import static io.countersign.client.FormatException.Kind.BAD_SIGNATURE;
import static io.countersign.client.FormatException.Kind.CHANGED;
import static io.countersign.client.FormatException.Kind.INPUT;
import static io.countersign.client.FormatException.Kind.WRONG_KEY;
import static io.countersign.client.internal.format.FormatTrial.DEFAULT;
import static io.countersign.client.internal.format.FormatTrial.KEY;
import static io.countersign.client.internal.format.FormatTrial.OTHER_KEY;
import static io.countersign.client.internal.format.FormatTrial.assertFails;
import static io.countersign.client.internal.format.FormatTrial.bytes;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.client.internal.format.FormatTrial;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class ClearSignedFormatTest {
  private static final String HEAD = "-----BEGIN PGP SIGNED MESSAGE-----\nHash: SHA256\n\n";

  private final ClearSignedFormat format = new ClearSignedFormat();
  private FormatTrial trial;

  @BeforeEach
  void start(@TempDir Path directory) {
    trial = new FormatTrial(format, directory);
  }

  @Test
  void followsTheLineRules() throws IOException {
    assertSigned("", "", "");
    assertSigned("\n", "", "");
    assertSigned("a", "a", "a");
    assertSigned("a\n", "a", "a");
    assertSigned("a\n\n", "a\r\n", "a\n");
    assertSigned("\n a \t\r\nb\n  ", "\r\n a\r\nb\r\n", "\n a\nb\n");
    assertSigned("-\n- a\nFrom b", "-\r\n- a\r\nFrom b", "- -\n- - a\n- From b");
    assertSigned(Armor.SIGNATURE, Armor.SIGNATURE, "- " + Armor.SIGNATURE);
    String longest = "-".repeat(ClearText.MAX_LINE);
    assertSigned(longest + "\r\n", longest, "- " + longest);
  }

  private void assertSigned(String text, String hashed, String shown) throws IOException {
    byte[] input = trial.prepare(text, DEFAULT).content();
    String signed = trial.sign(text, DEFAULT);

    assertThat(Trailer.ending(input).orElseThrow().data(input)).isEqualTo(bytes(hashed));
    assertThat(trial.confirms(input, trial.document(text))).isTrue();
    assertThat(signed).startsWith(HEAD + shown + "\n" + Armor.SIGNATURE);
    assertThat(trial.verify(text, signed)).startsWith("good");
    assertThat(alone(signed.replace("\n", " \r\n"))).startsWith("good");
    assertThat(new OpenPgpFormat().recognises(bytes(signed))).isFalse();
  }

  @Test
  void refusesTextThatVerifiersWouldReadDifferently() {
    assertFails(INPUT, "line 2 has a zero byte", () -> trial.prepare("a\nb\0", DEFAULT));
    assertFails(INPUT, "carriage return", () -> trial.prepare("a\rb", DEFAULT));
    assertFails(INPUT, "longer", () -> trial.prepare("x".repeat(ClearText.MAX_LINE + 1), DEFAULT));
  }

  @Test
  void refusesATextThatChangedBeforeItWasWritten() {
    assertFails(CHANGED, "changed", () -> trial.attach("b", DEFAULT, trial.prepare("a", DEFAULT)));
  }

  @Test
  void aHashHeaderMustListTheSignaturesHashFunction() throws IOException {
    String signed = trial.sign("a", DEFAULT);
    for (String wrong : List.of("SHA512", "SHA512 SHA256", "SHA256SHA512")) {
      assertFails(BAD_SIGNATURE, "header", () -> alone(signed.replace("SHA256", wrong)));
    }
    for (String right : List.of("", "Hash: SHA1, SHA256\n", "Hash: SHA256\nHash: SHA512\n")) {
      assertThat(alone(signed.replace("Hash: SHA256\n", right))).startsWith("good");
    }
  }

  @Test
  void rejectsEverythingThatIsNotSigned() throws IOException {
    String signed = trial.sign("-pay 1", DEFAULT);

    assertFails(BAD_SIGNATURE, "changed", () -> alone(signed.replace("pay 1", "pay 2")));
    assertFails(BAD_SIGNATURE, "before", () -> alone("pay 2\n" + signed));
    assertFails(BAD_SIGNATURE, "after", () -> alone(signed + "\npay 2\n"));
    assertFails(BAD_SIGNATURE, "header", () -> alone(signed.replace("SHA256", "SHA256 pay 2")));
    assertFails(BAD_SIGNATURE, "not escaped", () -> alone(signed.replace("- -pay", "-pay")));
    assertFails(BAD_SIGNATURE, "cut", () -> alone(signed.substring(0, 200)));
    assertFails(BAD_SIGNATURE, "not that of the document", () -> trial.verify("-pay 2", signed));
    assertFails(
        WRONG_KEY, "key ID", () -> trial.verify(Optional.empty(), signed, OTHER_KEY, Map.of()));
  }

  private String alone(String signed) throws IOException {
    return trial.verify(Optional.empty(), signed, KEY, Map.of());
  }
}
