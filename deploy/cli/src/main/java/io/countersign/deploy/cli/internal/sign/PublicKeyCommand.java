package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.PublicKeyFile;
import io.countersign.admin.internal.meeting.BetweenMeetings;
import io.countersign.admin.internal.session.RequestOutcomes;
import io.countersign.admin.internal.session.Session;
import io.countersign.admin.internal.signing.OpenPgpExport;
import io.countersign.client.internal.Reply;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.PublicKeys;
import io.countersign.client.internal.minisign.MinisignFormat;
import io.countersign.client.internal.openpgp.KeyCertificates;
import io.countersign.client.internal.openpgp.OpenPgpCertificate;
import io.countersign.client.internal.openpgp.RpmKeyFile;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.file.CommandInputs;
import io.countersign.deploy.cli.internal.options.RequestOptions;
import io.countersign.deploy.cli.internal.options.RingOptions;
import io.countersign.deploy.cli.internal.session.Outcomes;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.internal.ssh.SshEncoding;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.Callable;
import picocli.CommandLine.Command;
import picocli.CommandLine.Mixin;
import picocli.CommandLine.Option;
import picocli.CommandLine.Parameters;

/** {@code countersign key public}: exports one public key in the form that a verifier reads. */
@Command(
    name = "public",
    description = {
      "Print a public key.",
      "The key comes from the pinned configuration record.",
      "An OpenPGP key carries its own signature, so --user-id makes a request that the key's"
          + " approvers decide. It exits with 4 while they do; repeat the command later.",
      "Example: countersign key public main --as openpgp --user-id 'Example <release@example.org>'"
          + " -o release.asc"
    },
    mixinStandardHelpOptions = true)
final class PublicKeyCommand implements Callable<Integer> {
  @Mixin private RingOptions options = new RingOptions();

  @Mixin private RequestOptions request = new RequestOptions();

  @Parameters(paramLabel = "NAME", description = "Name of the key, such as main.")
  private String name = "";

  @Option(
      names = "--as",
      paramLabel = "FORM",
      defaultValue = "pem",
      description =
          "pem, der, jwk, ssh, minisign, openpgp, or rpm: openpgp without revoked subkeys (default: pem).")
  private String form = "pem";

  @Option(
      names = "--user-id",
      paramLabel = "TEXT",
      description =
          "With --as openpgp: the key's name and mail address (default: print the certificate that the ring has).")
  private String userId = "";

