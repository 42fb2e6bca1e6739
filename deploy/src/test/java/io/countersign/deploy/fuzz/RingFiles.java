package io.countersign.deploy.fuzz;

import io.countersign.admin.internal.approving.card.ConsentParts;
import io.countersign.admin.internal.backup.BackupParts;
import io.countersign.agent.CardException;
import io.countersign.agent.PinFile;
import io.countersign.deploy.ceremony.TranscriptFile;
import io.countersign.deploy.cli.internal.member.MemberParts;
import io.countersign.deploy.client.internal.HeldAt;
import io.countersign.deploy.client.internal.HeldFiles;
import io.countersign.deploy.client.internal.Invitation;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.FurtherKeysReader;
import io.countersign.deploy.config.NotifyConfig;
import io.countersign.deploy.config.RulesFile;
import io.countersign.deploy.config.internal.ConnectionFile;
import io.countersign.deploy.config.internal.EnrolmentFile;
import io.countersign.deploy.notify.internal.WebhookSecret;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.testing.TestRing;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;

/** Fuzzes the files that operators, custodians and approvers write or pass to each other. */
final class RingFiles {
  private static final String NOTIFY =
      """
      webhook = "https://chat.example.org/hook"
      slack = "https://slack.example.org/hook", reminders = false
      consoles { agents-1 = "https://console.example.org", ada = "http://localhost:8080" }
      mail {
        server { host = "smtp.example.org", port = 587 }
        from = "Signing ring <ring@example.org>"
        to { ada = "ada@example.org" }
      }
      """;
  private static final String RULES =
      """
      version = 1
      rules = [ { requesters = [build], keys = [main], purposes = [document], names = ["app-*"], per-hour = 20 } ]
      """;

  private RingFiles() {}

  static Map<String, Entry> parts() throws Exception {
    Ring ring = People.RING;
    Map<String, Entry> parts = new HashMap<>(BackupParts.parts());
    parts.putAll(MemberParts.parts());
    String connection =
        ConnectionFile.of(
                ring,
                List.of(
                    new ClientConfig.Coordinator(
                        TestRing.COORDINATOR, new Endpoint("a.example", 8443))))
            .text();
    parts.put(
        "connection",
        settings(
            file -> {
              ConnectionFile read = ConnectionFile.read(file);
              Part.same(read, ConnectionFile.read(ScratchFile.holding(Scene.utf8(read.text()))));
            },
            connection));
    parts.put("notify", settings(NotifyConfig::read, NOTIFY));
    parts.put("unlock-consents", ConsentParts.file());
    parts.put(
        "pin-file",
        Part.file(Form.TEXT, PinFile::read, Scene.utf8("123456\r\n"))
            .refusing(CardException.class));
    parts.put("webhook-secret", webhookSecret());
    parts.put("rules", settings(RulesFile::read, RULES));
    parts.put(
        "further-keys",
        settings(
            file -> FurtherKeysReader.read(file, ring, "00".repeat(16), Scene.NOW),
            """
            version = 2
            ring = %s
            lead = device-1
            keys = [ { name = ca, purposes = [ x509, crl ], bits = 3072, threshold = 2, quorum = 2, modes = [ parallel ], devices = [ device-1, device-2, device-3 ] } ]
            """
                .formatted(ring.name())));
    parts.put(
        "enrolment-file",
        Part.file(
                Form.TEXT,
                EnrolmentFile::read,
                Files.readAllBytes(ExampleFiles.of("people/ada.enrol")))
            .refusing(ConfigException.class, EvidenceException.class));
    parts.put(
        "invitation",
        Part.file(
                Form.JSON,
                Invitation::read,
                HeldFiles.encode(
                    Invitation.of(
                        ring.genesis().hex(),
                        HeldAt.of(ring, KeyStores.NODE, "a.example:7443"),
                        "ada",
                        "code")))
            .refusing(CardException.class));
    parts.put(
        "transcript",
        Part.file(
                Form.LINES,
                file -> TranscriptFile.read(file, true),
                Scene.utf8(
                    new String(Plans.good("machines.conf").octets(), StandardCharsets.UTF_8)
                        + "\na line\n"))
            .refusing(EvidenceException.class, IOException.class));
    return parts;
  }

  private static Part webhookSecret() throws IOException {
    Path folder = ScratchFile.folder("webhook");
    ScratchFile.remove(folder);
    WebhookSecret.of(folder);
    Path file = folder.resolve("webhook.secret");
    return Part.of(
            Form.TEXT,
            bytes -> {
              Files.write(file, bytes);
              WebhookSecret.of(folder);
            },
            Files.readAllBytes(file))
        .refusing(IOException.class);
  }

  private static Part settings(Part.Parser<Path> parser, String sample) {
    return Part.file(Form.TEXT, parser, Scene.utf8(sample))
        .refusing(ConfigException.class)
        .upTo(256 * 1024);
  }
}
