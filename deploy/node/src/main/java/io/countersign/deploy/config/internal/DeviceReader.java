package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.PassphraseSource;
import io.countersign.device.LockOutPolicy;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.internal.node.TokenSecret;
import java.nio.file.Path;
import java.util.List;
import java.util.Optional;

/** Reads and validates the {@code node.conf} of a signing device. */
public final class DeviceReader {
  private DeviceReader() {}

  /**
   * Reads the file, without checking the files that it names. Returns empty if a problem was added.
   */
  public static Optional<DeviceConfig> read(Path file, ProblemList problems) {
    return CommonReader.parse(
        file,
        problems,
        fields -> {
          if (!fields.text("role").equals(Role.DEVICE.label())) {
            problems.add(
                "this process was started for a device: set role only once, and start it again");
          }
          return read(fields, problems);
        });
  }

  /** Reads all settings but the role, and reports unknown ones. */
  public static DeviceConfig read(HoconFields fields, ProblemList problems) {
    BindReader local = new BindReader(fields, problems);
    CommonConfig common = CommonReader.read(fields, Role.DEVICE, local, problems);
    HoconFields device = fields.object("device");
    Path shares = device.path("shares");
    PassphraseSource passphrase = passphrase(device, problems);
    String engine = device.oneOf("engine", "auto", List.of("auto", "openssl", "conscrypt", "java"));
    boolean split = device.oneOf("split", "off", List.of("on", "off")).equals("on");
    LockOutPolicy lockOut = GuardReader.lockOut(device, problems);
    Optional<DeviceConfig.Guard> guard =
        device.has("guard")
            ? Optional.of(GuardReader.guard(device.object("guard"), local, problems))
            : Optional.empty();
    device.close();
    local.close();
    fields.close();
    return new DeviceConfig(
        common.withAddresses(common.listen(), common.bind(), split),
        shares,
        passphrase,
        engine,
        lockOut,
        guard);
  }

  /**
   * Reads the source of the shares' passphrase: a file, a systemd credential, or a PKCS#11 token
   * whose PIN is in one of those.
   */
  private static PassphraseSource passphrase(HoconFields device, ProblemList problems) {
    boolean onToken = device.has("passphrase-token");
    String token = onToken ? device.text("passphrase-token") : "";
    String secret = onToken ? "pin" : "passphrase";
    boolean byCredential = device.has(secret + "-credential");
    boolean tokenAndFile = onToken && device.has("passphrase-file");
    boolean credentialAndFile = byCredential && device.has(secret + "-file");
    if (tokenAndFile || credentialAndFile) {
      problems.add("device names two sources of its passphrase or PIN: remove one");
    }
    if (onToken) {
      try {
        TokenSecret _ = new TokenSecret(token, IllegalArgumentException::new);
      } catch (IllegalArgumentException e) {
        problems.add("device.passphrase-token: " + e.getMessage());
      }
    }
    if (!byCredential) {
      return new PassphraseSource(device.path(secret + "-file"), "", token);
    }
    String name = device.text(secret + "-credential");
    if (!PassphraseSource.isCredentialName(name)) {
      problems.add("device." + secret + "-credential must be a credential's name, not a path");
    }
    return new PassphraseSource(Path.of(""), name, token);
  }

  /**
   * Returns the one problem to report for an erased device, whose files are expected to be missing.
   */
  public static String erased(String device) {
    return "this device is erased by its guard, and its log says why: it never signs again, and"
        + " the ring goes on without it (countersign member revoke "
        + device
        + ")";
  }

  /** Checks the presence and the permissions of the files that the settings name. */
  public static void checkFiles(DeviceConfig device, ProblemList problems) {
    CommonReader.checkFiles(device.common(), problems);
    if (device.guard().isPresent()) {
      problems.writableFolder("guard directory", device.guard().get().folder());
      problems.notLink("agreement key", device.common().agreement());
      device
          .passphrase()
          .plainFile()
          .ifPresent(file -> problems.notLink("passphrase of the shares", file));
    }
    problems.privateFolder("share directory", device.shares());
    PassphraseSource source = device.passphrase();
    if (source.credential().isEmpty()) { // systemd protects a credential, and only its unit has it.
      problems.secret(
          source.token().isEmpty() ? "passphrase of the shares" : "PIN of the token",
          source.file());
    }
  }
}
