package io.countersign.sheets.internal;

import io.countersign.protocol.evidence.SignedRequest;
import io.countersign.protocol.evidence.internal.oidc.JobFacts;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.function.UnaryOperator;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * The links on a sheet. Claims and notes are hostile text, so each part must match its pattern. The
 * console's {@code core/links.js} makes the same.
 *
 * @param token the job's pages at its CI system, from the claims that the issuer signed
 * @param note the addresses in the note, which are only the requester's word
 */
public record RequestLinks(List<Link> token, List<String> note) {
  public record Link(String label, String url) {}

  private static final String HOST = "[a-z0-9]+(?:[.-]+[a-z0-9]+)*(?::\\d{1,5})?";
  private static final String SEGMENT = "(?!\\.+(?:/|$))[\\w.][\\w.-]*";
  private static final String PATH = SEGMENT + "(?:/" + SEGMENT + ")+";
  private static final String NUMBER = "\\d{1,20}";
  private static final String COMMIT = "[0-9a-f]{40}|[0-9a-f]{64}";
  private static final String UUID = "[0-9a-f-]{36}";
  private static final int LONGEST_PART = 255;
  private static final int MOST_IN_NOTE = 3;
  private static final Pattern IN_NOTE =
      Pattern.compile("[(<\"']*(https://" + HOST + "(?:[/?#][\\w.~%/?#=&+:@-]*?)?)[)>\"'.,;:!?]*");

  /** The issuers of GitHub Actions, each with the site that it stands for. */
  private static final List<Map.Entry<String, String>> GITHUB =
      List.of(
          Map.entry(
              "https://token\\.actions\\.githubusercontent\\.com(?:/[\\w-]+)?",
              "https://github.com"),
          Map.entry(
              "https://token\\.actions\\.([a-z0-9-]+\\.ghe\\.com)(?:/[\\w-]+)?", "https://$1"),
          Map.entry("(https://" + HOST + ")/_services/token", "$1"));

  /**
   * @param signed a verified request
   */
  public static RequestLinks of(SignedRequest signed) {
    return new RequestLinks(
        JobFacts.claims(signed).map(claims -> ofJob(claims::text)).orElse(List.of()),
        inNote(signed.request().note()));
  }

  static List<String> inNote(String note) {
    return Stream.of(note.split(" "))
        .map(IN_NOTE::matcher)
        .filter(Matcher::matches)
        .map(found -> found.group(1))
        .distinct()
        .limit(MOST_IN_NOTE)
        .toList();
  }

  /**
   * @param claims gives a claim's text, or the empty string
   */
  static List<Link> ofJob(UnaryOperator<String> claims) {
    Job job = new Job(claims, new ArrayList<>());
    job.part("iss", "https://" + HOST + "(?:/" + SEGMENT + ")*").ifPresent(job::linkAt);
    return List.copyOf(job.links());
  }

  private record Job(UnaryOperator<String> claims, List<Link> links) {
    void linkAt(String issuer) {
      for (Map.Entry<String, String> known : GITHUB) {
        if (issuer.matches(known.getKey())) {
          github(issuer.replaceFirst(known.getKey(), known.getValue()));
          return;
        }
      }
      if (issuer.equals("https://agent.buildkite.com")) {
        buildkite();
      } else if (part("pipeline_id", NUMBER).isPresent()) {
        gitlab(issuer);
      }
    }

    private void github(String site) {
      Optional<String> repository =
          then(Optional.of(site), "/", "repository", SEGMENT + "/" + SEGMENT);
      Optional<String> run = then(repository, "/actions/runs/", "run_id", NUMBER);
      add("commit", then(repository, "/commit/", "sha", COMMIT));
      add("run", run);
      add("artifacts", run.map(url -> url + "#artifacts"));
    }

    private void buildkite() {
      Optional<String> organization =
          then(Optional.of("https://buildkite.com"), "/", "organization_slug", SEGMENT);
      Optional<String> build =
          then(
              then(organization, "/", "pipeline_slug", SEGMENT),
              "/builds/",
              "build_number",
              NUMBER);
      add("run", build);
      add("job and artifacts", then(build, "#", "job_id", UUID));
    }

    /**
     * The issuer is the instance itself. A merge request from a fork may run in another project
     * than its commit's.
     */
    private void gitlab(String site) {
      Optional<String> project = then(Optional.of(site), "/", "project_path", PATH);
      Optional<String> running =
          project.map(own -> then(Optional.of(site), "/", "job_project_path", PATH).orElse(own));
      add("commit", then(project, "/-/commit/", "sha", COMMIT));
      add("run", then(running, "/-/pipelines/", "pipeline_id", NUMBER));
      add("job and artifacts", then(running, "/-/jobs/", "job_id", NUMBER));
    }

    private Optional<String> then(
        Optional<String> start, String joint, String name, String pattern) {
      return start.flatMap(url -> part(name, pattern).map(value -> url + joint + value));
    }

    Optional<String> part(String name, String pattern) {
      return Optional.of(claims.apply(name))
          .filter(text -> text.length() <= LONGEST_PART && text.matches(pattern));
    }

    private void add(String label, Optional<String> url) {
      url.ifPresent(found -> links.add(new Link(label, found)));
    }
  }

  public List<String> lines() {
    List<String> lines = new ArrayList<>();
    if (!token.isEmpty()) {
      lines.add("links     from the CI system's token:");
      token.forEach(link -> lines.add("            " + link.label() + ": " + link.url()));
    }
    if (!note.isEmpty()) {
      lines.add("links     from the note, so only the requester's word:");
      note.forEach(url -> lines.add("            " + url));
    }
    return lines;
  }
}
