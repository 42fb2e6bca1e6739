package io.countersign.deploy.cli.internal.options;

import io.countersign.admin.internal.setup.CiLookup;
import io.countersign.admin.internal.setup.SetupReview;
import io.countersign.assessment.internal.facts.RecommendedRing;
import io.countersign.deploy.ceremony.internal.ReleaseKeys;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import java.util.stream.Stream;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;

/** The options that describe a team's releases, and so the keys of a new ring. */
public final class SetupOptions {
  @Option(
      names = "--formats",
      split = ",",
      paramLabel = "FORMAT",
      description =
          "The formats of 'sign --as' that you ship, such as rpm,authenticode,openpgp (default: raw), and apt or dnf for a repository. The ring gets a key for each group of them.")
  private List<String> formats = new ArrayList<>();

  @Option(
      names = "--publisher",
      paramLabel = "TEXT",
      description =
          "The name in the OpenPGP key and the certificate request, such as 'Example Releases <releases@example.org>' (default: the ring's name).")
  private Optional<String> publisher = Optional.empty();

  @Option(
      names = "--master",
      paramLabel = "FILE",
      description =
          "Your published OpenPGP master key. The ring's OpenPGP key is to be its subkey, so the set-up writes an offer for the master key's next meeting.")
  private Optional<Path> master = Optional.empty();

  @Option(
      names = "--repository",
      paramLabel = "URL",
      description = "The GitHub or GitLab repository whose tags may ask.")
  private Optional<String> repository = Optional.empty();

  @Option(
      names = "--repository-id",
      paramLabel = "NUMBER",
      description = "Its id, which is looked up if the repository is public.")
  private Optional<String> id = Optional.empty();

  @Option(
      names = "--ci-system",
      paramLabel = "github|gitlab",
      description = "The system of its server (default: the one that answers there).")
  private Optional<String> system = Optional.empty();

  @Option(
      names = "--oidc-issuer",
      paramLabel = "URL",
      description = "The issuer of its jobs' tokens (default: the usual one of its host).")
  private Optional<String> issuer = Optional.empty();

  @Option(
      names = "--client",
      paramLabel = "URL",
      description = "Where its jobs download this release's client archive.")
  private Optional<String> client = Optional.empty();

  @Mixin private ProtectionOptions protection = new ProtectionOptions();

  /** Asks one question, and returns the answer; empty if there is none, or nobody can be asked. */
  @FunctionalInterface
  public interface Questions {
    Questions NONE = question -> Optional.empty();

    Optional<String> ask(String question);
  }

  /** Returns true if any option describes a release, for which the set-up then writes files. */
  public boolean describeARelease() {
    return !formats.isEmpty()
        || Stream.of(publisher, master, repository, id, system, issuer, client)
            .anyMatch(Optional::isPresent);
  }

  private List<String> formats() {
    return formats.isEmpty() ? List.of(FormatGroup.RAW.label()) : SetupBlock.formats(formats);
  }

  /**
   * @param main the name of the key for raw signatures
   */
  public ReleaseKeys keys(String main, Optional<KeyType> type, int bits) {
    return new ReleaseKeys(formats(), main, type, bits, protection.chosen(), Optional.empty());
  }

  /** Asks for what the options lack, and checks the repository, its issuer and the client. */
  public SetupBlock setup(
      String ring, List<String> custodians, Optional<Path> published, Questions questions)
      throws IOException, InterruptedException {
    List<FormatGroup> groups = SetupBlock.groups(formats());
    boolean isNamed =
        (groups.contains(FormatGroup.OPENPGP) && master.isEmpty())
            || groups.contains(FormatGroup.CMS);
    String name =
        publisher
            .or(() ->
                (isNamed ? questions : Questions.NONE)
                    .ask(
                        "Publisher's name, as your users will see it (or Enter for "
                            + ring
                            + "): "))
            .orElse(ring);
    SetupBlock setup =
        new SetupBlock(
            formats(),
            name.strip(),
            custodians,
            RecommendedRing.REFRESH,
            published,
            master.map(Path::toAbsolutePath),
            ci(questions));
    SetupReview.requirePublisher(setup);
    SetupReview.requireMaster(setup);
    return setup;
  }

  private Optional<SetupBlock.Ci> ci(Questions questions) throws InterruptedException {
    Optional<String> address =
        repository.or(() ->
            questions.ask("URL of the repository that builds releases (or Enter for none): "));
    if (address.isEmpty()) {
      if (id.isPresent() || system.isPresent() || issuer.isPresent() || client.isPresent()) {
        throw new CommandFailure(
            ExitCode.LOCAL,
            "--repository-id, --ci-system, --oidc-issuer and --client go with --repository");
      }
      return Optional.empty();
    }
    return Optional.of(
        new CiLookup(Console::say)
            .find(
                new CiLookup.Given(
                    address.get(),
                    system.map(CiLookup::system),
                    id,
                    issuer,
                    client
                        .or(() ->
                            questions.ask("URL from which its jobs download the client archive: "))
                        .orElse("")),
                questions::ask));
  }
}
