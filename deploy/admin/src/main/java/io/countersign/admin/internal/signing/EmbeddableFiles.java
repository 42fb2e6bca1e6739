package io.countersign.admin.internal.signing;

import io.countersign.client.FormatException;
import io.countersign.client.internal.formats.FormatVerifier;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collection;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.regex.Pattern;

/**
 * The kinds of programs and packages that carry their signature inside. Windows, rpm and Java look
 * for no detached one, so a signing list must sign such a file inside or say that it does not.
 */
enum EmbeddableFiles {
  AUTHENTICODE("exe|dll|msi|msp|msm|sys|efi|ocx|scr|cpl|drv|com|pyd|node"),
  JAR("jar|war|ear"),
  RPM("rpm");

  /** The content alone would also match ZIP and Office files. */
  private final String suffixes;

  EmbeddableFiles(String suffixes) {
    this.suffixes = suffixes;
  }

  private String format() {
    return name().toLowerCase(Locale.ROOT);
  }

  private List<SigningList.Rule> rules(SigningList list) {
    return list.rules().stream().filter(rule -> rule.formatName().equals(format())).toList();
  }

  /**
   * Returns the unsigned files of this kind that get no signature inside, apart from those for
   * which the list says so.
   *
   * @param others the files below {@code from} that no rule takes
   * @param codeSigningKey true if the ring has a key for Authenticode
   */
  List<Path> missedBy(ListedFiles files, Collection<Path> others, boolean codeSigningKey)
      throws IOException {
    SigningList list = files.list();
    List<SigningList.Rule> rules = rules(list);
    if (this == JAR && rules.isEmpty()) {
      return List.of(); // Maven repositories take detached signatures.
    }
    Set<Path> candidates = new TreeSet<>();
    // The other files of a later round are those of the first, which has decided on them.
    if (list.after().isEmpty() && (!rules.isEmpty() || (this == AUTHENTICODE && codeSigningKey))) {
      candidates.addAll(others);
    }
    files.all().forEach(item -> candidates.add(item.input()));
    files.all().stream()
        .filter(item -> item.rule().embeds())
        .forEach(item -> candidates.remove(item.input()));
    List<ListPattern> except = new ArrayList<>(ListPattern.all(list, list.except()));
    rules.forEach(rule -> except.addAll(ListPattern.all(list, rule.except())));
    List<ListPattern> detached = new ArrayList<>();
    if (rules.isEmpty()) {
      list.rules().forEach(rule -> detached.addAll(ListPattern.all(list, rule.patterns())));
    }
    Pattern usualName = Pattern.compile("(?i)\\.(" + suffixes + ")$");
    List<Path> found = new ArrayList<>();
    for (Path file : candidates) {
      if (usualName.matcher(file.toString()).find()
          && except.stream().noneMatch(pattern -> pattern.matches(file))
          && detached.stream().noneMatch(pattern -> pattern.namesSuffixOf(file))
          && isUnsigned(file)) {
        found.add(file);
      }
    }
    return List.copyOf(found);
  }

  /** Returns the ways to deal with the files of {@link #missedBy}. */
  String advice(SigningList list) {
    return rules(list).isEmpty()
        ? "add a rule with 'as = %s'. For only a detached signature, name their suffix in a rule's 'files', and for none, name them in the list's 'except'"
            .formatted(format())
        : "add them to the rule with 'as = %s', or to its 'except' if that is intended"
            .formatted(format());
  }

  private boolean isUnsigned(Path file) throws IOException {
    Optional<FormatVerifier> verifier =
        (Files.isReadable(file) ? FormatVerifier.of(file) : Optional.<FormatVerifier>empty())
            .filter(found -> found.format().name().equals(format()));
    try {
      return verifier.isPresent()
          && verifier.get().format().signatures(Optional.empty(), file).isEmpty();
    } catch (FormatException unsignedOrDamaged) {
      return true;
    }
  }
}
