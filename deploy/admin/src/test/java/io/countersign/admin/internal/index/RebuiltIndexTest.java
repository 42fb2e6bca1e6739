package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.AptRepository.HEAD;
import static io.countersign.admin.internal.index.AptRepository.RELEASE;
import static io.countersign.admin.internal.index.AptRepository.bytes;
import static io.countersign.admin.internal.index.AptRepository.dated;
import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.approving.LocalRequest;
import io.countersign.agent.internal.Builds;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.LocalSigner;
import io.countersign.client.internal.SigningKey;
import io.countersign.deploy.node.internal.rebuilder.BuildFolder;
import io.countersign.deploy.node.internal.rebuilder.BuildIndexes;
import io.countersign.deploy.node.internal.rebuilder.RebuilderFile;
import io.countersign.protocol.evidence.FileSubject;
import io.countersign.protocol.evidence.SigningRequest;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Duration;
import java.time.Instant;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** A rebuilder judges a request for a {@code Release} by its site's own repository. */
class RebuiltIndexTest {
  private static final SigningKey KEY = LocalSigner.MAIN.key();
  private final Instant now = Instant.now().minusSeconds(60);
  private final Map<String, String> falseParameters = new HashMap<>();

  @TempDir private Path folder;
  private AptRepository own;
  private Optional<String> published = Optional.empty();

  @BeforeEach
  void build() throws IOException {
    own = new AptRepository(folder.resolve("builds/v2"));
    own.packages(own.add("a", "1"), own.add("b", "1"));
  }

  private String hours(int date, int validUntil) {
    return HEAD
        + dated("Date", now.plus(Duration.ofHours(date)))
        + dated("Valid-Until", now.plus(Duration.ofHours(validUntil)));
  }

  /** Returns the finding for a request whose fields differ from the site's. */
  private String judge(String ownFields, String askedFields) throws IOException {
    own.write(RELEASE, bytes(own.release(ownFields)));
    AptRepository asked = new AptRepository(folder.resolve("asked"));
    asked.write(RELEASE, bytes(own.release(askedFields)));
    SigningRequest request =
        LocalRequest.of(KEY, FileFormat.named("openpgp-clear"), asked.root, RELEASE).request();
    Files.writeString(
        folder.resolve(RebuilderFile.NAME),
        new RebuilderFile(folder.resolve("builds"), published).text());
    Builds.Finding found =
        new BuildFolder(folder, BuildIndexes.installed())
            .compare(
                new Builds.Question(
                    "bot",
                    Octets.EMPTY,
                    KEY.publicKey(),
                    KEY.created(),
                    List.of(new Builds.Wanted(withFalseParameters(request), Optional.empty())),
                    now));
    return (found.state() + " " + found.detail()).strip();
  }

  private void publish(String fields, String versionOfB) throws IOException {
    AptRepository site = new AptRepository(folder.resolve("site"));
    site.packages(site.add("a", "1"), site.add("b", versionOfB)).publish(site.release(fields));
    published = Optional.of(site.root.toString());
  }

  @Test
  void onlyTheDatesMayDiffer() throws IOException {
    assertThat(judge(hours(-1, 99), hours(0, 50))).isEqualTo("MATCHES");
    assertThat(judge(hours(-1, 99), hours(0, 101))).startsWith("DIFFERS").contains("is valid for");
    assertThat(judge(hours(-1, 99), hours(1, 50))).startsWith("DIFFERS").contains("in the future");
    assertThat(judge(hours(-1, 99), HEAD + dated("Date", now))).startsWith("DIFFERS");
    assertThat(judge(hours(-1, 99), hours(0, 50).replace("stable", "stabil")))
        .startsWith("DIFFERS");
  }

  @Test
  void anEqualIndexDoesNotMatchWithAnotherPackage() throws IOException {
    own.write("pool/b_1.deb", bytes("other"));
    assertThat(judge(hours(0, 99), hours(0, 99))).startsWith("DIFFERS").contains("pool/b_1.deb");
  }

  @Test
  void aPackageThatDiffersOutweighsOneThatIsMissing() throws IOException {
    Files.delete(own.root.resolve("pool/a_1.deb"));
    own.write("pool/b_1.deb", bytes("other"));
    assertThat(judge(hours(0, 99), hours(0, 99))).startsWith("DIFFERS").contains("pool/b_1.deb");
  }

  @Test
  void onlyAPublishedPackageNeedsNoBuild() throws IOException {
    Files.delete(own.root.resolve("pool/a_1.deb"));
    assertThat(judge(hours(-1, 99), hours(0, 99))).startsWith("MISSING").contains("pool/a_1.deb");
    publish(hours(-2, 99), "0.9");
    assertThat(judge(hours(-1, 99), hours(0, 99))).isEqualTo("MATCHES");
  }

  @Test
  void aDowngradeNeedsABuildThatIsNewerThanThePublishedIndex() throws IOException {
    publish(hours(-2, 99), "2");
    assertThat(judge(hours(-3, 99), hours(0, 99)))
        .startsWith("DIFFERS")
        .contains("downgrades b 2 -> 1");
    assertThat(judge(hours(-1, 99), hours(0, 99))).isEqualTo("MATCHES");
  }

  @Test
  void anOldBuildGetsNoNewDate() throws IOException {
    assertThat(judge(hours(-25, 99), hours(0, 99)))
        .startsWith("DIFFERS")
        .contains("over a day earlier");
  }

  @Test
  void aStatedExpiryThatTheReleaseLacksDoesNotMatch() throws IOException {
    String endless = HEAD + dated("Date", now);
    assertThat(judge(endless, endless)).isEqualTo("MATCHES");

    falseParameters.put("valid-until", "Mon, 05 Oct 2099 09:00:00 GMT");
    assertThat(judge(endless, endless)).startsWith("DIFFERS");
  }

  @Test
  void aStatedDateCannotAddAField() {
    falseParameters.put(
        "date", dated("Date", now).substring("Date: ".length()) + "NotAutomatic: yes");
    assertThatThrownBy(() -> judge(hours(0, 99), hours(0, 99)))
        .hasMessageContaining("without control characters");
  }

  private SigningRequest withFalseParameters(SigningRequest request) {
    FileSubject file = Objects.requireNonNull(request.subject());
    Map<String, String> stated = new HashMap<>(file.parameters());
    stated.putAll(falseParameters);
    return request.withSubject(
        new FileSubject(file.name(), file.size(), file.sha256(), file.format(), stated));
  }
}
