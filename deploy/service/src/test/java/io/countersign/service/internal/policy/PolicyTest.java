package io.countersign.service.internal.policy;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.countersign.deploy.config.ConfigException;
import io.countersign.service.internal.ServiceException;
import java.io.IOException;
import java.nio.charset.Charset;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;
import java.util.Set;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;
import org.junit.jupiter.params.ParameterizedTest;
import org.junit.jupiter.params.provider.CsvSource;

class PolicyTest {
  private static final String TEXT =
      """
      domain = main
      serial = 7
      groups { billing = ["local:billing", "group:ldap:billers"] }
      types { invoice { max-size = 1 KiB }, order { form = json } }
      labels {
        invoices { mechanism = A256CBC-HS512, former-mechanisms = [A256GCM] }
        old { mechanism = A256GCM }
        other { mechanism = ECDH-ES, exportable = true }
      }
      rules = [
        { who = billing, op = encrypt, from = billing, to = archive, type = invoice, label = invoices }
        { who = "local:archive", op = decrypt, from = billing, to = archive, type = invoice
          label = invoices, former-labels = [old] }
        { who = "cert:gate", op = translate, from = billing, via = archive, to = partner, type = invoice
          incoming { label = invoices }, outgoing { label = other } }
      ]
      roles { auditor = billing } # "quoted" { comment = 1, comment = 2
      """;
  private static final Policy POLICY = PolicyReader.parse(TEXT);
  private static final Caller BILLING = Caller.named("local:billing");

  private static Sentence invoice(Operation op, String from, String to) {
    return new Sentence(op, from, to, "invoice");
  }

  @Test
  void onlyTheStatedCallersOperationsAndDirectionsAreAllowed() {
    List<String> names = List.of("billing", "archive", "partner");
    int allowed = 0;
    for (String caller : List.of("local:billing", "ldap:billing", "local:archive", "cert:gate")) {
      for (Operation op : Operation.values()) {
        for (String from : names) {
          for (String to : names) {
            allowed += POLICY.find(Caller.named(caller), invoice(op, from, to)).isPresent() ? 1 : 0;
          }
        }
      }
    }
    assertThat(allowed).isEqualTo(3);
    assertThat(POLICY.decide(BILLING, invoice(Operation.ENCRYPT, "billing", "archive")).line())
        .isEqualTo(11);
    assertThatThrownBy(
            () -> POLICY.decide(BILLING, invoice(Operation.DECRYPT, "billing", "archive")))
        .isInstanceOfSatisfying(ServiceException.class, e -> assertThat(e.status()).isEqualTo(403))
        .hasMessageNotContaining("local:archive");
  }

  @Test
  void aModulesGroupIsNotACallersName() {
    Caller member = new Caller("ldap:ada", Set.of("ldap:billers"), 1);
    assertThat(POLICY.rolesOf(member)).containsExactly(Role.AUDITOR);
    assertThat(POLICY.rulesOf(member)).hasSize(1);
    assertThat(POLICY.rulesOf(Caller.named("ldap:billers"))).isEmpty();
    assertThat(POLICY.rulesOf(new Caller("ldap:x", Set.of("local:billing"), 1))).isEmpty();
  }

  @Test
  void incomingDataMayUseOnlyListedLabelsAndMechanisms() {
    Protection in =
        POLICY
            .decide(Caller.named("local:archive"), invoice(Operation.DECRYPT, "billing", "archive"))
            .incoming()
            .orElseThrow();
    assertThat(in.accepts("invoices", Mechanism.A256GCM)).isTrue();
    assertThat(in.accepts("old", Mechanism.A256GCM)).isTrue();
    assertThat(in.accepts("old", Mechanism.A256CBC_HS512)).isFalse();
    assertThat(in.accepts("other", Mechanism.ECDH_ES)).isFalse();
  }

  @Test
  void translateHasTwoSides() {
    Decision both =
        POLICY.decide(
            Caller.named("cert:gate"), invoice(Operation.TRANSLATE, "billing", "partner"));
    assertThat(both.sides())
        .extracting(side -> side.from() + ">" + side.to() + ":" + side.key())
        .containsExactly("billing>archive:invoices", "archive>partner:other");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      quoteCharacter = '`',
      textBlock =
          """
          op = encrypt | op = encrpyt | line 11: unknown op 'encrpyt': did you mean 'encrypt'?
          who = billing | who = biling | line 11: unknown group 'biling': did you mean 'billing'?
          exportable | exportble | line 8: unknown setting 'exportble': did you mean 'exportable'?
          ECDH-ES | PIN-BLOCK | line 8: 'PIN-BLOCK' is a payment mechanism
          ECDH-ES | HS256 | line 15: label other is for mac (HS256), so it cannot translate
          = [A256GCM] | = [HS256] | line 6: all mechanisms of invoices must be for encryption
          , outgoing { label = other } | `` | line 14: outgoing is missing
          serial = 7 | serial = 7.5 | line 2: serial must be a whole number
          serial = 7 | serial = 7, "serial" = 8 | line 2: serial is given twice
          roles { | labels.old.exportable = true, roles { | line 17: 'labels.old.exportable' is not
          roles { | labels { new { mechanism = HS256 } }, roles { | line 17: labels is given twice
          label = invoices } | label = invoices } { label = old } | line 11: two blocks would be merged
          old { | very old { | line 7: 'very old' is not a name
          roles { | labels.new key { mechanism = HS256 }, roles { | line 17: 'labels.new key' is not
          serial = 7 | serial = ${SERIAL} | it refers to other values
          serial = 7 | include "more.conf" | include
          local:billing | local:bill\u200bing | line 3: remove the invisible character U+200B
          local:billing | local:* | line 3: 'local:*' must be one exact name
          local:billing | billing | line 3: 'billing' needs the prefix
          1 KiB | 1 KiB, min-size = 2 KiB | line 4: min-size is larger
          form = json | form = json, max-size = 2 MiB | line 4: a form is checked up to 1 MiB
          exportable = true | cache = 5 | line 8: cache needs a unit
          op = decrypt | op = [encrypt, decrypt], managed = false | unmanaged data names no label
          op = encrypt | op = decrypt | line 12: line 11 allows 'decrypt invoice from billing to archive' on other
          op = encrypt | op = encrypt, managed = false | line 12: label invoices is also used on line 11
          invoice, label = invoices | invoice, ring-key = main | line 11: a ring key can only sign
          who = billing | who = [] | line 11: who is empty
          who = billing | who = null | line 11: who must be
          """)
  void aMistakeIsNamedWithItsLine(String good, String bad, String message) {
    int at = TEXT.indexOf(good);
    String text = TEXT.substring(0, at) + bad + TEXT.substring(at + good.length());
    assertThatThrownBy(() -> PolicyReader.parse(text))
        .isInstanceOf(ConfigException.class)
        .hasMessageContaining(message);
  }

