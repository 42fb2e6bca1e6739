package io.countersign.admin.internal.file;

import static org.assertj.core.api.Assertions.assertThatThrownBy;

import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignatureInputTest {
  @Test
  void namesTheSignedFilesOfOtherTools(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("signed");
    Map<String, String> forms =
        Map.of(
            "\243\1\233\0",
            "OpenPGP message",
            "-----BEGIN PGP MESSAGE-----\n",
            "OpenPGP message",
            "dW50cnVzdGVkIGNvbW1lbnQ6IHNp",
            "base64 -d",
            "%PDF-1.7",
            "PDF",
            "\320\317\021\340",
            "MSI",
            "exit\n# SIG # Begin signature block",
            "PowerShell");
    for (var form : forms.entrySet()) {
      Files.writeString(file, form.getKey(), StandardCharsets.ISO_8859_1);
      assertThatThrownBy(() -> SignatureInput.refuseOtherForms(file))
          .hasMessageContaining(form.getValue());
    }
    SignatureInput.refuseOtherForms(Files.writeString(file, "plain text"));
  }
}
