package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;

import io.countersign.admin.internal.index.StrictXml.Element;
import io.countersign.admin.internal.index.StrictXml.Shape;
import io.countersign.client.internal.DocumentDigests;
import io.countersign.client.internal.format.FormatText;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * dnf's {@code repodata/repomd.xml}. The files of {@code repodata} may be the requester's, since
 * all that dnf acts on in them is checked against files outside it, which are the approver's own.
 */
final class RepomdFormat implements IndexFormat {
  private static final int MOST_CHILDREN = 100;
  private static final Pattern TYPE = Pattern.compile("[A-Za-z][\\w.-]{0,99}");
  private static final Pattern TIMESTAMP = Pattern.compile("\\d{1,12}(\\.\\d{1,9})?");

  /** A declared encoding in which {@code <repomd} need not be those bytes. */
  private static final Pattern DISGUISED =
      Pattern.compile("<\\?xml[^>]*encoding\\s*=\\s*[\"'](?i:utf-?7|ibm|ebcdic|cp0)");

  private static final Pattern MARKUP = Pattern.compile("(?s)[ \\t]*+((<|xmlns).*)?");

  private static final Set<String> PACKAGE_LISTS = Set.of("primary", "filelists", "other");

  private static final Map<String, Shape> GRAMMAR =
      Map.of(
          "repomd", Shape.of("xmlns xmlns:rpm", "revision repoid contenthash tags", "data"),
          "repoid", Shape.leaf("type"),
          "contenthash", Shape.leaf("type"),
          "tags", Shape.of("", "", "content repo distro"),
          "distro", Shape.leaf("cpeid"),
          "data",
              Shape.of(
                  "type",
                  "checksum open-checksum header-checksum location timestamp size open-size header-size database_version",
                  ""),
          "checksum", Shape.leaf("type"),
          "open-checksum", Shape.leaf("type"),
          "header-checksum", Shape.leaf("type"),
          "location", Shape.leaf("href"));

  /**
   * Recognises the index by its name or its content, because a signature does not cover a file's
   * name.
   */
  @Override
  public boolean recognises(String path, byte[] head) {
    if (IndexPaths.name(path).equals("repomd.xml")) {
      return true;
    }
    String start = start(head);
    return DISGUISED.matcher(start).lookingAt()
        || ((head.length >= IndexCheck.MAX_BYTES || start.contains("<repomd")) && mayGoOn(head));
  }

  /** Returns true if the root is dnf's, or may still come after white space or a comment. */
  static boolean mayGoOn(byte[] head) {
    String start = start(head);
    return start.isEmpty() || (start.startsWith("<") && StrictXml.mayHaveRoot(start, "repomd"));
  }

  private static String start(byte[] head) {
    String text = FormatText.of(head);
    return (text.isEmpty()
            ? new String(head, StandardCharsets.ISO_8859_1).replaceAll("^[\\xfe\\xff]{2}|\0", "")
            : text)
        .stripLeading();
  }

  @Override
  public IndexKind kind(byte[] content) {
    return IndexKind.REPOMD;
  }

  @Override
  public Index read(String path, byte[] content, IndexFiles files) throws IOException {
    return read(path, content, files, /* published= */ false);
  }

  /** Reads only what shows an unchanged entry, so the earlier repodata may have any other form. */
  @Override
  public Index readPublished(String path, byte[] content, IndexFiles files, Index next)
      throws IOException {
    return read(path, content, files, /* published= */ true);
  }

  private static Index read(String path, byte[] content, IndexFiles files, boolean published)
      throws IOException {
    List<Element> children = parse(path, content);
    String root = root(path);
    Map<String, RepodataFile> byType = new LinkedHashMap<>();
    for (Element child : children) {
      if (child.name().equals("data")) {
        RepodataFile data = new RepodataFile(root, child, files);
        if (!TYPE.matcher(data.type()).matches() || byType.put(data.type(), data) != null) {
          throw RepodataFile.malformed(
              path, "has a repeated or malformed type, '%s'".formatted(shown(data.type())));
        }
      }
    }
    if (!published) {
      requireOnlyMarkup(path, content);
      requireCheckable(path, byType.values().stream().toList());
    }
    List<IndexedFile> others = filesWithoutPackage(List.copyOf(byType.values()));
    RepodataFile primary = required(path, byType, "primary");
    RepodataFile filelists = required(path, byType, "filelists");
    RpmLists packages =
        published
            ? RpmLists.readPublished(primary, filelists)
            : RpmLists.read(primary, filelists, Optional.ofNullable(byType.get("other")));
    return new RepomdIndex(identity(children), date(path, children), packages, others);
  }

  private static List<Element> parse(String path, byte[] content) throws IOException {
    List<Element> children = new ArrayList<>();
    StrictXml.read(
        path,
        new ByteArrayInputStream(content),
        "repomd",
        GRAMMAR,
        child -> {
          children.add(child);
          if (children.size() > MOST_CHILDREN) {
            throw RepodataFile.malformed(path, "has more than " + MOST_CHILDREN + " entries");
          }
        });
    return children;
  }

