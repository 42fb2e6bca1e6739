package io.countersign.deploy.cli.internal.policy;

import io.countersign.admin.internal.change.RingUpdater;
import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.policy.Names;
import io.countersign.deploy.cli.internal.change.ChangeOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.client.Requests;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.internal.MemberCertificate;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.security.GeneralSecurityException;
import java.security.cert.CertificateFactory;
import java.security.cert.X509Certificate;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign admin certificate}: has the admin key certify one member. */
@Command(
    name = "certificate",
    description = {
      "Get a member's certificate under the admin key.",
      "Its content follows from the current record, and the admin key's approvers must agree. It is"
          + " for outside verifiers; no node reads it.",
      "Example: countersign admin certificate ada --output ada.pem",
      ChangeOptions.EXITS
    },
    mixinStandardHelpOptions = true)
public final class CertificateCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();
  @Mixin private ChangeOptions change = new ChangeOptions();

  @Parameters(
      index = "0",
      paramLabel = "NAME",
      description = "An approver or party that is not revoked.")
  private String name = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "PEM",
      required = true,
      description = "The file to write, or - for standard output.")
  private String output = "";

  @Option(names = "--force", description = "Replace the file if it exists.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    OutputFile file =
        OutputFile.of(output, OutputFile.Existing.forced(force), List.of())
            .apartFromJson(options.json());
    try (RingUpdater updater = change.open(options)) {
      return options.report(updater.run(() -> issue(updater, Map.of(name, file))));
    }
  }

  /** Requests the members' certificates together, and writes those that the files lack. */
  static void issue(RingUpdater updater, Map<String, OutputFile> outputs)
      throws IOException, InterruptedException {
    List<MemberCertificate> missing = new ArrayList<>();
    List<Requests.Wish> wishes = new ArrayList<>();
    for (Map.Entry<String, OutputFile> output : outputs.entrySet()) {
      MemberCertificate certificate = derive(updater.ring(), output.getKey());
      if (output
          .getValue()
          .content()
          .filter(pem -> isSigned(pem, certificate, updater.ring()))
          .isEmpty()) {
        output.getValue().requireReplaceable(other -> false);
        missing.add(certificate);
        wishes.add(
            updater
                .signatures()
                .ofAdminKey(
                    certificate.requestName(),
                    certificate.toBeSigned().toByteArray(),
                    MemberCertificate.PURPOSE,
                    updater.validity()));
      }
    }
    List<Octets> signatures = updater.signatures().obtain(wishes);
    for (int i = 0; i < missing.size(); i++) {
      String pem =
          PublicKeyFile.pem("CERTIFICATE", missing.get(i).signed(signatures.get(i)).toByteArray());
      Objects.requireNonNull(outputs.get(missing.get(i).member()))
          .write(Octets.of(pem.getBytes(StandardCharsets.US_ASCII)));
    }
    updater.signatures().forgetObtained();
    Map<String, String> written = new LinkedHashMap<>();
    outputs.forEach((member, file) -> written.put(member, file.toString()));
    written.forEach(
        (member, file) -> Console.say("the certificate of " + member + " is in " + file));
    updater.report("certificates", written);
  }

  private static MemberCertificate derive(Ring ring, String member) {
    try {
      return MemberCertificate.of(ring, member);
    } catch (EvidenceException e) {
      throw Names.refused(String.valueOf(e.getMessage()));
    }
  }

  private static boolean isSigned(Octets pem, MemberCertificate wanted, Ring ring) {
    try {
      X509Certificate found =
          (X509Certificate)
              CertificateFactory.getInstance("X.509")
                  .generateCertificate(new ByteArrayInputStream(pem.toByteArray()));
      found.verify(ring.swa().publicKey());
      return Octets.of(found.getTBSCertificate()).equals(wanted.toBeSigned());
    } catch (GeneralSecurityException other) {
      return false;
    }
  }
}
