package io.countersign.admin.internal.setup;

import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.deploy.config.internal.SetupBlock;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.limits.FormatGroup;
import java.io.IOException;
import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import org.bouncycastle.asn1.x500.style.BCStyle;
import org.bouncycastle.openssl.PEMParser;
import org.bouncycastle.pkcs.PKCS10CertificationRequest;

/**
 * Warns about project files that no longer fit the ring file. A repeated set-up never overwrites
 * the signing list, the CI workflow or the public keys, so this compares them with the current
 * settings. A difference may be the team's own edit, so it is reported and not refused.
 */
record KeptFiles(ProjectFiles files) {
  private static final int MAX_BYTES = 1 << 20;

  /** Returns a line for each setting that its file lacks. */
  List<String> differences(Ring ring, Map<FormatGroup, String> keys) throws IOException {
    SetupBlock setup = files.setup();
    List<String> lines = new ArrayList<>();
    for (String format : setup.formats().stream().map(SetupBlock::signedAs).distinct().toList()) {
      Pattern rule = Pattern.compile("\\bas\"?\\s*[=:]\\s*\"?" + format + "(?![\\w-])");
      if (!rule.matcher(text(ProjectFiles.LIST)).find()) {
        lines.add(adviceToRewrite(ProjectFiles.LIST, "signs nothing as " + format));
      }
    }
    if (setup.formats().contains(SetupBlock.DNF)
        && files.has(ProjectFiles.INDEXES)
        && !text(ProjectFiles.INDEXES).contains("repomd.xml")) {
      lines.add(adviceToRewrite(ProjectFiles.INDEXES, "does not sign repomd.xml"));
    }
    if (setup.ci().isPresent()) {
      SetupBlock.Ci ci = setup.ci().get();
      String workflow = files.workflow(ci);
      String text = text(workflow);
      if (!text.contains(ci.clientSha256()) || !text.contains(ci.client().replace("'", "''"))) {
        lines.add(
            adviceToRewrite(
                workflow, "does not name the client archive " + ci.client() + " with its SHA-256"));
      }
    }
    for (Map.Entry<FormatGroup, String> key : keys.entrySet()) {
      String name = ProjectFiles.publicFile(key.getKey(), key.getValue());
      if (!files.has(name) || ring.key(key.getValue()).orElseThrow().record().imported()) {
        continue;
      }
      if (key.getKey() == FormatGroup.OPENPGP
          && !hasUserId(name, ring.key(key.getValue()).orElseThrow(), setup.publisher())) {
        lines.add(
            "%s lacks the user ID '%s', because the key was certified before: see 'countersign key openpgp add-user-id --help'"
                .formatted(files.path(name), setup.publisher()));
      } else if (key.getKey() == FormatGroup.CMS
          && !hasCommonName(name, SetupReview.commonName(setup))) {
        lines.add(
            "%s does not name '%s': to ask for a new request, delete it and any certificate beside it, and repeat this command"
                .formatted(files.path(name), SetupReview.commonName(setup)));
      }
    }
    return lines;
  }

  private String adviceToRewrite(String name, String difference) {
    return "%s %s: edit it, or delete it and repeat this command"
        .formatted(files.path(name), difference);
  }

  private String text(String name) throws IOException {
    return new String(TextFile.bytes(files.path(name), MAX_BYTES), StandardCharsets.UTF_8);
  }

  /** Returns true also for a subkey, whose user IDs are those of its master key. */
  private boolean hasUserId(String name, Ring.KeySet key, String wanted) throws IOException {
    try {
      return OpenPgpCertificate.readAll(TextFile.bytes(files.path(name), MAX_BYTES)).stream()
          .anyMatch(one ->
              one.userIds().stream().anyMatch(id -> id.text().equals(wanted))
                  || one.find(key.verificationKey()).stream()
                      .anyMatch(place -> !place.isPrimary()));
    } catch (IllegalArgumentException noCertificate) {
      return false;
    }
  }

  private boolean hasCommonName(String name, String wanted) {
    try (PEMParser parser = new PEMParser(new StringReader(text(name)))) {
      return parser.readObject() instanceof PKCS10CertificationRequest request
          && Stream.of(request.getSubject().getRDNs(BCStyle.CN))
              .anyMatch(rdn -> rdn.getFirst().getValue().toString().equals(wanted));
    } catch (IOException | IllegalArgumentException noRequest) {
      return false;
    }
  }
}
