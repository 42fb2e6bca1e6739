package io.countersign.admin.internal.setup;

import static io.countersign.admin.internal.Mistakes.mistake;

import io.countersign.admin.Listener;
import io.countersign.admin.internal.setup.RepositoryApi.Answer;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.SetupBlock.Ci;
import io.countersign.deploy.config.internal.SetupBlock.CiSystem;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.net.URI;
import java.time.Duration;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Function;
import java.util.function.Predicate;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * Finds out what a new ring needs to accept the OIDC tokens of a repository's CI jobs: whether the
 * server is GitHub or GitLab, the tokens' issuer, and the repository's numeric id. It also hashes
 * the client archive that the jobs download. It calls only the hosts that the team has named,
 * without credentials.
 */
public record CiLookup(Listener listener) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);

  /** The address of a repository. */
  record Repository(String origin, String host, String path) {
    /** Takes the address of its page, or that of {@code git clone}. */
    static Repository parse(String typed) {
      String url =
          typed
              .strip()
              .replaceFirst("^ssh://[^@/]+@([^:/]+)(:[0-9]+)?/", "https://$1/")
              .replaceFirst("^[\\w.-]+@([^:/]+):", "https://$1/")
              .replaceFirst("^(?![a-z]+://)", "https://")
              .replaceFirst("(\\.git)?/*$", "");
      URI uri = SetupBlock.isPlainUrl(url) ? URI.create(url) : URI.create("");
      if (!uri.getPath().matches("(/\\w[\\w.-]*)(/[\\w.][\\w.-]*)+")) {
        throw mistake(
            "that is no repository's address: write it as https://github.com/OWNER/NAME, without a password");
      }
      return new Repository(
          uri.getScheme() + "://" + uri.getAuthority().toLowerCase(Locale.ROOT),
          uri.getHost().toLowerCase(Locale.ROOT),
          uri.getPath().substring(1));
    }

    /** Returns the APIs that this address may have. A GitLab server may lie below any path. */
    List<RepositoryApi> apis() {
      RepositoryApi github = new RepositoryApi(CiSystem.GITHUB, origin, path);
      if (RepositoryApi.isHostedByGitHub(host)) {
        return List.of(github);
      }
      List<RepositoryApi> apis = new ArrayList<>();
      String server = origin;
      for (String rest = path; rest.contains("/"); rest = rest.substring(rest.indexOf('/') + 1)) {
        apis.add(new RepositoryApi(CiSystem.GITLAB, server, rest));
        server += "/" + rest.substring(0, rest.indexOf('/'));
      }
      if (host.equals("gitlab.com")) {
        return apis.subList(0, 1);
      }
      // GitHub's paths have only an owner and a name.
      return apis.size() == 1 ? List.of(apis.get(0), github) : apis;
    }

    @Override
    public String toString() {
      return origin + "/" + path;
    }
  }

  /**
   * The team's description of a repository.
   *
   * @param client the address from which jobs download the client archive
   */
  public record Given(
      String address,
      Optional<CiSystem> system,
      Optional<String> id,
      Optional<String> issuer,
      String client) {}

  /** Reads a system's name as it is typed. */
  public static CiSystem system(String typed) {
    return Stream.of(CiSystem.values())
        .filter(system -> system.label().equalsIgnoreCase(typed.strip()))
        .findAny()
        .orElseThrow(() ->
            mistake(
                "there is no CI system '%s': name github or gitlab"
                    .formatted(Name.printable(typed))));
  }

  /**
   * Returns the CI settings: it checks those that the team has given, and looks up the rest.
   *
   * @param ask returns the answer to a question; empty if nobody can be asked
   */
  public Ci find(Given given, Function<String, Optional<String>> ask) throws InterruptedException {
    Repository repository = Repository.parse(given.address());
    List<Answer> answers = askApis(repository);
    List<Answer> likely =
        withWorkingIssuer(
            given.system().isPresent()
                ? answersOf(given.system().get(), repository, answers)
                : answers,
            given.issuer());
    Answer answer = likely.get(0);
    if (likely.stream().map(candidate -> candidate.api().system()).distinct().count() > 1) {
      String unclear = "the server of " + repository + " does not show which system it is";
      CiSystem chosen =
          system(
              ask.apply("Is " + repository + " on github or gitlab? ")
                  .orElseThrow(() -> mistake(unclear + ": give --ci-system github or gitlab")));
      answer = answersOf(chosen, repository, likely).get(0);
    }
    RepositoryApi api = answer.api();
    requireNoOtherSystem(repository, answer, answers, "correct --ci-system");
    if (answers.size() > 1) {
      listener.progress(
          "%s is set up as a repository on %s. If that is wrong, give --ci-system"
              .formatted(repository, api.system().label()));
    }
    String id = (given.id().isPresent() ? given.id().get() : id(repository, answer, ask)).strip();
    if (!SetupBlock.isRepositoryId(id)) {
      throw mistake("a repository's id is a number. " + whereIdIs(api));
    }
    checkId(repository, id, answer);
    String client = given.client().strip();
    return new Ci(
        api.system(),
        repository.toString(),
        id,
        given.issuer().orElse(api.issuer()),
        client,
        ClientArchive.hash(client, TIMEOUT));
  }

  /** Checks the system, the issuer and the id of a ring file, which may have been edited. */
  public void check(Ci ci) throws InterruptedException {
    Repository repository = Repository.parse(ci.repository());
    issuerProblem(ci.issuer())
        .ifPresent(problem -> {
          throw mistake(problem + ". Correct setup.ci.issuer in the ring file");
        });
    List<Answer> answers = askApis(repository);
    Answer answer = mostTelling(answersOf(ci.system(), repository, answers)).get(0);
    requireNoOtherSystem(repository, answer, answers, "correct setup.ci.system in the ring file");
    checkId(repository, ci.id(), answer);
  }

  /** Asks each API that the repository's server may have. */
  private static List<Answer> askApis(Repository repository) throws InterruptedException {
    List<Answer> answers = new ArrayList<>();
    for (RepositoryApi api : repository.apis()) {
      answers.add(api.ask());
    }
    return answers;
  }

  private static List<Answer> answersOf(
      CiSystem system, Repository repository, List<Answer> answers) {
    List<Answer> matching =
        answers.stream().filter(candidate -> candidate.api().system() == system).toList();
    if (matching.isEmpty()) {
      throw mistake(
          "%s is no repository's address on %s: correct the address or the system"
              .formatted(repository, system.label()));
    }
    return matching;
  }

  /**
   * Narrows the answers to those that look like their system's, and then to those with an id, as
   * far as there are any.
   */
  private static List<Answer> mostTelling(List<Answer> answers) {
    return prefer(prefer(answers, Answer::recognized), candidate -> candidate.id().isPresent());
  }

  /** Returns the answers that pass a test, or all if none does. */
  private static List<Answer> prefer(List<Answer> answers, Predicate<Answer> test) {
    return answers.stream().anyMatch(test) ? answers.stream().filter(test).toList() : answers;
  }

  /**
   * Returns the most telling answers whose OIDC issuer publishes keys. If the APIs do not show
   * which system the server is, this does.
   */
  private static List<Answer> withWorkingIssuer(List<Answer> answers, Optional<String> issuer)
      throws InterruptedException {
    List<Answer> best =
        prefer(
            mostTelling(answers),
            candidate -> issuer.filter(candidate.api()::isUsualIssuer).isPresent());
    List<Answer> working = new ArrayList<>();
    Map<String, Optional<String>> problems = new LinkedHashMap<>();
    for (Answer answer : best) {
      String url = issuer.orElse(answer.api().issuer());
      if (!problems.containsKey(url)) {
        problems.put(url, issuerProblem(url));
      }
      if (problems.getOrDefault(url, Optional.empty()).isEmpty()) {
        working.add(answer);
      }
    }
    if (working.isEmpty()) {
      throw mistake(
          problems.values().stream().flatMap(Optional::stream).collect(Collectors.joining("; "))
              + ". Check the address, or give --oidc-issuer. If this machine cannot reach the issuer, leave out --repository, and later run 'countersign member add-requester' with --oidc-keys");
    }
    return working;
  }

  /**
   * Refuses the chosen system if another one's API knows the repository, since no job's token would
   * then be accepted.
   */
  private static void requireNoOtherSystem(
      Repository repository, Answer chosen, List<Answer> answers, String cure) {
    Answer best = mostTelling(answers).get(0);
    if (!chosen.recognized() && best.id().isPresent()) {
      throw mistake(
          "%s is on %s, not on %s: %s"
              .formatted(
                  repository, best.api().system().label(), chosen.api().system().label(), cure));
    }
  }

  /**
   * Returns the id that the API gave, or else asks for it. It refuses a redirect to another owner.
   */
  private static String id(
      Repository repository, Answer answer, Function<String, Optional<String>> ask) {
    String id = answer.id().orElse(null);
    if (id == null) {
      String cause = repository + " " + answer.problem();
      return ask.apply(cause + ". Its numeric id: ")
          .orElseThrow(() ->
              mistake(
                  "%s: check its address, and give --repository-id. %s"
                      .formatted(cause, whereIdIs(answer.api()))));
    }
    String owner = repository.toString().replaceFirst("[^/]+$", "");
    Optional<String> otherOwner =
        answer.movedTo().filter(to -> !to.replaceFirst("[^/]+$", "").equalsIgnoreCase(owner));
    if (otherOwner.isPresent()) {
      throw mistake(
          "%s redirects to %s, which may have another owner. If that repository is yours, give its address, or --repository-id %s"
              .formatted(repository, otherOwner.get(), id));
    }
    return id;
  }

  /** Refuses an id that the API contradicts, and warns if the API cannot confirm it. */
  private void checkId(Repository repository, String id, Answer answer) {
    if (answer.id().isEmpty()) {
      listener.progress(
          "warning: %s %s, so check yourself that it is %s"
              .formatted(repository, answer.problem(), id));
    } else if (!answer.id().get().equals(id)) {
      throw mistake(
          "%s%s has the id %s, not %s: correct the address or the id"
              .formatted(
                  repository,
                  answer.movedTo().map(to -> " redirects to " + to + ", which").orElse(""),
                  answer.id().get(),
                  id));
    } else if (answer.movedTo().isPresent()) {
      listener.progress(
          "warning: %s redirects to %s, so the jobs of that repository may ask"
              .formatted(repository, answer.movedTo().get()));
    }
  }

  private static String whereIdIs(RepositoryApi api) {
    return switch (api.system()) {
      case GITHUB -> "'gh api repos/" + api.path() + " --jq .id' prints it";
      case GITLAB -> "It is the project ID in the project's general settings";
    };
  }

  private static Optional<String> issuerProblem(String issuer) throws InterruptedException {
    try {
      var _ = OidcIssuer.keys(issuer);
      return Optional.empty();
    } catch (IOException | EvidenceException e) {
      return Optional.of(
          "cannot use the issuer %s (%s)".formatted(Name.printable(issuer), e.getMessage()));
    }
  }
}
