package io.countersign.admin.internal.index;

import io.countersign.client.internal.rpm.RpmContents;
import io.countersign.client.internal.rpm.RpmContents.Dependency;
import io.countersign.client.internal.rpm.RpmContents.Kind;
import io.countersign.sheets.internal.SafeText;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Locale;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;

/**
 * Decides which of a package's dependencies and files its entry in {@code primary.xml} may and must
 * list. An entry may add nothing to the header, and may leave out only what createrepo_c leaves
 * out.
 */
final class CreaterepoRules {
  // rpm's RPMSENSE bits.
  private static final int COMPARISON = 0xf;
  private static final int BEFORE_SCRIPTS = 1 << 6 | 1 << 9 | 1 << 10;
  private static final int AROUND_TRANSACTION = 1 << 5 | 1 << 7;
  private static final int MISSING_OK = 1 << 19;
  private static final int STRONG = 1 << 27;

  private static final String LIBC = "libc.so.6";
  private static final Pattern LIBC_VERSION = Pattern.compile("[^(]*+\\([^0-9)]*+([^)]*+)\\)");
  private static final Pattern EPOCH = Pattern.compile("\\d*+:");

  private final Set<String> files;
  private final Set<RpmDependency> allowed = new HashSet<>();

  /** An entry must have one of each list. */
  private final List<List<RpmDependency>> needed = new ArrayList<>();

  CreaterepoRules(RpmContents header) {
    files = new HashSet<>(header.files());
    List<Dependency> libc = new ArrayList<>();
    // Provides come first, so those are known when a requirement is looked at.
    for (Dependency one : header.dependencies()) {
      allowed.addAll(forms(one));
      if (one.kind() == Kind.REQUIRES && isMet(one)) {
        continue;
      }
      if (one.kind() == Kind.REQUIRES && one.name().startsWith(LIBC) && !has(one, MISSING_OK)) {
        libc.add(one);
      } else if (!isSkipped(one)) {
        needed.add(forms(one));
      }
    }
    needNewest(libc);
  }

  /** Returns how an entry departs from the header, as a clause that is safe to display. */
  Optional<String> objection(Collection<RpmDependency> stated, Collection<String> primaryFiles) {
    Set<RpmDependency> dependencies = new HashSet<>(stated);
    Set<String> listed = new HashSet<>(primaryFiles);
    return stated.stream()
        .filter(one -> !allowed.contains(one))
        .findFirst()
        .map(one -> added(one.describe()))
        .or(() ->
            needed.stream()
                .filter(forms -> Collections.disjoint(dependencies, forms))
                .findFirst()
                .map(forms -> omitted(forms.getFirst().describe())))
        .or(() ->
            primaryFiles.stream()
                .filter(path -> !files.contains(path))
                .findFirst()
                .map(path -> added("file " + path)))
        .or(() ->
            files.stream()
                .filter(path -> isPrimary(path) && !listed.contains(path))
                .min(String::compareTo)
                .map(path -> omitted("file " + path)));
  }

  private static String added(String what) {
    return "the index has '%s', and the package does not".formatted(SafeText.line(what, 200));
  }

  private static String omitted(String what) {
    return "the package has '%s', and the index does not".formatted(SafeText.line(what, 200));
  }

  /** Returns true if {@code primary.xml} has a file, and not only {@code filelists.xml}. */
  private static boolean isPrimary(String path) {
    return path.startsWith("/etc/") || path.contains("bin/") || path.equals("/usr/lib/sendmail");
  }

  /** Returns true if rpm or the package itself meets a requirement. */
  private boolean isMet(Dependency one) {
    return one.name().startsWith("rpmlib(")
        || (one.name().startsWith("/") && isPrimary(one.name()) && files.contains(one.name()))
        || allowed.contains(form(Kind.PROVIDES, one, false));
  }

  /**
   * Returns true for a dependency that createrepo_c may leave out. Only some builds of createrepo_c
   * read the old tags, and none reads an epoch with letters.
   */
  private static boolean isSkipped(Dependency one) {
    return one.kind() == Kind.OLD_SUGGESTS
        || one.kind() == Kind.OLD_ENHANCES
        || (one.version().contains(":") && !EPOCH.matcher(one.version()).lookingAt());
  }

  /**
   * Demands only the requirement on the C library with the newest symbols, because createrepo_c
   * drops the others.
   */
  private void needNewest(List<Dependency> libc) {
    libc.stream()
        .map(CreaterepoRules::libcVersion)
        .max(RpmVersions::comparePart)
        .ifPresent(newest ->
            needed.add(
                libc.stream()
                    .filter(one -> RpmVersions.comparePart(libcVersion(one), newest) == 0)
                    .flatMap(one -> forms(one).stream())
                    .toList()));
  }

  private static String libcVersion(Dependency one) {
    Matcher found = LIBC_VERSION.matcher(one.name());
    return found.lookingAt() ? found.group(1) : "";
  }

  /** Returns the ways in which releases and builds of createrepo_c write a dependency. */
  private static List<RpmDependency> forms(Dependency one) {
    return switch (one.kind()) {
      case REQUIRES -> {
        List<RpmDependency> forms = new ArrayList<>();
        forms.add(form(Kind.REQUIRES, one, has(one, BEFORE_SCRIPTS)));
        if (has(one, AROUND_TRANSACTION)) {
          forms.add(form(Kind.REQUIRES, one, true));
        }
        if (has(one, MISSING_OK)) {
          forms.add(form(Kind.RECOMMENDS, one, false));
        }
        yield forms;
      }
      case OLD_SUGGESTS ->
          List.of(form(has(one, STRONG) ? Kind.RECOMMENDS : Kind.SUGGESTS, one, false));
      case OLD_ENHANCES ->
          List.of(form(has(one, STRONG) ? Kind.SUPPLEMENTS : Kind.ENHANCES, one, false));
      default -> List.of(form(one.kind(), one, false));
    };
  }

  private static RpmDependency form(Kind kind, Dependency one, boolean early) {
    String comparison =
        switch (one.flags() & COMPARISON) {
          case 2 -> "LT";
          case 4 -> "GT";
          case 8 -> "EQ";
          case 10 -> "LE";
          case 12 -> "GE";
          default -> "";
        };
    String version = one.version().replaceFirst("^:", "").replaceFirst("^([^-]*)-$", "$1");
    return new RpmDependency(
        kind.name().toLowerCase(Locale.ROOT),
        one.name(),
        comparison,
        comparison.isEmpty() ? "" : (EPOCH.matcher(version).lookingAt() ? "" : "0:") + version,
        early);
  }

  private static boolean has(Dependency one, int bits) {
    return (one.flags() & bits) != 0;
  }
}
