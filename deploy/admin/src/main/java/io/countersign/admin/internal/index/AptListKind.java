package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import java.util.regex.Pattern;

/**
 * Classifies the files that an apt {@code Release} lists. The kind decides whether a file's entries
 * are checked, or only its hash.
 */
enum AptListKind {
  /** The list of binary packages. Each entry is checked against its package. */
  PACKAGES("Packages"),
  /** The list of source packages. Each entry is checked against its {@code .dsc} file. */
  SOURCES("Sources"),

  /** Translated descriptions. Any other field is refused, because apt would act on it. */
  TRANSLATION("Translation-[^./]+"),

  /** Data for searches and software catalogues. Only its hash is checked. */
  CATALOGUE(
      "Release|Contents-[^./]+|i18n/Index|cnf/Commands-[^./]+"
          + "|dep11/(Components-[^./]+\\.yml|icons-[^./]+\\.tar|CID-Index-[^./]+\\.json)");

  private final Pattern names;

  AptListKind(String names) {
    this.names = Pattern.compile("(?s)(.*/)?(" + names + ")");
  }

  /**
   * Returns the kind of a listed file.
   *
   * @param name its path in the {@code Release}, without a suffix such as {@code .gz}
   * @throws IndexException if it is of no known kind, and so cannot be checked
   */
  static AptListKind of(AptRelease release, String name) {
    for (AptListKind kind : values()) {
      if (kind.names.matcher(name).matches()) {
        return kind;
      }
    }
    String step;
    if (name.contains(".diff/")) {
      step =
          "make the repository without pdiffs (with reprepro, take rredtool out of DebIndices and DscIndices)";
    } else if (IndexPaths.name(name).matches("(Packages|Sources|Contents|Translation)\\b.*\\..*")) {
      step = "leave that form out, and use only plain, " + String.join(", ", Unpacker.SUFFIXES);
    } else {
      step = "take it out of the directory before the Release is made, and sign it on its own";
    }
    throw new IndexException(
        "%s lists %s, which cannot be checked: %s"
            .formatted(shown(release.path()), shown(release.pathOf(name)), step));
  }
}
