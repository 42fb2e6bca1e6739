package io.countersign.deploy.cli.internal.ceremony;

import io.countersign.admin.internal.backup.renewing.StoreLogin;
import io.countersign.admin.internal.hosts.site.SiteJoin;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.member.ServiceUser;
import io.countersign.deploy.cli.internal.options.PinPrompt;
import io.countersign.deploy.cli.internal.options.TokenOptions;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.local.internal.LentFiles;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Collectors;
import picocli.CommandLine.Option;

/**
 * The options of {@code ring join} that name a site's PKCS#11 token (its HSM) and its backup store.
 * The recommended ring needs both, so this asks for a missing one, unless the operator has said
 * that the site goes without.
 */
final class TokenAndStoreOptions {
  private static final String NONE = "none";

  /** The names are the values of {@code --without}. */
  enum Part {
    token,
    store
  }

  @Option(
      names = "--via",
      paramLabel = "COMMAND",
      description =
          "With --site, in a ceremony: a command that reaches this host's backup store, such as 'ssh USER@HOST'.")
  private Optional<String> via = Optional.empty();

  @Option(
      names = "--without",
      split = ",",
      paramLabel = "token|store",
      description = "Join without a token, or without a backup store.")
  private List<Part> without = new ArrayList<>();

  boolean isGiven() {
    return via.isPresent() || !without.isEmpty();
  }

  Optional<String> via() {
    return via;
  }

  /**
   * Asks for what a host still lacks, and sets these options and the token's to the answers.
   *
   * @param pins keeps a typed PIN for the user who runs the ceremony
   * @return the answers as options, for that user's process
   */
  Map<String, String> complete(
      SiteJoin host, TokenOptions token, Optional<Confirmation.Terminal> terminal, LentFiles pins)
      throws IOException {
    if ((token.isGiven() && without.contains(Part.token))
        || (via.isPresent() && without.contains(Part.store))) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--without contradicts --token or --via: leave out one of them");
    }
    Map<String, String> answers = new LinkedHashMap<>();
    if (!host.asksForTokenAndStore()) {
      return answers;
    }
    Set<Part> declined = new TreeSet<>(without);
    if (host.takesToken() && !token.isNamed() && !declined.contains(Part.token)) {
      Optional<String> uri = ask(terminal, "PKCS#11 URI of this site's token (or none): ");
      if (uri.isPresent()) {
        Path pin = askPin(pins);
        token.choose(uri.get(), pin);
        answers.put("--token", uri.get());
        answers.put("--token-pin-file", pin.toString());
      } else {
        declined.add(Part.token);
      }
    }
    if (via.isEmpty() && !declined.contains(Part.store)) {
      via =
          ask(terminal, "Command that reaches its backup store, such as ssh USER@HOST (or none): ");
      via.ifPresentOrElse(command -> answers.put("--via", command), () -> declined.add(Part.store));
    }
    if (!declined.isEmpty()) {
      answers.put("--without", declined.stream().map(Part::name).collect(Collectors.joining(",")));
    }
    return answers;
  }

  /**
   * Helps an operator at a terminal to set up the login at the store. A script must bring its own,
   * because nobody could confirm the store's host key.
   */
  void prepareLogin(SiteJoin host, Optional<Confirmation.Terminal> terminal)
      throws IOException, InterruptedException {
    if (via.isPresent() && terminal.isPresent() && !host.hasStore()) {
      new StoreLogin(ServiceUser.prefixFor(host.home()))
          .prepare(via.get(), question -> agrees(terminal.get(), question), Console::say);
    }
  }

  /** Asks again until the answer is yes or no, since a stray Enter should not end the command. */
  private static boolean agrees(Confirmation.Terminal terminal, String question) {
    while (true) {
      String answer =
          Objects.requireNonNullElse(terminal.ask(question + " Type yes or no: "), "no").strip();
      if (answer.matches("(?i)yes|no")) {
        return answer.equalsIgnoreCase("yes");
      }
    }
  }

  /** Returns nothing for the answer "none". An empty answer is asked again. */
  private static Optional<String> ask(Optional<Confirmation.Terminal> terminal, String question) {
    while (true) {
      String answer =
          terminal
              .map(console -> console.ask(question))
              .orElseThrow(() ->
                  new CommandFailure(
                      ExitCode.LOCAL,
                      "each site of this ring names a token and a backup store: add --token URI --token-pin-file FILE and --via 'ssh USER@HOST'. To go without, add --without token,store"))
              .strip()
              .replaceFirst("^(['\"])(.*)\\1$", "$2");
      if (!answer.isEmpty()) {
        return Optional.of(answer).filter(text -> !text.equalsIgnoreCase(NONE));
      }
    }
  }

  private static Path askPin(LentFiles pins) throws IOException {
    char[] pin = new PinPrompt(/* nonInteractive= */ false, "--token-pin-file").ask("Token's PIN");
    byte[] bytes = new byte[3 * pin.length];
    try {
      ByteBuffer encoded = ByteBuffer.wrap(bytes);
      StandardCharsets.UTF_8.newEncoder().encode(CharBuffer.wrap(pin), encoded, true);
      return pins.write(new ByteArrayInputStream(bytes, 0, encoded.position()), "the PIN");
    } finally {
      Arrays.fill(pin, '\0');
      Arrays.fill(bytes, (byte) 0);
    }
  }
}
