package io.countersign.admin.internal.signing;

import com.typesafe.config.ConfigObject;
import com.typesafe.config.ConfigValue;
import io.countersign.admin.AdminException;
import io.countersign.client.FileFormat;
import io.countersign.client.FormatException;
import io.countersign.client.internal.format.FormatOptions;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.client.internal.formats.RawSubject;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.internal.text.Causes;
import io.countersign.protocol.thresholdrsa.SignatureAlgorithm;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.stream.Stream;

/** Reads a {@link SigningList} from HOCON, and refuses any setting that would have no effect. */
final class SigningListReader extends SettingsReader {
  private static final List<String> SETTINGS =
      List.of("from", "to", "evidence", "signed-paths", "console", "after", "except", "sign");
  private static final List<String> OF_EVERY_RULE =
      List.of("files", "except", "result", "as", "key", "scheme", "hash");
  private static final Set<String> FLAGS =
      Set.of("pem", "no-attributes", "add-signature", "binary", "bundle");
  private static final String EXAMPLE = "{ files = \"*.rpm\", as = rpm, key = main }";

  SigningListReader(Path file) {
    super(file);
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

  private Optional<String> flag(ConfigObject rule, String name) {
    return switch (word(rule, name).orElse("false")) {
      case "true", "yes", "on" -> Optional.of("true");
      case "false", "no", "off" -> Optional.empty();
      default -> throw mistake(line(rule, name), "'" + name + "' is true or false");
    };
  }
}
