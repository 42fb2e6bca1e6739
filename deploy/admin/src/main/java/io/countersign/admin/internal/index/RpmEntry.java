package io.countersign.admin.internal.index;

import static io.countersign.admin.internal.index.IndexPaths.shown;
import static java.nio.charset.StandardCharsets.UTF_8;

import io.countersign.admin.internal.index.IndexedFile.PackageName;
import io.countersign.admin.internal.index.RepodataFile.Checksum;
import io.countersign.admin.internal.index.StrictXml.Element;
import io.countersign.admin.internal.index.StrictXml.Shape;
import io.countersign.client.FormatException;
import io.countersign.client.internal.rpm.RpmContents;
import io.countersign.client.internal.rpm.RpmHeader;
import io.countersign.client.internal.rpm.RpmPackage;
import io.countersign.protocol.thresholdrsa.Octets;
import io.countersign.sheets.internal.SafeText;
import java.io.IOException;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalLong;
import java.util.regex.Pattern;

/**
 * One package of dnf's {@code primary.xml}, which can be compared with the header of the approver's
 * own copy of that package.
 *
 * <p>In a large repository the approver has copies of few packages, so what only that comparison
 * needs is kept as one array. Zero bytes separate its strings, since XML cannot have one.
 */
final class RpmEntry {
  private static final List<String> DEPENDENCIES =
      List.of(
          "rpm:provides",
          "rpm:requires",
          "rpm:conflicts",
          "rpm:obsoletes",
          "rpm:recommends",
          "rpm:suggests",
          "rpm:supplements",
          "rpm:enhances");

  static final Shape VERSION = Shape.leaf("epoch ver rel");
  static final Map<String, Shape> GRAMMAR = grammar();

  /** Also matches what a file system of macOS or Windows takes for that directory. */
  private static final Pattern IN_REPODATA = Pattern.compile("(?i)(^|/)repodata[. ]*(:[^/]*)?/");

  private static final String END = "\0";

  /** Precedes a file, as the number of its kind precedes a dependency. */
  private static final String FILE = "";

  private final String path;
  private final long size;
  private final Checksum checksum;
  private final PackageName name;
  private final byte[] claims;
  private final Octets hash;

  /**
   * @param root the repository's directory, with its last slash
   * @param list the path of {@code primary.xml}
   * @param withClaims false if it will not be compared with a copy
   */
  RpmEntry(String root, String list, Element element, boolean withClaims) {
    String location = RepodataFile.location(list, element);
    path = root + location;
    if (IN_REPODATA.matcher(location).find()) {
      // The requester's own file would pass for the approver's copy.
      throw RepodataFile.malformed(list, "has a package inside repodata, " + shown(path));
    }
    size = RepodataFile.number(list, element.child("size").attribute("package"));
    checksum = Checksum.of(list, element.child("checksum"));
    name =
        new PackageName(
            element.child("name").text(),
            withoutZeroEpoch(version(element.child("version"))),
            element.child("arch").text());
    claims = withClaims ? claims(list, element).getBytes(UTF_8) : new byte[0];
    hash = hash(appendWithoutFileTime(element, new StringBuilder()).toString());
  }

  private static Map<String, Shape> grammar() {
    Map<String, Shape> grammar = new HashMap<>();
    grammar.put("metadata", Shape.of("xmlns xmlns:rpm packages", "", "package"));
    grammar.put(
        "package",
        Shape.of(
            "type",
            "name arch version checksum summary description packager url time size location format",
            ""));
    grammar.put("version", VERSION);
    grammar.put("checksum", Shape.leaf("type pkgid"));
    grammar.put("time", Shape.leaf("file build"));
    grammar.put("size", Shape.leaf("package installed archive"));
    grammar.put("location", Shape.leaf("href"));
    grammar.put(
        "format",
        Shape.of(
            "",
            "rpm:license rpm:vendor rpm:group rpm:buildhost rpm:sourcerpm rpm:header-range "
                + String.join(" ", DEPENDENCIES),
            "file"));
    grammar.put("rpm:header-range", Shape.leaf("start end"));
    DEPENDENCIES.forEach(kind -> grammar.put(kind, Shape.of("", "", "rpm:entry")));
    grammar.put("rpm:entry", Shape.leaf("name flags epoch ver rel pre"));
    grammar.put("file", Shape.leaf("type"));
    return Map.copyOf(grammar);
  }

  /** Joins the three attributes as dnf does, but always with an epoch. */
  private static String version(Element element) {
    String epoch = element.attribute("epoch");
    return (epoch.isEmpty() ? "0" : epoch)
        + ":"
        + element.attribute("ver")
        + (element.has("rel") ? "-" + element.attribute("rel") : "");
  }

  /** Keeps the zero if the version itself would otherwise seem to have an epoch. */
  private static String withoutZeroEpoch(String version) {
    return version.startsWith("0:") && version.indexOf(':', 2) < 0 ? version.substring(2) : version;
  }

