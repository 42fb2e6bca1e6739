package io.countersign.admin.internal.signing;

import com.typesafe.config.ConfigList;
import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import com.typesafe.config.ConfigValueType;
import io.countersign.admin.AdminException;
import io.countersign.admin.AdminException.Reason;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.deploy.config.internal.Hocon;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.InvalidPathException;
import java.nio.file.Path;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeSet;
import java.util.function.Consumer;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/** Reads a {@link SigningList} from HOCON, and refuses any setting that would have no effect. */
final class SigningListReader {
  private static final List<String> SETTINGS =
      List.of("from", "to", "evidence", "signed-paths", "console", "after", "except", "sign");
  private static final List<String> OF_EVERY_RULE =
      List.of("files", "except", "result", "as", "key", "scheme", "hash");
  private static final Set<String> FLAGS =
      Set.of("pem", "no-attributes", "add-signature", "binary", "bundle");
  private static final String EXAMPLE = "{ files = \"*.rpm\", as = rpm, key = main }";

  /** A setting's name as group 1, or else quoted text, a comment, a word or a brace. */
  private static final Pattern TOKEN =
      Pattern.compile(
          "\"?([\\w-]++)\"?\\s*+[=:]|\"\"\"(?s:.*?)\"\"\"|\"(?:[^\"\\\\]++|\\\\.)*+\"|(?:#|//)[^\\n]*+|[\\w-]++|[{}]");

  private final Path file;

  SigningListReader(Path file) {
    this.file = file;
  }

  SigningList read() {
    ConfigObject root = parse();
    // Lists of earlier releases chose the layout of their evidence. Verifying finds either.
    requireKnown(root.withoutKey("one-evidence-file"), SETTINGS, "a signing list");
    List<SigningList.Rule> rules = values(root, "sign").stream().map(this::rule).toList();
    if (rules.isEmpty()) {
      throw unusable("it names no files: add sign = [ " + EXAMPLE + " ]");
    }
    return new SigningList(
        file,
        path(root, "from").orElse(Path.of("")),
        path(root, "to").orElse(Path.of("signed")),
        evidence(root),
        values(root, "console").stream().map(this::console).toList(),
        path(root, "after").map(other -> receiptOf(other, root)),
        !root.containsKey("signed-paths") || flag(root, "signed-paths").isPresent(),
        patterns(root, "except"),
        rules);
  }

  private ConfigObject parse() {
    Consumer<String> fail =
        why -> {
          throw unusable(why);
        };
    String text = Hocon.text(file, fail).orElseThrow();
    if (text.indexOf('\ufffd') >= 0) {
      throw mistake(lineAt(text, text.indexOf('\ufffd')), "save the file as UTF-8");
    }
    if (text.contains("${")) {
      throw mistake(
          lineAt(text, text.indexOf("${")), "${...} is not expanded: write the value or a pattern");
    }
    ConfigObject root =
        Hocon.parse(text, "line", fail, why -> fail.accept(why.replaceFirst("^line:", "line")))
            .root();
    requireEachOnce(text);
    return root;
  }

  /** Refuses a repeated setting, of which HOCON keeps only the last: files would go unsigned. */
  private void requireEachOnce(String text) {
    Deque<Set<String>> open = new ArrayDeque<>();
    open.push(new HashSet<>());
    Matcher token = TOKEN.matcher(text);
    while (token.find()) {
      if (token.group().equals("{")) {
        open.push(new HashSet<>());
      } else if (token.group().equals("}") && open.size() > 1) {
        open.pop();
      } else if (token.group(1) != null && !open.element().add(token.group(1))) {
        throw mistake(
            lineAt(text, token.start()), "'" + token.group(1) + "' is set twice: set it once");
      }
    }
  }

  private static int lineAt(String text, int index) {
    return 1 + (int) text.chars().limit(index).filter(c -> c == '\n').count();
  }

  private Path evidence(ConfigObject root) {
    return path(root, "evidence").orElse(Path.of("evidence"));
  }

  private ListReceipt receiptOf(Path other, ConfigObject root) {
    SigningListReader reader = new SigningListReader(other);
    try {
      ListReceipt receipt = new ListReceipt(other, reader.evidence(reader.parse()));
      if (receipt.byName().equals(new ListReceipt(file, evidence(root)).byName())) {
        throw unusable("the previous round needs a list of another name");
      }
      return receipt;
    } catch (AdminException e) {
      throw mistake(line(root, "after"), Causes.of(e));
    }
  }

  private String console(ConfigValue value) {
    String address = text(value, "console").replaceFirst("/$", "");
    if (!address.matches("https?://[\\w.:\\[\\]-]+")) {
      throw mistake(line(value), "give the console's address, such as \"https://host:8443\"");
    }
    return address;
  }

