package io.countersign.deploy.cli.internal.ceremony;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.deploy.ceremony.PlanFile;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.ceremony.Plan;
import io.countersign.protocol.ceremony.PlanKey;
import io.countersign.protocol.evidence.AccessPolicy;
import io.countersign.protocol.evidence.internal.limits.FileLimits;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Duration;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.Queue;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;
import picocli.CommandLine;

/** The keys and the set-up that {@code ring init} writes, without a repository. */
class RecommendedInitIT {
  private static final String TEAM =
      "--ring team --site fra=a --site ams=b --site par=c --force --people "
          + Stream.of("ada", "ben", "anna", "alan")
              .map(name -> "../docs/examples/people/" + name + ".enrol")
              .collect(Collectors.joining(","));
  private static final String PUBLISHED_FILE =
      " ../node/src/test/resources/insecure-openpgp/locked-public.asc";
  private static final String PUBLISHED = " --published" + PUBLISHED_FILE;

  private final Path file;

  RecommendedInitIT(@TempDir Path folder) {
    this.file = folder.resolve("ring.conf");
  }

  private Plan init(String options, Optional<Confirmation.Terminal> terminal)
      throws IOException, InterruptedException {
    List<String> arguments = new ArrayList<>(List.of((TEAM + " " + options).split(" ")));
    arguments.add("--output=" + file);
    CommandLine.populateCommand(new InitCommand(terminal), arguments.toArray(String[]::new)).call();
    return PlanFile.read(file, Clock.systemUTC());
  }

  private Plan init(String options) throws IOException, InterruptedException {
    return init(options, Optional.empty());
  }

  private static List<String> keys(Plan plan) {
    AccessPolicy policy = plan.access().policy();
    return plan.keys().stream()
        .skip(1)
        .map(key -> {
          assertThat(FileLimits.of(policy.limits(key.name())).orElseThrow().compare())
              .isEqualTo(FileLimits.Compare.ALWAYS);
          return key.name() + " " + key.bits();
        })
        .toList();
  }

  private static FormatGroup group(AccessPolicy policy, PlanKey key) {
    return FileLimits.of(policy.limits(key.name())).orElseThrow().group();
  }

  @Test
  void noOptionMakesTheRingOfRawSignaturesWithEveryProtection() throws Exception {
    Plan plain = init("--non-interactive");
    String text = Files.readString(file);
    init("--formats raw --coordinators 3 --unlock request --record-version 6");

    assertThat(file).hasContent(text);
    assertThat(keys(plain)).containsExactly("main 3072");
    assertThat(plain.keys())
        .allMatch(key -> plain.access().policy().custody().isLocked(key.name()));
    assertThat(plain.access().recommended()).isTrue();
    assertThat(new SetupReview(plain, SetupBlock.in(file).orElseThrow()).lines())
        .anyMatch(line -> line.contains("cards lock swa, main"))
        .anyMatch(line -> line.contains("fewer than 2 of the cards remain"));
  }

  @Test
  void repositoriesGetTheKeyOfTheirSignatures() throws Exception {
    assertThat(keys(init("--formats apt,dnf"))).containsExactly("packages 256");
    assertThat(SetupBlock.in(file).orElseThrow().formats()).containsExactly("apt", "dnf");
  }

  @Test
  void unattendedKeysAreStillLimitedToTheirFormats() throws Exception {
    AccessPolicy policy = init("--formats rpm --unattended").access().policy();

    assertThat(FileLimits.of(policy.limits("packages")))
        .contains(new FileLimits(FormatGroup.OPENPGP, FileLimits.Compare.DIGESTS, List.of()));
    assertThat(policy.custody().isLocked("packages")).isFalse();
    assertThat(policy.custody().isLocked("swa")).isTrue();
  }

  @ParameterizedTest
  @CsvSource({
    "openpgp openpgp-clear rpm, packages 256",
    "cms jar authenticode, code 3072",
    "dsse, provenance 256",
    "sshsig, sshsig 256",
    "minisign, minisign 256",
    "jws, jws 256",
    "raw sigstore cosign, main 3072"
  })
  void eachFormatAloneGetsOneLimitedKey(String formats, String key) throws Exception {
    for (String format : List.of(formats.split(" "))) {
      Plan plan = init("--formats " + format);
      assertThat(keys(plan)).containsExactly(key);
      assertThat(group(plan.access().policy(), plan.keys().get(1)).formats()).contains(format);
      assertThat(plan.swa().hasDealer()).isFalse();
      assertThat(plan.access().policy().custody().isLocked("swa")).isTrue();
    }
  }

  @Test
  void allFormatsTogetherShareTheirGroupsKeys() throws Exception {
    String all =
        "--formats "
            + Stream.of(FormatGroup.values())
                .flatMap(group -> group.formats().stream())
                .collect(Collectors.joining(","));
    assertThat(keys(init(all)))
        .containsExactly(
            "packages 256",
            "sshsig 256",
            "code 3072",
            "provenance 256",
            "jws 256",
            "minisign 256",
            "main 3072");
    Plan rsa = init(all + " --type rsa --bits 2048");
    assertThat(keys(rsa)).filteredOn(key -> !key.endsWith(" 2048")).containsExactly("minisign 256");
    assertThat(rsa.keys()).allMatch(key -> rsa.access().policy().custody().isLocked(key.name()));
  }

