package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.session.OidcSession;
import io.countersign.admin.internal.session.RequestIds;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.session.SigningSession;
import io.countersign.client.internal.Patience;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Ring;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Optional;
import java.util.function.Function;
import java.util.stream.Stream;
import picocli.CommandLine.Option;

/** The options with which a CI job acts under its own identity. */
public final class OidcOptions {
  @Option(
      names = "--connection",
      paramLabel = "FILE",
      description = "Act as a CI job, with this connection file and the job's OIDC token.")
  private Optional<Path> connection = Optional.empty();

  @Option(
      names = "--oidc-token-file",
      paramLabel = "FILE",
      description = "With --connection: the job's token (default: fetched from GitHub Actions).")
  private Optional<Path> token = Optional.empty();

  public boolean isGiven() {
    return connection.isPresent() || token.isPresent();
  }

  /** Returns true if a job's token is named, or can be fetched for the named connection. */
  boolean hasToken() {
    return token.isPresent()
        || (connection.isPresent() && System.getenv("ACTIONS_ID_TOKEN_REQUEST_URL") != null);
  }

  Optional<Path> connectionFile() {
    return connection;
  }

  public Stream<Path> inputs() {
    return Stream.concat(connection.stream(), token.stream());
  }

  public SigningSession open(String key, RequestOptions request)
      throws IOException, InterruptedException {
    return open(ring -> key, request);
  }

  SigningSession open(Function<Ring, String> key, RequestOptions request)
      throws IOException, InterruptedException {
    if (request.signing().grant().isPresent()) {
      throw new CommandFailure(ExitCode.LOCAL, "a CI job has no grants: leave out --grant");
    }
    return OidcSession.ofChosenKey(
        connection(), token, System.getenv(), key, Console::say, request.patience());
  }

  /** Opens the session that signs with all of these keys: the job's, or else this machine's. */
  SigningSession openForKeys(Collection<String> keys, RingOptions options, Patience patience)
      throws IOException, InterruptedException {
    return isGiven()
        ? OidcSession.ofKeys(connection(), token, System.getenv(), keys, Console::say, patience)
        : Session.current(options.existing(), Console::say, patience);
  }

  /** Opens the session in which an earlier request is found: the job's, or else this machine's. */
  SigningSession openFor(String request, RingOptions options, Patience patience)
      throws IOException, InterruptedException {
    String digits = RequestIds.digits(request);
    return isGiven()
        ? OidcSession.ofRequest(
            connection(), token, System.getenv(), digits, Console::say, patience)
        : Session.open(options.existing(), Console::say).waitBy(patience);
  }

  private Path connection() {
    return connection.orElseThrow(() ->
        new CommandFailure(
            ExitCode.LOCAL,
            "--oidc-token-file needs --connection FILE, from 'countersign member connection'"));
  }
}
