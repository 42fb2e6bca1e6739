package io.countersign.admin.internal.sign;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.file.DocumentSource;
import io.countersign.admin.internal.file.SignatureOutput;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

class SignatureTargetsTest {
  @TempDir private Path folder = Path.of("");

  @Test
  void eachSignatureGoesBesideItsDocument() throws Exception {
    assertThat(targets("", "a", "b"))
        .map(target -> target.signature().toString())
        .containsExactly(folder + "/a.sig", folder + "/b.sig");
  }

  @Test
  void noResultReplacesAnInputOrAnotherResult() {
    assertThatThrownBy(() -> targets("", "a", "a.sig")).hasMessageContaining("never overwritten");
    assertThatThrownBy(() -> targets("", "a", "a")).hasMessageContaining("named twice");
    assertThatThrownBy(() -> targets(folder + "/out", "a", "b"))
        .hasMessageContaining("names one file");
  }

  private List<SignatureOutput> targets(String output, String... names) throws IOException {
    List<DocumentSource> sources = new ArrayList<>();
    for (String name : names) {
      sources.add(new DocumentSource(Files.writeString(folder.resolve(name), name).toString()));
    }
    return new SignatureTargets(output, false, true).of(sources, Optional.empty(), List.of());
  }
}