  private static String root(String path) {
    String directory = IndexPaths.directory(path);
    if (!("/" + directory).endsWith("/" + RepodataFile.DIRECTORY)) {
      throw new IndexException(
          "%s may be dnf's index, whose packages are found only from repodata/repomd.xml: give the directory that has repodata and your own packages"
              .formatted(shown(path)));
    }
    return directory.substring(0, directory.length() - RepodataFile.DIRECTORY.length());
  }

  private static RepodataFile required(String path, Map<String, RepodataFile> byType, String type) {
    return Optional.ofNullable(byType.get(type))
        .orElseThrow(() -> RepodataFile.malformed(path, "names no " + type + ".xml"));
  }

  /**
   * Refuses an index with anything but markup. A line of a comment or a text could be one of
   * another index, such as {@code SHA256SUMS}. The signature would then be good for that too.
   */
  private static void requireOnlyMarkup(String path, byte[] content) {
    if (!FormatText.of(content).lines().allMatch(MARKUP.asMatchPredicate())) {
      throw RepodataFile.malformed(path, "has a line that does not begin with a tag");
    }
  }

  private static void requireCheckable(String path, List<RepodataFile> all) {
    List<RepodataFile> refused = all.stream().filter(data -> leftOutBy(data).isPresent()).toList();
    if (!refused.isEmpty()) {
      throw new IndexException(
          "%s names packages in a form that cannot be checked, in %s: ask for repodata from createrepo_c %s"
              .formatted(
                  shown(path),
                  shown(refused.getFirst().path()),
                  refused.stream()
                      .flatMap(data -> leftOutBy(data).stream())
                      .distinct()
                      .collect(Collectors.joining(" and "))));
    }
  }

  /** Returns how to run createrepo_c without a file, if that cannot be checked. */
  private static Optional<String> leftOutBy(RepodataFile data) {
    String type = data.type();
    if (type.endsWith("_db")) {
      return Optional.of("with --no-database");
    }
    if (type.endsWith("_zck") || data.path().endsWith(".zck")) {
      return Optional.of("without --zck");
    }
    return switch (type) {
      case "prestodelta", "deltainfo" -> Optional.of("without --deltas");
      case "filelists-ext", "filelists_ext" -> Optional.of("without --filelists-ext");
      default -> Optional.empty();
    };
  }

  /**
   * Returns the metadata that the approver must hold a copy of. Groups, advisories and modules
   * change what dnf installs, and no package confirms them. So each stands for a file beside {@code
   * repodata} that has its unpacked content.
   */
  private static List<IndexedFile> filesWithoutPackage(List<RepodataFile> all) throws IOException {
    Map<String, IndexedFile> byPath = new LinkedHashMap<>();
    for (RepodataFile data : all) {
      if (PACKAGE_LISTS.contains(data.type()) || leftOutBy(data).isPresent()) {
        continue;
      }
      Octets hash;
      try (InputStream packed = data.open()) {
        hash =
            data.read(packed, (_, in) -> DocumentDigests.read(in, List.of(Hashes.SHA_256)))
                .under(Hashes.SHA_256);
      }
      String own = data.root() + ownName(data.type());
      var file =
          new IndexedFile(
              own,
              OptionalLong.empty(),
              Map.of(Hashes.SHA_256, hash.hex()),
              Optional.empty(),
              hash);
      if (!byPath.computeIfAbsent(own, _ -> file).equals(file)) {
        throw RepodataFile.malformed(data.path(), "differs from another form of " + shown(own));
      }
    }
    return List.copyOf(byPath.values());
  }

  private static String ownName(String type) {
    return switch (type) {
      case "group", "group_gz", "group_xz", "group_bz2", "group_zst" -> "comps.xml";
      case "updateinfo" -> "updateinfo.xml";
      case "modules" -> "modules.yaml";
      default -> type;
    };
  }

  /** Returns what createrepo_c's {@code --repo} and {@code --distro} state. */
  private static String identity(List<Element> children) {
    String tags =
        children.stream()
            .filter(child -> child.name().equals("tags"))
            .flatMap(child -> child.children().stream())
            .filter(tag -> !tag.name().equals("content"))
            .map(tag -> (tag.name() + " " + tag.text() + " " + tag.attribute("cpeid")).strip())
            .sorted()
            .collect(Collectors.joining(", "));
    return tags.isEmpty() ? "no tags" : tags;
  }

  /**
   * Returns the latest timestamp, which dnf takes for the repository's date. The revision is no
   * date, since it can be any text.
   */
  private static Optional<Instant> date(String path, List<Element> children) {
    return children.stream()
        .map(child -> child.child("timestamp"))
        .filter(Element::isPresent)
        .map(stamp -> {
          if (!TIMESTAMP.matcher(stamp.text()).matches()) {
            throw RepodataFile.malformed(
                path, "has the timestamp '%s'".formatted(shown(stamp.text())));
          }
          return Instant.ofEpochSecond((long) Double.parseDouble(stamp.text()));
        })
        .max(Comparator.naturalOrder());
  }
}
