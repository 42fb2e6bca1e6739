package io.countersign.client.internal.rpm;

import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatText;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;

/**
 * The fields of a header that a repository's index repeats, beside those of {@link RpmHeader}. A
 * text that the header lacks is empty.
 *
 * @param buildTime in seconds since 1970, or 0
 * @param files the paths, with directories and ghosts
 */
public record RpmContents(
    String summary,
    String url,
    String license,
    String vendor,
    String sourceRpm,
    long buildTime,
    List<Dependency> dependencies,
    List<String> files) {
  private static final int SUMMARY = 1004;
  private static final int BUILD_TIME = 1006;
  private static final int VENDOR = 1011;
  private static final int LICENSE = 1014;
  private static final int URL = 1020;
  private static final int OLD_FILE_NAMES = 1027;
  private static final int DIRECTORY_INDEXES = 1116;
  private static final int BASE_NAMES = 1117;
  private static final int DIRECTORIES = 1118;

  /** Files share their directories' names, so the paths can be far longer than the header. */
  private static final int MOST_PATHS_MIB = 64;

  /** A kind of dependency, with the tags of its names, flags and versions. */
  public enum Kind {
    PROVIDES(1047, 1112, 1113),
    REQUIRES(1049, 1048, 1050),
    CONFLICTS(1054, 1053, 1055),
    OBSOLETES(1090, 1114, 1115),
    RECOMMENDS(5046, 5048, 5047),
    SUGGESTS(5049, 5051, 5050),
    SUPPLEMENTS(5052, 5054, 5053),
    ENHANCES(5055, 5057, 5056),
    /** Recommends or suggests, as SUSE wrote them before rpm 4.12. */
    OLD_SUGGESTS(1156, 1158, 1157),
    /** Supplements or enhances, as SUSE wrote them before rpm 4.12. */
    OLD_ENHANCES(1159, 1161, 1160);

    private final int names;
    private final int flags;
    private final int versions;

    Kind(int names, int flags, int versions) {
      this.names = names;
      this.flags = flags;
      this.versions = versions;
    }
  }

  /**
   * One dependency.
   *
   * @param flags rpm's {@code RPMSENSE} bits
   * @param version {@code [EPOCH:]VERSION[-RELEASE]}, or empty
   */
  public record Dependency(Kind kind, String name, int flags, String version) {}

  static RpmContents parse(byte[] header) {
    TagTable tags = new TagTable(header, RpmHeader.REGION);
    return new RpmContents(
        text(tags, SUMMARY),
        text(tags, URL),
        text(tags, LICENSE),
        text(tags, VENDOR),
        text(tags, RpmHeader.SOURCE_RPM),
        tags.number(BUILD_TIME).orElse(0L),
        dependencies(tags),
        files(tags));
  }

  /** Of a text with translations, the first is the original. */
  private static String text(TagTable tags, int tag) {
    return tags.strings(tag).stream().findFirst().map(RpmContents::decoded).orElse("");
  }

  private static List<Dependency> dependencies(TagTable tags) {
    List<Dependency> all = new ArrayList<>();
    for (Kind kind : Kind.values()) {
      List<String> names = tags.strings(kind.names);
      List<String> versions = tags.strings(kind.versions);
      int[] flags = tags.numbers(kind.flags);
      if (versions.size() != names.size() || flags.length != names.size()) {
        throw new FormatException("its dependencies are malformed");
      }
      for (int i = 0; i < flags.length; i++) {
        all.add(new Dependency(kind, decoded(names.get(i)), flags[i], decoded(versions.get(i))));
      }
    }
    return List.copyOf(all);
  }

  private static List<String> files(TagTable tags) {
    if (!tags.has(DIRECTORIES) && tags.has(OLD_FILE_NAMES)) {
      // Whole paths, as rpmbuild --nodirtokens writes them.
      return tags.strings(OLD_FILE_NAMES).stream().map(RpmContents::decoded).toList();
    }
    List<String> directories = tags.strings(DIRECTORIES);
    List<String> names = tags.strings(BASE_NAMES);
    int[] indexes = tags.numbers(DIRECTORY_INDEXES);
    List<String> paths = new ArrayList<>();
    long length = 0;
    for (int i = 0; i < names.size(); i++) {
      if (i >= indexes.length || indexes[i] < 0 || indexes[i] >= directories.size()) {
        throw new FormatException("its list of files is malformed");
      }
      String path = directories.get(indexes[i]) + names.get(i);
      length += path.length();
      if (length > MOST_PATHS_MIB << 20) {
        throw new FormatException("its list of files is larger than " + MOST_PATHS_MIB + " MiB");
      }
      paths.add(decoded(path));
    }
    return List.copyOf(paths);
  }

  /** Takes a string for Latin-1 unless it is UTF-8, as createrepo_c does. */
  private static String decoded(String bytes) {
    return FormatText.plain(bytes.getBytes(StandardCharsets.ISO_8859_1)).orElse(bytes);
  }
}
