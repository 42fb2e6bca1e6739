package io.countersign.deploy.cli.internal.options;

import io.countersign.client.internal.link.Delivery;
import java.lang.reflect.AnnotatedElement;
import java.util.List;
import java.util.Optional;
import java.util.function.Predicate;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import picocli.CommandLine.Model.CommandSpec;

/**
 * The kinds of file that commands write under a default name, each with a test for that name. A
 * command declares its kinds with {@link Writes}. Under sudo it runs as the service user, and root
 * uses these tests to decide which files to copy back to the caller.
 */
public enum DefaultOutput {
  JOIN,
  WELCOME,
  CONNECTION,
  INVITATION,
  NAMED_ENROLMENT,
  ENROLMENT,
  TOKEN,
  CARD,
  CERTIFICATE,
  BACKUP,
  BACKUP_PIECE,
  RESTORE_REQUEST,
  PROOF_REQUEST,
  ADOPTION_SCRIPT,
  VALIDATOR,
  REBUILDER,
  ROOT_CERTIFICATE,
  EVIDENCE,
  REVOCATION_LIST,
  OCSP_RESPONSE,
  SIGNATURE,
  SIGNED_COPY,
  BUNDLE,
  DELIVERY,
  LATEST,
  TRUSTED_KEYS,
  SERVICE_RESULT,
  DECRYPTED;

  /**
   * Returns a test that accepts only the names of the files that a command declares.
   *
   * @param words the command line as typed
   */
  public static Predicate<String> of(CommandSpec command, List<String> words) {
    List<DefaultOutput> declared =
        Optional.ofNullable(command.userObject())
            .map(code -> code instanceof AnnotatedElement method ? method : code.getClass())
            .map(code -> code.getAnnotation(Writes.class))
            .map(writes -> List.of(writes.value()))
            .orElse(List.of());
    return name -> declared.stream().anyMatch(kind -> kind.accepts(name, words));
  }

  private boolean accepts(String name, List<String> words) {
    return switch (this) {
      case JOIN -> extendsArgument(name, words, ".join");
      case WELCOME -> endsIn(name, ".welcome");
      case CONNECTION -> endsIn(name, ".connection");
      case INVITATION -> extendsArgument(name, words, ".invitation");
      case NAMED_ENROLMENT -> extendsArgument(name, words, ".enrol");
      case ENROLMENT -> endsIn(name, ".enrol");
      case TOKEN -> extendsArgument(name, words, ".token");
      case CARD -> extendsArgument(name, words, ".card");
      case CERTIFICATE -> endsIn(name, ".pem");
      case BACKUP -> endsIn(name, ".backup", ".standby", ".hot-standby");
      case BACKUP_PIECE -> endsIn(name, ".piece");
      case RESTORE_REQUEST -> name.equals("restore.request");
      case PROOF_REQUEST -> name.equals("proof.request");
      case ADOPTION_SCRIPT -> extendsArgument(name, words, "-adopt.sh");
      case VALIDATOR -> endsIn(name, ".validator");
      case REBUILDER -> endsIn(name, ".rebuilder");
      case ROOT_CERTIFICATE -> name.equals("root.pem");
      case EVIDENCE -> endsIn(name, ".evidence");
      case REVOCATION_LIST -> endsIn(name, ".crl", ".krl");
      case OCSP_RESPONSE -> name.matches("\\p{XDigit}+\\.der");
      case SIGNATURE ->
          endsIn(
              name,
              ".sig",
              ".asc",
              ".p7s",
              ".jws",
              ".minisig",
              ".sigstore.json",
              ".dsse.json",
              ".tsr");
      case SIGNED_COPY ->
          endsIn(name, "-signed.jar", "-signed.war", "-signed.ear", "-signed.rpm")
              || name.matches(".+-signed\\.(?i:exe|dll|sys|msi|efi)");
      case BUNDLE -> endsIn(name, ".bundle");
      case DELIVERY -> Delivery.FILE.matcher(name).matches();
      case LATEST -> endsIn(name, ".latest");
      case TRUSTED_KEYS -> name.equals("trust.jwks");
      case SERVICE_RESULT -> extendsArgument(name, words, ".enc", ".sig", ".mac", ".out");
      case DECRYPTED -> words.contains("decrypt") && baseNames(words).contains(name + ".enc");
    };
  }

  /** Returns true if the name is some text without a line break, followed by one of the endings. */
  private static boolean endsIn(String name, String... endings) {
    return Stream.of(endings).anyMatch(ending -> name.matches(".+" + Pattern.quote(ending)));
  }

  /** Returns true if the name is an argument's base name, followed by one of the endings. */
  private static boolean extendsArgument(String name, List<String> words, String... endings) {
    return baseNames(words).stream()
        .flatMap(base -> Stream.of(endings).map(base::concat))
        .anyMatch(name::equals);
  }

  /** Returns the arguments without any leading {@code --option=} or directory. */
  private static List<String> baseNames(List<String> words) {
    return words.stream()
        .map(word -> word.replaceFirst("^--[^=]*=", "").replaceFirst(".*/", ""))
        .toList();
  }
}