  @Option(
      names = "--never-published",
      description =
          "With --user-id: this imported key has never been an OpenPGP key, so it gets a new fingerprint. Otherwise, give it its certificate with 'key openpgp set'.")
  private boolean neverPublished;

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      defaultValue = OutputFile.STANDARD_OUTPUT,
      description = "Where to write it (default: standard output).")
  private String output = OutputFile.STANDARD_OUTPUT;

  @Option(names = "--force", description = "Replace an existing file that has different content.")
  private boolean force;

  @Override
  public Integer call() throws IOException, InterruptedException {
    options.defaultToOnlyRing();
    if (!List.of("pem", "der", "jwk", "ssh", "minisign", "openpgp", "rpm").contains(form)) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--as is pem, der, jwk, ssh, minisign, openpgp or rpm, got '" + form + "'");
    }
    boolean openPgp = form.equals("openpgp") || form.equals("rpm");
    if (!form.equals("openpgp") && !userId.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "--user-id is only for --as openpgp");
    }
    if (neverPublished && userId.isEmpty()) {
      throw new CommandFailure(ExitCode.LOCAL, "--never-published goes with --user-id");
    }
    OutputFile target =
        OutputFile.of(output, OutputFile.Existing.forced(force), CommandInputs.of(options));
    if (form.equals("der") && !options.json() && target.mayBeTerminal()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "DER is binary and is not written to a terminal: use --output FILE");
    }
    try (Session session =
        openPgp
            ? Session.current(options.existing(), Console::say, request.patience())
            : Session.open(options.existing())) {
      Ring.KeySet key = session.key(name);
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("key", name);
      result.put("pem", PublicKeyFile.pem(key));
      result.put("imported", key.record().imported());
      if (key.record().imported() && !options.json()) {
        Console.say(
            "key "
                + name
                + " was imported, so it existed whole once: anyone with a copy can sign without"
                + " the ring");
      }
      ExitCode exit = ExitCode.DONE;
      if (openPgp && userId.isEmpty()) {
        printCertificate(session, target, result);
      } else if (openPgp) {
        exit = certify(new OpenPgpExport(session, key, userId, neverPublished), target, result);
      } else {
        export(session.ring(), key, target, result);
      }
      if (options.json()) {
        Console.json(result);
      } else if (exit == ExitCode.DONE && !target.isStandardOutput()) {
        Console.print(output);
      }
      return exit.code();
    }
  }

  private void printCertificate(Session session, OutputFile target, Map<String, Object> result)
      throws IOException, InterruptedException {
    Ring.KeySet key = session.signingKey(name);
    Octets known =
        certificate(session)
            .orElseThrow(() ->
                key.record().imported()
                    ? KeyCertificates.lacksCertificate(key.name())
                    : new CommandFailure(
                        ExitCode.LOCAL,
                        "an OpenPGP key needs a name: add --user-id 'Example <release@example.org>', or give its published certificate to 'countersign key openpgp set'"));
    result.put(
        "fingerprint", KeyCertificates.placeOf(session.access().key(name), known).fingerprint());
    RpmKeyFile rpm = new RpmKeyFile(OpenPgpCertificate.readAll(known.toByteArray()).get(0));
    boolean forRpm = form.equals("rpm");
    writeArmored(KeyCertificates.armored(forRpm ? rpm.encoded() : known), target, result);
    if (forRpm) {
      Console.say(rpm.update());
    } else if (rpm.hasRevocation()) {
      Console.say(rpm.advice(name));
    }
  }

  /** Returns the ring's certificate of the key. Between meetings, a laptop reads its own copy. */
  private Optional<Octets> certificate(Session session) throws IOException, InterruptedException {
    Ring.KeySet key = session.signingKey(name);
    Optional<BetweenMeetings> laptop =
        BetweenMeetings.of(options.home(), options.existing(), session);
    if (laptop.isEmpty()) {
      return new KeyCertificates(session.access()).forUse(key.name());
    }
    Console.say(laptop.get().asOf());
    return laptop.get().openPgp(key);
  }

  private void writeArmored(byte[] armored, OutputFile target, Map<String, Object> result)
      throws InterruptedException {
    result.put("openpgp", new String(armored, StandardCharsets.US_ASCII));
    if (!options.json() || !target.isStandardOutput()) {
      target.write(Octets.of(armored));
    }
  }

  /** Writes the OpenPGP form, and adds it to the JSON result. */
  private ExitCode certify(OpenPgpExport export, OutputFile target, Map<String, Object> result)
      throws IOException, InterruptedException {
    Reply reply =
        export.run(
            request.signing(),
            request.waitTime(),
            target,
            armored -> writeArmored(armored, target, result));
    ExitCode exit = Outcomes.exit(reply);
    Console.say(RequestOutcomes.sentence(reply, "the OpenPGP key " + export.fingerprint()));
    result.put("fingerprint", export.fingerprint());
    result.put("exit", exit.code());
    result.put("id", reply.id());
    result.put("state", reply.answer().status().state());
    if (!reply.isDone() && !options.json()) {
      Console.report(target, reply.id());
    }
    return exit;
  }

  /** Writes a form that needs no signature, and adds it to the JSON result. */
  private void export(Ring ring, Ring.KeySet key, OutputFile target, Map<String, Object> result)
      throws InterruptedException {
    byte[] bytes;
    switch (form) {
      case "der" -> {
        bytes = key.verificationKey().getEncoded();
        result.put(form, Base64.getEncoder().encodeToString(bytes));
      }
      case "jwk" -> {
        Map<String, Object> jwk = PublicKeys.jwk(key.verificationKey());
        bytes = ascii(new String(Json.write(jwk), StandardCharsets.US_ASCII) + "\n");
        result.put(form, jwk);
      }
      case "ssh" -> {
        String line = SshEncoding.line(key.verificationKey()) + " " + name + "\n";
        bytes = ascii(line);
        result.put(form, line);
      }
      case "minisign" -> {
        String text = MinisignFormat.keyFile(SigningKey.of(ring, key));
        bytes = ascii(text);
        result.put(form, text);
      }
      default -> bytes = ascii(PublicKeyFile.pem(key));
    }
    if (!target.isStandardOutput()) {
      target.write(Octets.of(bytes));
    } else if (!options.json()) {
      if (form.equals("der")) {
        target.write(Octets.of(bytes));
      } else {
        Console.print(new String(bytes, StandardCharsets.US_ASCII).stripTrailing());
      }
    }
  }

  private static byte[] ascii(String text) {
    return text.getBytes(StandardCharsets.US_ASCII);
  }
}
