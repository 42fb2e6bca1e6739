package io.countersign.client.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.client.ToBeSigned;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.io.IOException;
import java.nio.file.FileAlreadyExistsException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class PendingFileTest {
  private static final SignatureAlgorithm RS256 = SignatureAlgorithm.RSASSA_PKCS1_V1_5_SHA256;
  private static final Map<String, String> SUBJECT = Map.of("the input", "1");

  @TempDir private Path folder;

  private static PendingFile of(String request, ToBeSigned... items) {
    return new PendingFile(
        SUBJECT, request, Arrays.stream(items).map(one -> new Prepared(one, SUBJECT)).toList());
  }

  private static ToBeSigned bytes(int size) {
    return ToBeSigned.of("a", "document", RS256, new byte[size]);
  }

  @Test
  void emptyLargeAndAbsentContentAllComeBack() throws IOException {
    Path file = folder.resolve("a.pending");
    PendingFile written =
        of("jws", bytes(0), bytes(7_000_000), ToBeSigned.ofDigest("b", RS256, bytes(1).digest()));

    assertThat(PendingFile.read(file)).isEmpty();
    written.create(file);
    assertThat(PendingFile.read(file)).contains(written);
    assertThatThrownBy(() -> of("other", bytes(1)).create(file))
        .isInstanceOf(FileAlreadyExistsException.class);
  }

  @Test
  void aFileThatAnEditorSavedIsReadAndADamagedOrLaterOneIsNot() throws IOException {
    Path file = folder.resolve("a.pending");
    of("jws", bytes(3)).create(file);
    String json = Files.readString(file);

    Files.writeString(file, "\ufeff" + json + "\r\n");
    assertThat(PendingFile.read(file)).isPresent();
    for (String bad :
        List.of(
            "",
            json.substring(9),
            json.replace("\"AAAA\"", "\"AAAB\""),
            json.replace("\"v\":1", "\"v\":2"))) {
      Files.writeString(file, bad);
      assertThatThrownBy(() -> PendingFile.read(file))
          .hasMessageContaining("delete it to ask again");
    }
  }

  @Test
  void aSubjectComesBack() throws IOException {
    Path file = folder.resolve("a.pending");
    PendingFile written =
        of(
            "jws",
            bytes(1)
                .withSubject(
                    new FileSubject(
                        "a", 7, "ab".repeat(32), "sshsig", Map.of("namespace", "git"))));

    written.create(file);

    assertThat(PendingFile.read(file)).contains(written);
  }

  @Test
  void aChangedOrNewPartOfTheSubjectIsNamed() {
    PendingFile pending = of("jws", bytes(1));

    pending.requireSubject(SUBJECT, folder);
    assertThatThrownBy(() -> pending.requireSubject(Map.of("the input", "2"), folder))
        .hasMessageStartingWith("the input changed");
    assertThatThrownBy(
            () -> pending.requireSubject(Map.of("the input", "1", "--pem", "true"), folder))
        .hasMessageStartingWith("--pem changed");
  }
}
