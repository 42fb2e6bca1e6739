package io.countersign.client.internal.jar;

import io.countersign.client.internal.DocumentDigests;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.internal.text.Printable;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.security.NoSuchAlgorithmException;
import java.util.ArrayList;
import java.util.Base64;
import java.util.Collections;
import java.util.HashMap;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.jar.Attributes;
import java.util.jar.JarEntry;
import java.util.jar.JarFile;
import java.util.jar.Manifest;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;

/**
 * A JAR's manifest with a digest for every entry, and the signature file for it. Both depend only
 * on the JAR and the hash function, not on the JDK, so an approver computes the same bytes.
 *
 * <p>Sections are kept byte for byte, as Latin-1 text, because earlier signatures cover them. Only
 * in an unsigned JAR are outdated digests dropped, such as a removed signature leaves behind.
 */
final class JarManifest {
  static final String SIGNATURE_FILE_START =
      "Signature-Version: 1.0\r\nCreated-By: Countersign\r\n";

  private static final String END = "\r\n";
  private static final String DIGEST = "-Digest";
  private static final int LINE_BYTES = 72;

  /** A section is parsed again for each that is merged into it, so it must stay short. */
  private static final int MAX_MERGED = 1024;

  private static final Pattern LINE = Pattern.compile("([^\r\n]*+)(\r\n|\n|\r)");

  private static final Pattern BETWEEN_HEADERS = Pattern.compile("(?<=\n|\r(?!\n))(?! )");
  private static final Pattern DIGEST_HEADER = Pattern.compile("(?i)[\\w-]*-Digest: ");
  private static final String CORRECT = "correct " + JarFile.MANIFEST_NAME;

  /** The way forward for a JAR whose earlier signature cannot be kept. */
  static final String UNSIGN =
      "remove the earlier signature (zip -d JAR 'META-INF/*.SF' 'META-INF/*.RSA' 'META-INF/*.DSA'"
          + " 'META-INF/*.EC') if you trust the content";

  private final Archive archive;
  private final boolean signed;
  private final String hash;
  private final Map<String, Section> named = new LinkedHashMap<>();
  private final Section main;
  private final Set<String> otherHashes = new TreeSet<>();
  private final List<String> outdated = new ArrayList<>();
  private boolean altered;

  /**
   * @param lines the headers, each with its line break
   * @param blank the empty line that ends the section
   */
  private record Section(String lines, String blank) {
    String text() {
      return lines + blank;
    }

    /** Returns the headers after the name. */
    Stream<String> attributes() {
      return BETWEEN_HEADERS.splitAsStream(lines).skip(1);
    }
  }

  /** Reads every entry of the archive. */
  JarManifest(Archive archive, String hash) throws IOException {
    this.archive = archive;
    this.hash = hash;
    this.signed = archive.isVerifying() || archive.isSigned();
    Optional<JarEntry> entry = archive.find(JarFile.MANIFEST_NAME);
    List<Section> sections =
        split(
            entry.isPresent()
                ? new String(archive.bytes(entry.get()), StandardCharsets.ISO_8859_1)
                : "");
    main = sections.get(0);
    parse(main.text());
    for (Section section : sections.subList(1, sections.size())) {
      parse(END + section.text()).getEntries().keySet().forEach(name -> add(name, section));
    }
    Set<String> left = new LinkedHashSet<>(named.keySet());
    for (JarEntry file : archive.content()) {
      left.remove(file.getName());
      cover(file);
    }
    for (String name : left) {
      if (!archive.hasExactly(name) && !digests(attributes(name)).isEmpty()) {
        dropDigests(name, "lacks " + Name.printable(name) + ", which its manifest lists");
      }
    }
  }

  /** Java merges the sections of one name, as build tools that join manifests write them. */
  private void add(String name, Section section) {
    Section first = named.get(name);
    if (first == null) {
      named.put(name, section);
      return;
    }
    Attributes added = attributes(name, section);
    boolean mergeable = !signed && first.lines().length() <= MAX_MERGED;
    if (mergeable && added.equals(attributes(name))) {
      return;
    }
    if (!mergeable || !Collections.disjoint(attributes(name).keySet(), added.keySet())) {
      throw archive.refused(
          "has two manifest sections for " + Name.printable(name), "merge them into one");
    }
    named.put(
        name, new Section(first.lines() + section.attributes().collect(Collectors.joining()), END));
  }

  private Attributes attributes(String name) {
    Section section = named.get(name);
    return section == null ? new Attributes() : attributes(name, section);
  }

  private Attributes attributes(String name, Section section) {
    return Objects.requireNonNull(parse(END + section.text()).getAttributes(name));
  }

  /**
   * @param why the cause of the refusal if a signature vouches for those digests
   */
  private void dropDigests(String name, String why) {
    if (signed) {
      throw archive.refused(why, "fetch it again, or " + UNSIGN);
    }
    outdated.add(name);
    String kept =
        Objects.requireNonNull(named.remove(name))
            .attributes()
            .filter(header -> !DIGEST_HEADER.matcher(header).lookingAt())
            .collect(Collectors.joining());
    if (!kept.isEmpty()) {
      named.put(name, new Section(header("Name", name) + kept, END));
    }
  }

