package io.countersign.admin.internal.setup;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.admin.Listener;
import io.countersign.client.internal.OidcIssuer;
import io.countersign.client.internal.http.WebAnswer;
import io.countersign.client.internal.http.WebClient;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.SetupBlock.Ci;
import io.countersign.deploy.config.internal.SetupBlock.CiSystem;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import java.io.IOException;
import java.net.URI;
import java.net.URLEncoder;
import java.net.http.HttpClient;
import java.net.http.HttpRequest;
import java.nio.charset.StandardCharsets;
import java.time.Duration;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.function.Supplier;
import java.util.stream.Collectors;

/**
 * Finds a repository's CI system, issuer and id from its address, and the hash of the client
 * archive that its jobs download. It calls the hosts that the team has named, without credentials.
 */
public record CiLookup(Listener listener) {
  private static final Duration TIMEOUT = Duration.ofSeconds(15);
  private static final int OK = 200;
  private static final int MAX_ANSWER = 1 << 20;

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

    /** Returns the issuer that a system at this address has by default. */
    String issuer(CiSystem system) {
      return switch (system) {
        case GITLAB -> origin;
        case GITHUB ->
            host.equals("github.com")
                ? "https://token.actions.githubusercontent.com"
                : isHostedByGitHub()
                    ? "https://token.actions." + host
                    : origin + "/_services/token";
      };
    }

    String api(CiSystem system) {
      return switch (system) {
        case GITLAB ->
            origin + "/api/v4/projects/" + URLEncoder.encode(path, StandardCharsets.UTF_8);
        case GITHUB ->
            (isHostedByGitHub() ? "https://api." + host : origin + "/api/v3") + "/repos/" + path;
      };
    }

    boolean isHostedByGitHub() {
      return host.equals("github.com") || host.endsWith(".ghe.com");
    }

    /** Returns the systems that this address may have. */
    List<CiSystem> systems() {
      if (isHostedByGitHub()) {
        return List.of(CiSystem.GITHUB);
      }
      return host.equals("gitlab.com")
          ? List.of(CiSystem.GITLAB)
          : List.of(CiSystem.GITLAB, CiSystem.GITHUB);
    }

    @Override
    public String toString() {
      return origin + "/" + path;
    }
  }

  /**
   * Completes and checks what the team has said.
   *
   * @param id the id that was given, if any
   * @param askId asks for the id of a repository that is not public; empty if nobody can be asked
   */
  public Ci find(
      String address,
      Optional<String> id,
      Optional<String> issuer,
      String client,
      Supplier<Optional<String>> askId)
      throws InterruptedException {
    Repository repository = Repository.parse(address);
    CiSystem system = system(repository, issuer);
    Optional<String> found = publicId(repository, system);
    String number =
        id.or(() -> found)
            .or(askId)
            .map(String::strip)
            .orElseThrow(
                () ->
                    mistake(
                        "%s does not show its id to the public: check its address, and give --repository-id. %s"
                            .formatted(repository, whereIdIs(repository, system))));
    if (!SetupBlock.isRepositoryId(number)) {
      throw mistake("a repository's id is a number. " + whereIdIs(repository, system));
    }
    compare(repository, number, found);
    return new Ci(
        system,
        repository.toString(),
        number,
        issuer.orElse(repository.issuer(system)),
        client.strip(),
        ClientArchive.hash(client.strip(), TIMEOUT));
  }

  /** Checks the issuer and the id of a ring file, which may have been edited. */
  public void check(Ci ci) throws InterruptedException {
    Repository repository = Repository.parse(ci.repository());
    problemOf(ci.issuer())
        .ifPresent(
            problem -> {
              throw mistake(problem + ". Correct setup.ci.issuer in the ring file");
            });
    compare(repository, ci.id(), publicId(repository, ci.system()));
  }

  private void compare(Repository repository, String id, Optional<String> found) {
    if (found.isEmpty()) {
      listener.progress(
          "warning: %s does not show its id to the public, so check yourself that it is %s"
              .formatted(repository, id));
    } else if (!found.get().equals(id)) {
      throw mistake(
          "%s has the id %s, not %s: correct the address or the id"
              .formatted(repository, found.get(), id));
    }
  }

  private static String whereIdIs(Repository repository, CiSystem system) {
    return switch (system) {
      case GITHUB -> "'gh api repos/" + repository.path() + " --jq .id' prints it";
      case GITLAB -> "It is the project ID in the project's general settings";
    };
  }

  /** Returns the system whose issuer answers. GitLab is its own issuer, and GitHub is not. */
  private static CiSystem system(Repository repository, Optional<String> issuer)
      throws InterruptedException {
    List<String> problems = new ArrayList<>();
    for (CiSystem system : repository.systems()) {
      String url = issuer.orElse(repository.issuer(system));
      if (system == CiSystem.GITLAB
          && repository.systems().size() > 1
          && !url.equals(repository.origin())) {
        continue;
      }
      Optional<String> problem = problemOf(url);
      if (problem.isEmpty()) {
        return system;
      }
      problems.add(problem.get());
    }
    throw mistake(
        problems.stream().distinct().collect(Collectors.joining("; "))
            + ". Check the address, or give --oidc-issuer. If this machine cannot reach the issuer, leave out --repository, and later run 'countersign member add-requester' with --oidc-keys");
  }

  private static Optional<String> problemOf(String issuer) throws InterruptedException {
    try {
      Map<String, String> unused = OidcIssuer.keys(issuer);
      return Optional.empty();
    } catch (IOException | EvidenceException e) {
      return Optional.of(
          "cannot use the issuer %s (%s)".formatted(Name.printable(issuer), e.getMessage()));
    }
  }

  private static Optional<String> publicId(Repository repository, CiSystem system)
      throws InterruptedException {
    try {
      WebAnswer answer = web().exchange(request(repository.api(system)), MAX_ANSWER);
      return Optional.of(answer)
          .filter(one -> one.status() == OK)
          .map(one -> Json.read("repository", one.body().toByteArray(), JsonNode.class))
          .map(json -> json.path("id").asText())
          .filter(SetupBlock::isRepositoryId);
    } catch (IOException | EvidenceException notShown) {
      return Optional.empty();
    }
  }

  private static WebClient web() {
    return new WebClient(TIMEOUT, builder -> builder.followRedirects(HttpClient.Redirect.NORMAL));
  }

  private static HttpRequest request(String url) {
    return HttpRequest.newBuilder(URI.create(url)).timeout(TIMEOUT).build();
  }

  private static AdminException mistake(String message) {
    return new AdminException(Reason.LOCAL, message);
  }
}