  @Test
  void theTextDoesNotDependOnHowTheFileWasSaved(@TempDir Path folder) throws IOException {
    Path file = folder.resolve("policy.conf");
    for (Charset charset : List.of(StandardCharsets.UTF_8, StandardCharsets.UTF_16LE)) {
      Files.writeString(file, "\uFEFF" + TEXT.replace("\n", "\r\n"), charset);
      assertThat(PolicyReader.text(file)).isEqualTo(TEXT);
    }
    Files.writeString(file, TEXT + "#\n".repeat(128 * 1024));
    assertThatThrownBy(() -> PolicyReader.parse(PolicyReader.text(file)))
        .hasMessageContaining("more than 262144");
  }

  @Test
  void aSignedPolicyWithRequireDataIsStillRead() {
    for (String line : List.of("require-data = true\n", "require-data = false\n")) {
      assertThat(PolicyReader.parse(line + ExamplePolicy.text("a", "b")).domain()).isEqualTo("a");
    }
  }

  @Test
  void outputThatNobodyCanOpenIsAWarning() {
    assertThat(Consistency.warnings(PolicyReader.parse(ExamplePolicy.text("a", "b")))).isEmpty();
    String keyless = ExamplePolicy.text("a", Optional.empty(), "operator");
    assertThat(Consistency.warnings(PolicyReader.parse(keyless))).isEmpty();
    assertThat(keyless.lines().filter(line -> line.contains("ring-key")))
        .containsExactly("  #   ring-key = KEY, mechanism = RS256 }");
    String text = TEXT.replace("invoice, label = invoices", "invoice, label = other");
    assertThat(Consistency.warnings(PolicyReader.parse(text)))
        .containsExactly(
            "line 11: no rule accepts the output of 'encrypt invoice from billing to archive'");
  }

  @Test
  void aChangeThatStrandsExistingDataIsAWarning() {
    String kept =
        TEXT.replace(
            "A256CBC-HS512, former-mechanisms = [",
            "ECDH-ES, former-mechanisms = [A256CBC-HS512, ");
    assertThat(Consistency.losses(POLICY, PolicyReader.parse(kept))).isEmpty();
    assertThat(
            Consistency.losses(
                POLICY, PolicyReader.parse(TEXT.replace("A256CBC-HS512", "ECDH-ES"))))
        .singleElement()
        .asString()
        .startsWith("existing invoice data from billing to archive under invoices (A256CBC-HS512)");
  }

  @Test
  void aRingKeyThatSignsBareDataCouldForgeManagedData() {
    String rule = "{ who = billing, op = sign, from = a, to = b, ring-key = main, type = ";
    String rules = "rules = [" + rule + "order }, " + rule + "invoice, managed = false }";
    assertThatThrownBy(() -> PolicyReader.parse(TEXT.replace("rules = [", rules)))
        .hasMessageContaining("ring key main is also used on line 10");
  }

  @Test
  void aDenialIsExplainedByTheClosestRules() {
    assertThat(
            Explanation.of(POLICY, BILLING, invoice(Operation.DECRYPT, "billing", "archive"))
                .reasons())
        .containsExactly(
            "line 11 lets this caller encrypt invoice from billing to archive",
            "line 12 is only for local:archive");
    assertThat(
            Explanation.of(POLICY, BILLING, invoice(Operation.ENCRYPT, "archive", "billing"))
                .reasons())
        .singleElement()
        .asString()
        .startsWith("line 11 allows only the opposite direction");
  }

  @ParameterizedTest
  @CsvSource(
      delimiter = '|',
      textBlock =
          """
          JSON | {"a":1} | {"a":1}2
          JSON | [1] | [1
          DIGITS | 0123 | 01a3
          BYTES | 12345678 | 123456789
          TEXT | ab | a
          """)
  void dataMustFitItsType(DataType.Form form, String good, String bad) {
    DataType type = new DataType("t", form, 2, 8);
    type.check(good.getBytes(StandardCharsets.UTF_8));
    assertThatThrownBy(() -> type.check(bad.getBytes(StandardCharsets.UTF_8)))
        .isInstanceOf(ServiceException.class);
  }
}
