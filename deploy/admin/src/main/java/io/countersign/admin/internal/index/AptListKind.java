package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import java.util.regex.Pattern;

/** What a file in a {@code Release} is to clients, by its name without a compression's suffix. */
enum AptListKind {
  PACKAGES("Packages"),
  SOURCES("Sources"),

  /** apt reads it with its parser of packages, so it must have nothing but descriptions. */
  TRANSLATION("Translation-[^./]+"),

  /** Serves searches and catalogues. It has no say in what a package is, or needs. */
  CATALOGUE(
      "Release|Contents-[^./]+|i18n/Index|cnf/Commands-[^./]+"
          + "|dep11/(Components-[^./]+\\.yml|icons-[^./]+\\.tar|CID-Index-[^./]+\\.json)");

  private final Pattern names;

  AptListKind(String names) {
    this.names = Pattern.compile("(?s)(.*/)?(" + names + ")");
  }

  /**
   * @throws IndexException if such a file cannot be checked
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