  private SigningList.Rule rule(ConfigValue value) {
    if (!(value instanceof ConfigObject rule)) {
      throw mistake(line(value), "write a rule as " + EXAMPLE);
    }
    String name = word(rule, "as").orElse(RawSubject.FORMAT);
    Set<String> parameters = parameters(name, line(rule, "as"));
    requireKnown(
        rule,
        Stream.concat(OF_EVERY_RULE.stream(), parameters.stream().sorted()).toList(),
        "a rule for the format " + name);
    Map<String, Integer> patterns = patterns(rule, "files");
    Optional<String> key = setting(rule, "key");
    if (patterns.isEmpty() || key.isEmpty()) {
      throw mistake(line(rule), "a rule needs 'files' and 'key', as in " + EXAMPLE);
    }
    FileFormat format = FileFormat.named(name);
    for (String option : parameters) {
      Optional<String> given = FLAGS.contains(option) ? flag(rule, option) : setting(rule, option);
      if (given.isPresent() && !option.equals(FormatOptions.CERTIFICATE)) {
        format = format.withOption(option, given.get());
      }
    }
    return new SigningList.Rule(
        line(rule),
        patterns,
        patterns(rule, "except"),
        result(rule),
        key.get(),
        name.equals(RawSubject.FORMAT) ? Optional.empty() : Optional.of(format),
        algorithm(rule),
        path(rule, FormatOptions.CERTIFICATE));
  }

  private Map<String, Integer> patterns(ConfigObject object, String name) {
    Map<String, Integer> patterns = new LinkedHashMap<>();
    values(object, name).forEach(one -> patterns.put(text(one, name), line(one)));
    return patterns;
  }

  private Optional<String> result(ConfigObject rule) {
    Optional<String> result = setting(rule, "result");
    String sample = result.orElse(SigningList.NAME).replace(SigningList.NAME, "a");
    if (!sample.matches("[^/\\\\{}*?:<>|\"\\p{Cc}]+") || sample.matches(" .*|.*[. ]")) {
      throw mistake(
          line(rule, "result"),
          "'result' is a file name without a directory, such as \"{name}.new.asc\"");
    }
    if (sample.endsWith(".evidence")) {
      throw mistake(line(rule, "result"), "only evidence ends in .evidence: change 'result'");
    }
    return result;
  }

  private Set<String> parameters(String format, int line) {
    try {
      return format.equals(RawSubject.FORMAT)
          ? Set.of()
          : FormatSigning.checked(FileFormat.named(format)).parameters();
    } catch (FormatException e) {
      throw mistake(line, e.getMessage() + " and raw");
    }
  }

  private Optional<SignatureAlgorithm> algorithm(ConfigObject rule) {
    if (!rule.containsKey("scheme") && !rule.containsKey("hash")) {
      return Optional.empty();
    }
    String scheme = word(rule, "scheme").orElse("pkcs1-v1_5");
    String hash = word(rule, "hash").orElse("sha256").replace("-", "");
    if (!Set.of("pkcs1-v1_5", "pss").contains(scheme)) {
      throw mistake(line(rule, "scheme"), "'scheme' is pkcs1-v1_5 or pss");
    }
    for (SignatureAlgorithm one : KeyType.RSA.algorithms()) {
      if (one.isPss() == scheme.equals("pss")
          && one.hashAlgorithm().replace("-", "").equalsIgnoreCase(hash)) {
        return Optional.of(one);
      }
    }
    throw mistake(line(rule, "hash"), "'hash' is sha256, sha384 or sha512");
  }

  private void requireKnown(ConfigObject object, List<String> known, String what) {
    for (String name : new TreeSet<>(object.keySet())) {
      if (!known.contains(name)) {
        throw mistake(
            line(object, name),
            "%s has no setting '%s': use %s"
                .formatted(what, Name.printable(name), String.join(", ", known)));
      }
    }
  }

  /** Returns the elements of a list. One text may stand for a list of one. */
  private List<ConfigValue> values(ConfigObject object, String name) {
    ConfigValue value = object.get(name);
    if (value instanceof ConfigObject) {
      throw mistake(line(value), "write %s = [ ... ], with square brackets".formatted(name));
    }
    return value instanceof ConfigList list ? list : Optional.ofNullable(value).stream().toList();
  }

  private Optional<String> flag(ConfigObject rule, String name) {
    return switch (word(rule, name).orElse("false")) {
      case "true", "yes", "on" -> Optional.of("true");
      case "false", "no", "off" -> Optional.empty();
      default -> throw mistake(line(rule, name), "'" + name + "' is true or false");
    };
  }

  private Optional<Path> path(ConfigObject object, String name) {
    try {
      return setting(object, name).map(text -> Path.of(text).normalize());
    } catch (InvalidPathException e) {
      throw mistake(line(object, name), "'" + name + "' is not a path: " + e.getReason());
    }
  }

  private Optional<String> word(ConfigObject object, String name) {
    return setting(object, name).map(text -> text.toLowerCase(Locale.ROOT));
  }

  private Optional<String> setting(ConfigObject object, String name) {
    return Optional.ofNullable(object.get(name)).map(value -> text(value, name));
  }

  private String text(ConfigValue value, String name) {
    boolean single =
        !Set.of(ConfigValueType.LIST, ConfigValueType.OBJECT, ConfigValueType.NULL)
            .contains(value.valueType());
    String text = single ? value.atKey("value").getString("value") : "";
    if (text.isEmpty() || (text.startsWith("'") && text.endsWith("'"))) {
      throw mistake(line(value), "'" + name + "' takes a text between double quotation marks");
    }
    return text;
  }

  private static int line(ConfigObject object, String name) {
    return line(object.getOrDefault(name, object));
  }

  private static int line(ConfigValue value) {
    return value.origin().lineNumber();
  }

  private AdminException mistake(int line, String what) {
    return SigningList.mistake(file, line, Reason.LOCAL, what);
  }

  private AdminException unusable(String why) {
    return new AdminException(Reason.LOCAL, "cannot use " + file + ": " + why);
  }
}