  @Test
  void withoutAnswersTheFirstPersonIsNoCustodian() throws Exception {
    init("--formats RPM,rpm");
    assertThat(SetupBlock.in(file))
        .contains(
            new SetupBlock(
                List.of("rpm"),
                "team",
                List.of("ben", "anna", "alan"),
                Duration.ofDays(90),
                Optional.empty(),
                Optional.empty(),
                Optional.empty()));
  }

  @Test
  void answersReachTheFileAsTyped() throws Exception {
    String publisher = "Zo\u00eb \"$HOME\" \\ } # 100% <a@example.org>";
    Queue<String> answers = new ArrayDeque<>(List.of(" ada , ben", publisher, ""));
    init("--formats openpgp", Optional.of(question -> answers.poll()));
    assertThat(answers).isEmpty();
    SetupBlock setup = SetupBlock.in(file).orElseThrow();
    assertThat(setup.publisher()).isEqualTo(publisher);
    assertThat(setup.custodians()).containsExactly("ada", "ben");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      value = {
        "--formats jar --no-dealer | key code would be RSA",
        "--formats rpm --key release | leave out --key",
        "--formats deb | there is no format",
        "--formats rpm --repository-id 7 | go with --repository",
        "--formats rpm --custodians ada,ada | each once",
        "--formats rpm --custodians ada,eve | eve is none of the people",
        "--formats rpm --publisher a\u001b[2Jb | the publisher is a name",
        "--formats dsse --master" + PUBLISHED_FILE + " | add openpgp, apt or rpm",
        "--formats rpm --master ../node/src/test/resources/insecure-openpgp/plain.gpg | secret key",
        "--formats rpm --import-key /old.key --master"
            + PUBLISHED_FILE
            + PUBLISHED
            + " | leave out the master",
        "--formats rpm --import-key /old.key | --published",
        "--formats rpm --import-key old.key" + PUBLISHED + " | absolute path",
        "--formats minisign --import-key /old.key" + PUBLISHED + " | put another format first"
      })
  void aMistakeWritesNothing(String options, String message) {
    assertThatThrownBy(() -> init(options)).hasMessageContaining(message);
    assertThat(file).doesNotExist();
  }

  @Test
  void theReviewShowsTheMasterKeysFingerprint() throws Exception {
    Plan plan = init("--formats apt --master" + PUBLISHED_FILE);
    assertThat(new SetupReview(plan, SetupBlock.in(file).orElseThrow()).lines())
        .anyMatch(
            line -> line.matches(" *packages is to be a subkey of master key [0-9A-F]{40}:.*"));
  }

  @Test
  void anImportedKeyHasTheTypeAndSizeOfItsPublishedFile() throws Exception {
    Plan plan = init("--formats rpm,dsse --import-key /dev/shm/old.key" + PUBLISHED);
    assertThat(keys(plan)).containsExactly("packages 2048", "provenance 256");
    assertThat(plan.key("packages").existing().file()).isEqualTo("/dev/shm/old.key");
  }

  @ParameterizedTest
  @CsvSource({
    "openpgp, true",
    "openpgp-clear, true",
    "rpm, true",
    "openpgp --type rsa, false",
    "dsse, false"
  })
  void theReviewSaysWhoNeedsRsa(String formats, boolean warns) throws Exception {
    Plan plan = init("--formats " + formats);
    assertThat(new SetupReview(plan, SetupBlock.in(file).orElseThrow()).lines())
        .filteredOn(line -> line.contains("Helm 3") && line.contains("--type rsa"))
        .hasSize(warns ? 1 : 0);
  }

  @Test
  void onlyAPlanWithASetUpHasTheMark() throws Exception {
    Plan marked = init("--formats rpm");
    assertThat(Plan.read(marked.octets()).access().recommended()).isTrue();
    assertThat(Plan.read(marked.octets())).isEqualTo(marked);
    assertThat(keys(Plan.read(marked.rehearsed("cd".repeat(16)).octets()))).isEqualTo(keys(marked));

    String text = Files.readString(file);
    Files.writeString(file, text.substring(0, text.indexOf("setup {")));
    String plain = new String(PlanFile.readLike(file, marked).octets(), StandardCharsets.UTF_8);
    assertThat(plain)
        .doesNotContain("recommended")
        .isEqualTo(
            new String(marked.octets(), StandardCharsets.UTF_8)
                .replace(",\"recommended\":true", ""));
  }

  @Test
  void anEditedFileNeedsALimitedKeyForEachFormat() throws Exception {
    init("--formats rpm");
    Files.writeString(file, Files.readString(file).replace("[ rpm ]", "[ rpm, jar ]"));
    assertThatThrownBy(() -> PlanFile.read(file, Clock.systemUTC()))
        .hasMessageContaining("no key has limits { format = cms }");
  }
}