  private String claims(String list, Element element) {
    Element format = element.child("format");
    List<String> all = new ArrayList<>();
    all.add(format.child("rpm:vendor").text());
    all.add(format.child("rpm:sourcerpm").text());
    all.add(element.child("time").attribute("build"));
    all.add(format.child("rpm:license").text());
    all.add(element.child("url").text());
    all.add(element.child("summary").text());
    for (Element part : format.children()) {
      if (part.name().equals("file")) {
        all.add(FILE);
        all.add(part.text());
      }
      for (Element one : part.children()) {
        String comparison = one.attribute("flags");
        String pre = one.attribute("pre");
        if ((comparison.isEmpty() && one.has("flags")) || pre.length() > 1) {
          throw RepodataFile.malformed(list, "has a malformed dependency of " + shown(path));
        }
        all.add(Integer.toString(DEPENDENCIES.indexOf(part.name())));
        all.add(one.attribute("name"));
        all.add(comparison);
        all.add(comparison.isEmpty() ? "" : version(one));
        all.add(pre);
      }
    }
    return String.join(END, all);
  }

  /**
   * Appends an element without the file's time, which changes when it is copied and which dnf
   * ignores.
   */
  private static StringBuilder appendWithoutFileTime(Element element, StringBuilder text) {
    text.append(element.name()).append(END);
    List<String> attributes =
        element.name().equals("time") ? List.of(element.attribute("build")) : element.attributes();
    attributes.forEach(one -> text.append(one).append(END));
    // XML cannot have these two characters either.
    text.append('\1').append(element.text()).append(END);
    element.children().forEach(child -> appendWithoutFileTime(child, text));
    return text.append('\2');
  }

  private static Octets hash(String text) {
    return Octets.of(Hashes.start(Hashes.SHA_256).digest(text.getBytes(UTF_8)));
  }

  /** Returns a hash of a package's paths that does not depend on their order. */
  static Octets hashOfPaths(List<String> paths) {
    List<String> sorted = new ArrayList<>(paths);
    sorted.sort(null);
    return hash(sorted.size() + END + String.join(END, sorted));
  }

  String path() {
    return path;
  }

  /** Returns what the other lists call the package. */
  String id() {
    return checksum.hex();
  }

  long keptBytes() {
    return (long) claims.length
        + path.length()
        + name.name().length()
        + name.version().length()
        + name.architecture().length();
  }

  /**
   * @param paths the hash of its paths in {@code filelists.xml}
   */
  IndexedFile file(Octets paths) {
    return new IndexedFile(
        path,
        OptionalLong.of(size),
        Map.of(checksum.function(), checksum.hex()),
        Optional.of(name),
        Octets.join(List.of(hash, paths)).sha256());
  }

  /**
   * @param paths the hash of its paths in {@code filelists.xml}
   * @throws IndexException if the entry says something else than the package's header
   */
  void requireAgrees(Path copy, Octets paths) throws IOException {
    RpmHeader header;
    RpmContents contents;
    try {
      RpmPackage rpm = RpmPackage.readHeaders(copy);
      header = rpm.fields();
      contents = rpm.contents();
    } catch (FormatException e) {
      throw new IndexException(
          "%s cannot be checked against its entry: %s"
              .formatted(shown(path), SafeText.line(String.valueOf(e.getMessage()))));
    }
    require("name", name.name(), header.name());
    require("version", name.version(), withoutZeroEpoch(header.version()));
    require("architecture", name.architecture(), header.architecture());

    Iterator<String> stated = List.of(new String(claims, UTF_8).split(END, -1)).iterator();
    require("vendor", stated.next(), contents.vendor());
    require("source package", sourceName(stated.next()), sourceName(contents.sourceRpm()));
    require("build time", stated.next(), Long.toString(contents.buildTime()));
    require("licence", stated.next(), contents.license());
    require("URL", stated.next(), contents.url());
    require("summary", stated.next(), contents.summary());
    requireDependencies(stated, contents);
    if (!paths.equals(hashOfPaths(contents.files()))) {
      throw disagreement("filelists.xml has other files than the package");
    }
  }

  /** Returns empty for the name that rpm makes up for a missing source package. */
  private static String sourceName(String name) {
    return name.equals("(none)") ? "" : name;
  }

  private void requireDependencies(Iterator<String> stated, RpmContents contents) {
    List<RpmDependency> dependencies = new ArrayList<>();
    List<String> files = new ArrayList<>();
    while (stated.hasNext()) {
      String kind = stated.next();
      if (kind.equals(FILE)) {
        files.add(stated.next());
      } else {
        dependencies.add(
            new RpmDependency(
                DEPENDENCIES.get(Integer.parseInt(kind)).substring("rpm:".length()),
                stated.next(),
                stated.next(),
                stated.next(),
                stated.next().equals("1")));
      }
    }
    Optional<String> objection = new CreaterepoRules(contents).objection(dependencies, files);
    if (objection.isPresent()) {
      throw disagreement(objection.get());
    }
  }

  private void require(String field, String stated, String actual) {
    if (!stated.equals(actual)) {
      throw disagreement(
          "its %s is '%s' in the index, and '%s' in the package"
              .formatted(field, shown(stated), shown(actual)));
    }
  }

  private IndexException disagreement(String how) {
    return new IndexException(
        "the entry of %s does not agree with the package, since %s: find out why with the requester"
            .formatted(shown(path), how));
  }
}
