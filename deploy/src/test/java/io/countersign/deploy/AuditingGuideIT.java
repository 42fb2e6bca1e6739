package io.countersign.deploy;

import static io.countersign.deploy.SourceGraph.OURS;
import static io.countersign.deploy.SourceGraph.SOURCES;
import static java.util.stream.Collectors.groupingBy;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toList;
import static org.assertj.core.api.Assertions.assertThat;

import io.countersign.deploy.SourceGraph.Source;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Collection;
import java.util.Collections;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Set;
import java.util.TreeMap;
import java.util.function.Function;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import org.junit.jupiter.api.Test;

/** Generates the tables and links of the auditor's guide, and checks the names in it. */
class AuditingGuideIT {
  private static final Path GUIDE = SourceGraph.ROOT.resolve("deploy/docs/develop/auditing.md");
  private static final String REGENERATE = "countersign.regenerate";
  private static final Pattern BLOCK =
      Pattern.compile("(?s)(<!-- generated: (\\w+) -->\n).*?(<!-- end -->)");
  private static final Pattern LINK = Pattern.compile("\\[`([A-Z][\\w.]+)`\\](?!\\(|: \\.\\./)");
  private static final Pattern COUNT = Pattern.compile("(?m)(?<=\\| )[\\d,]+(?= \\|$)");

  /** The types that hold a share, a sub-share, a whole key or the key of the share files. */
  private static final List<String> SECRET_TYPES =
      List.of(
          "SecretInteger",
          "SecretList",
          "KeyShare",
          "DealtShare",
          "SubShares",
          "SecretScalars",
          "Dealing",
          "Dealer",
          "SafePrimes",
          "ImportedKey",
          "Ed25519Secret",
          "ShareVault",
          "VaultKey");

  /** The holders whose secrets are those of a lock. */
  private static final Set<String> LOCK_KEYS =
      Set.of("CapsuleOpening", "UnlockGroup", "OffersAtCard");

  /** The holders whose secrets protect nothing. Any holder in neither set counts as a real one. */
  private static final Set<String> DISPOSABLE =
      Set.of(
          "DrilledDevice",
          "EngineSelfTest",
          "FirstRecordSigner",
          "FirstSignature",
          "GuardDrill",
          "InstalledRing",
          "RingTrial",
          "ShareSteps");

  private static final DeviceCode DEVICE = new DeviceCode();
  private static final Map<String, List<Source>> BY_NAME =
      SOURCES.values().stream()
          .filter(source -> !source.module().equals("deploy/lab"))
          .collect(groupingBy(Source::simpleName));

  @Test
  void everyLinkedClassAndMethodExists() throws IOException {
    assertThat(links(Files.readString(GUIDE)))
        .isNotEmpty()
        .filteredOn(link -> !exists(link))
        .isEmpty();
  }

  @Test
  void aMissingMethodIsNoticed() {
    assertThat(exists("DeviceCore.vote")).isTrue();
    assertThat(exists("DeviceCore.signAnything")).isFalse();
  }

  @Test
  void theTablesAndLinksAreCurrent() throws IOException {
    String stored = Files.readString(GUIDE);
    // Twice, because the list of links covers those in the generated tables.
    String current = generated(generated(stored));
    if (Boolean.getBoolean(REGENERATE)) {
      Files.writeString(GUIDE, current);
      return;
    }
    String how = "run this test with -D" + REGENERATE + "=true, and read what changes";

    assertThat(withoutCounts(stored)).as(how).containsExactlyElementsOf(withoutCounts(current));
    List<Integer> stated = counts(stored);
    List<Integer> actual = counts(current);
    for (int i = 0; i < actual.size(); i++) {
      int slack = Math.max(100, actual.get(i) / 10);
      assertThat(stated.get(i)).as(how).isBetween(actual.get(i) - slack, actual.get(i) + slack);
    }
  }

  @Test
  void eachHolderLinksToItsOwnFile() {
    assertThat(holders())
        .filteredOn(one -> !source(one.simpleName()).name().equals(one.name()))
        .isEmpty();
  }

  @Test
  void onlyHoldersAreSetApart() {
    assertThat(holders())
        .extracting(Source::simpleName)
        .containsAll(LOCK_KEYS)
        .containsAll(DISPOSABLE);
  }

  private static String generated(String guide) {
    return BLOCK
        .matcher(guide)
        .replaceAll(
            block -> "$1\n" + Matcher.quoteReplacement(block(block.group(2), guide)) + "\n$3");
  }

