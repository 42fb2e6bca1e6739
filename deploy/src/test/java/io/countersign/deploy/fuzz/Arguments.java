package io.countersign.deploy.fuzz;

import io.countersign.agent.CardException;
import io.countersign.agent.internal.CardLocation;
import io.countersign.client.ca.CaParts;
import io.countersign.client.ca.internal.Serials;
import io.countersign.client.internal.CallProof;
import io.countersign.client.internal.ClientSettings;
import io.countersign.client.internal.cms.AuthorityUrlParts;
import io.countersign.client.internal.http.ProxyParts;
import io.countersign.client.internal.jca.ProviderParts;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.Site;
import io.countersign.protocol.evidence.MachineRule;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Purposes;
import io.countersign.protocol.evidence.internal.NameRule;
import io.countersign.protocol.evidence.internal.key.KeyType;
import io.countersign.protocol.evidence.internal.limits.Bound;
import io.countersign.protocol.internal.licence.Version;
import io.countersign.protocol.internal.text.MarkedText;
import io.countersign.protocol.internal.x509.RevokedEntry;
import io.countersign.protocol.time.internal.Durations;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.InvalidPathException;
import java.time.temporal.ChronoUnit;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.function.Function;

/** Fuzzes the values of options and settings. */
final class Arguments {
  /** Each file that it names is the scratch file itself. */
  private static final String CLIENT =
      """
      version = 1, requester = ci, identity = input
      record { file = input, sha256 = "ab", state { file = input, sha256 = "cd" } }
      api = [ { coordinator = one, host = "a.test", port = 7443 } ]
      tls { keystore = input, passphrase-file = input }
      """;

  private Arguments() {}

  static Map<String, Entry> parts() {
    Map<String, Entry> parts = new HashMap<>(CaParts.names());
    parts.put(
        "duration",
        value(
            text -> Durations.parse(text, ChronoUnit.SECONDS),
            Durations::text,
            "90",
            "1.5h",
            "-2 weeks 3 days 4ms"));
    parts.put(
        "endpoint", value(Endpoint::parse, Endpoint::toString, "example.org:80", "[::1]:7000"));
    parts.put(
        "name-rule",
        value(
            NameRule::parse,
            NameRule::text,
            "dns:example.org",
            "email:a@example.org",
            "uri:example.org",
            "ip:10.0.0.0/8",
            "ip:2001:db8::/32",
            "subject:C=DE,O=Example",
            "subject:CN=#0c0161"));
    for (Bound bound : List.of(Bound.MAX_LIFETIME, Bound.MAX_PATH_LENGTH)) {
      parts.put(bound.label(), value(bound::parse, bound::text, bound.text(9)));
    }
    parts.put(
        "serial",
        value(
            text -> Serials.typed(text).value(),
            serial -> serial.toString(16),
            "serial=0A1B",
            "01:02:03"));
    parts.put(
        "version",
        Part.text(
            text -> new Version(text).isOlderThan(new Version("1.2-rc.1")), "1.2.3", "1.2-rc.2"));
    parts.put(
        "purposes",
        Part.text(Purposes::ofField, "document", Purposes.of(List.of("x509", "crl")).field())
            .refusing(IllegalArgumentException.class));
    parts.put("jca-argument", ProviderParts.argument());
    parts.put("name", Part.text(text -> Name.require("key", text), "main-2"));
    parts.put(
        "name-pattern",
        Part.text(
            pattern ->
                new MachineRule(List.of(), List.of(), List.of(), List.of(pattern), 0)
                    .allowsName("a".repeat(100) + ".jar"),
            "*.jar",
            "a?a*a*b"));
    parts.put(
        "card-location",
        Part.text(
                text -> CardLocation.parse(text),
                "ada.card",
                "pkcs11:token=a%20b;object=c?module-path=/lib/a.so")
            .refusing(CardException.class, InvalidPathException.class));
    parts.put(
        "call-proof", Part.text(CallProof::counter, CallProof.of("ab".repeat(32), 7)).refusing());
    parts.put(
        "text-file",
        Part.of(
                Form.OCTETS,
                bytes -> MarkedText.toUtf8("sample", bytes),
                Scene.DOCUMENT,
                "a\r\nb".getBytes(StandardCharsets.UTF_16))
            .refusing(IOException.class));
    parts.put("proxy", ProxyParts.variable());
    parts.put("timestamp-url", AuthorityUrlParts.redirected());
    parts.put(
        "key-type",
        Part.text(KeyType::parse, "ed25519", "rsa").refusing(IllegalArgumentException.class));
    parts.put(
        "site",
        Part.text(
                text -> Site.parse("east", text, true).seats(),
                "A.test:7200, 192.0.2.1",
                "[2001:db8::1]:7200")
            .refusing(IllegalArgumentException.class));
    parts.put("revoked-entry", value(RevokedEntry::parse, RevokedEntry::text, "0a1b:1700000000:1"));
    parts.put(
        "client-settings",
        Part.file(Form.TEXT, ClientSettings::read, Scene.utf8(CLIENT)).refusing(IOException.class));
    return parts;
  }

  private static <T> Part value(
      Function<String, T> parser, Function<T, String> writer, String... samples) {
    return Part.text(
            text -> {
              T value = parser.apply(text);
              Part.same(value, parser.apply(writer.apply(value)));
            },
            samples)
        .refusing(IllegalArgumentException.class);
  }
}