  private List<Section> split(String text) {
    List<Section> sections = new ArrayList<>();
    Matcher line = LINE.matcher(text);
    int start = 0;
    for (int at = 0; at < text.length(); at = line.end()) {
      if (!line.region(at, text.length()).lookingAt()) {
        throw archive.refused(
            "has a manifest whose last line has no line break, so that Java ignores it",
            "add the line break");
      }
      if (line.group(1).isEmpty()) {
        if (at > start || sections.isEmpty()) {
          sections.add(new Section(text.substring(start, at), line.group(2)));
        }
        start = line.end();
      }
    }
    if (start < text.length()) {
      sections.add(new Section(text.substring(start), END));
    }
    return sections.isEmpty()
        ? List.of(new Section(header("Manifest-Version", "1.0"), END))
        : sections;
  }

  private Manifest parse(String text) {
    try {
      return new Manifest(new ByteArrayInputStream(latin1(text)));
    } catch (IOException | IllegalArgumentException e) {
      throw archive.refused(
          "has a damaged manifest (%s, in the section that begins with '%s')"
              .formatted(
                  Printable.cause(e), Name.printable(text.strip().lines().findFirst().orElse(""))),
          CORRECT);
    }
  }

  /** Checks the digests that the manifest has for an entry, and adds the one that it lacks. */
  private void cover(JarEntry entry) throws IOException {
    String name = entry.getName();
    Map<String, String> stated = digests(attributes(name));
    if (!hasDigests(entry, stated)) {
      dropDigests(
          name,
          "was changed: " + Name.printable(name) + " does not have the digest in its manifest");
      stated = Map.of();
    }
    if (!stated.containsKey(hash)) {
      altered |= named.containsKey(name);
      otherHashes.addAll(stated.keySet());
      Section before = named.getOrDefault(name, new Section(header("Name", name), END));
      String digest = header(hash + DIGEST, archive.digest(entry, DocumentDigests.digest(hash)));
      named.put(name, new Section(before.lines() + digest, END));
    }
  }

  private boolean hasDigests(JarEntry entry, Map<String, String> stated) throws IOException {
    for (Map.Entry<String, String> one : stated.entrySet()) {
      try {
        if (!archive
            .digest(entry, MessageDigest.getInstance(one.getKey()))
            .equals(one.getValue())) {
          return false;
        }
      } catch (NoSuchAlgorithmException unknown) {
        // Verifiers ignore such a digest too.
      }
    }
    return true;
  }

  /** Returns the digests in a section, by the name of the hash function. */
  private static Map<String, String> digests(Attributes attributes) {
    Map<String, String> found = new HashMap<>();
    attributes.forEach((key, value) -> {
      String name = key.toString().toUpperCase(Locale.ROOT);
      if (name.endsWith("-DIGEST")) {
        found.put(name.substring(0, name.length() - DIGEST.length()), value.toString());
      }
    });
    return found;
  }

  /** Returns true if a section of the original changed, which breaks an earlier signature. */
  boolean altersSections() {
    return altered;
  }

  /** Returns the hash functions in the sections that changed. */
  Set<String> otherHashes() {
    return otherHashes;
  }

  /** Returns the names whose digests were dropped, because the entry has changed or is gone. */
  List<String> outdated() {
    return outdated;
  }

  /** Returns true if both describe the same entries with the same attributes. */
  boolean saysTheSameAs(JarManifest other) {
    return comparable().equals(other.comparable());
  }

  /** Returns the manifest without the digests under other hash functions. */
  private Manifest comparable() {
    Manifest all = parse(text());
    for (Attributes section : all.getEntries().values()) {
      digests(section).keySet().stream()
          .filter(name -> !name.equals(hash))
          .forEach(name -> section.remove(new Attributes.Name(name + DIGEST)));
    }
    return all;
  }

  byte[] manifest() {
    return bounded(text());
  }

  byte[] signatureFile() {
    StringBuilder out = new StringBuilder(SIGNATURE_FILE_START);
    out.append(header(hash + "-Digest-Manifest", digest(manifest())));
    out.append(header(hash + "-Digest-Manifest-Main-Attributes", digest(latin1(main.text()))));
    out.append(END);
    named.forEach((name, section) ->
        out.append(header("Name", name))
            .append(header(hash + DIGEST, digest(latin1(section.text()))))
            .append(END));
    return bounded(out.toString());
  }

  private String text() {
    return main.text() + named.values().stream().map(Section::text).collect(Collectors.joining());
  }

  private byte[] bounded(String text) {
    if (text.length() > Archive.MAX_METADATA) {
      throw archive.refused(
          "has so many entries that Java would not read its signature", "split it");
    }
    return latin1(text);
  }

  private String digest(byte[] bytes) {
    return Base64.getEncoder().encodeToString(DocumentDigests.hash(hash, bytes).toByteArray());
  }

  private static byte[] latin1(String text) {
    return text.getBytes(StandardCharsets.ISO_8859_1);
  }

  /** Returns a header in UTF-8, folded between characters into lines of at most 72 bytes. */
  private static String header(String name, String value) {
    StringBuilder out = new StringBuilder();
    int used = 0;
    for (int point : (name + ": " + value).codePoints().toArray()) {
      byte[] bytes = Character.toString(point).getBytes(StandardCharsets.UTF_8);
      if (used + bytes.length > LINE_BYTES) {
        out.append(END).append(' ');
        used = 1;
      }
      out.append(new String(bytes, StandardCharsets.ISO_8859_1));
      used += bytes.length;
    }
    return out.append(END).toString();
  }
}