  private static String block(String name, String guide) {
    return switch (name) {
      case "holders" -> holdersTable();
      case "reading" -> readingTable(guide);
      case "device" -> deviceTable();
      case "links" ->
          links(guide).stream()
              .map(link -> "[`%s`]: %s\n".formatted(link, href(source(link))))
              .collect(joining());
      default -> throw new AssertionError("no generator for " + name);
    };
  }

  private static String holdersTable() {
    StringBuilder table =
        new StringBuilder("| Secrets | Process | Package | Classes |\n|---|---|---|---|\n");
    Function<Source, String> place =
        one ->
            "%s | %s | `%s`"
                .formatted(
                    secrets(one),
                    DEVICE.contains(one) ? "A device" : "Others only",
                    one.packageName());
    grouped(holders(), place)
        .forEach((where, sources) ->
            table.append(
                sources.stream()
                    .map(one -> "[`" + one.simpleName() + "`]")
                    .collect(joining(", ", "| " + where + " | ", " |\n"))));
    return table.toString();
  }

  private static String secrets(Source holder) {
    if (LOCK_KEYS.contains(holder.simpleName())) {
      return "A lock's key";
    }
    return DISPOSABLE.contains(holder.simpleName()) ? "Disposable" : "Real shares";
  }

  private static List<Source> holders() {
    Set<String> secret =
        SECRET_TYPES.stream().map(name -> source(name).name()).collect(Collectors.toSet());
    return SOURCES.values().stream()
        .filter(one -> !one.module().equals("deploy/lab"))
        .filter(one -> secret.contains(one.name()) || !Collections.disjoint(one.refers(), secret))
        .toList();
  }

  private static String readingTable(String guide) {
    StringBuilder table = new StringBuilder("| Code | Lines |\n|---|--:|\n");
    for (String section : guide.split("\n## ", -1)) {
      String title = section.lines().findFirst().orElseThrow();
      if (title.matches(".*\\(I\\d\\)")) {
        List<Source> files =
            links(section).stream().map(AuditingGuideIT::source).distinct().toList();
        table.append(row("The files linked under \"" + title + "\"", files));
      }
    }
    return table
        + row("The classes that can touch a share", holders())
        + row("The same, in a device", holders().stream().filter(DEVICE::contains).toList())
        + row("All that a device refers to", DEVICE.sources());
  }

  private static String deviceTable() {
    StringBuilder table = new StringBuilder("| Module or package | Lines |\n|---|--:|\n");
    grouped(DEVICE.sources(), AuditingGuideIT::part)
        .forEach((part, sources) -> table.append(row("`" + part + "`", sources)));
    return table.toString();
  }

  /** Returns the module or, in the large module {@code protocol}, the package at its top. */
  private static String part(Source source) {
    return source.module().equals("protocol")
        ? source.name().substring(OURS.length()).replaceFirst("^(\\w+\\.\\w+).*", "$1")
        : source.module();
  }

  private static Map<String, List<Source>> grouped(
      List<Source> sources, Function<Source, String> by) {
    return sources.stream().collect(groupingBy(by, TreeMap::new, toList()));
  }

  private static String row(String what, Collection<Source> sources) {
    long rounded = Math.max(100, Math.round(SourceGraph.lines(sources) / 100.0) * 100);
    return String.format(Locale.ROOT, "| %s | %,d |\n", what, rounded);
  }

  private static List<String> links(String text) {
    return LINK.matcher(text).results().map(link -> link.group(1)).distinct().sorted().toList();
  }

  private static boolean exists(String link) {
    String[] parts = link.split("\\.", 2);
    Source source = source(link);
    return parts.length == 1
        || source.types().stream()
            .filter(type -> type.getName().equals(source.name()))
            .anyMatch(
                type -> type.getMethods().stream().anyMatch(one -> one.getName().equals(parts[1])));
  }

  /** Finds the class of a link. Of several with that name, it takes the one in a device. */
  private static Source source(String link) {
    List<Source> named = BY_NAME.getOrDefault(link.split("\\.", 2)[0], List.of());
    List<Source> found =
        named.size() > 1 ? named.stream().filter(DEVICE::contains).toList() : named;
    assertThat(found.stream().map(Source::name)).as("the class of " + link).hasSize(1);
    return found.get(0);
  }

  private static String href(Source source) {
    return GUIDE.getParent().relativize(source.path()).toString().replace('\\', '/');
  }

  private static List<String> withoutCounts(String text) {
    return COUNT.matcher(text).replaceAll("N").lines().toList();
  }

  private static List<Integer> counts(String text) {
    return COUNT
        .matcher(text)
        .results()
        .map(count -> Integer.valueOf(count.group().replace(",", "")))
        .toList();
  }
}
