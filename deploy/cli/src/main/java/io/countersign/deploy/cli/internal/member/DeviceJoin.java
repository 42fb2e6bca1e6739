package io.countersign.deploy.cli.internal.member;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.host.RingHome;
import io.countersign.admin.internal.join.Welcome;
import io.countersign.admin.internal.party.DeviceRequest;
import io.countersign.admin.internal.party.JoiningDevice;
import io.countersign.admin.internal.party.Newcomer;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.options.HomeOptions;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.protocol.evidence.Role;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import picocli.CommandLine.Option;

/** The two steps of {@code countersign ring join} on the machine of a device for a running ring. */
public final class DeviceJoin {
  @Option(
      names = "--device",
      paramLabel = "NAME",
      description = "For a running ring: generate this new device's keys and its join request.")
  private String name = "";

  @Option(
      names = "--address",
      paramLabel = "HOST:PORT",
      description = "With --device: where other nodes reach it.")
  private String address = "";

  @Option(
      names = "--beats",
      paramLabel = "HOST:PORT",
      description = "With --device: its guard's UDP address, if the ring has heartbeats.")
  private String beats = "";

  @Option(
      names = "--message-server",
      paramLabel = "HOST:PORT",
      description = "With --device: also create its message server, at this address.")
  private String server = "";

  @Option(
      names = {"-o", "--output"},
      paramLabel = "FILE",
      description = "With --device: the join request (default: NAME.join).")
  private String output = "";

  @Option(
      names = "--fingerprint",
      paramLabel = "HEX",
      description = "With a welcome file: the ring's fingerprint, from a source that you trust.")
  private String fingerprint = "";

  /** Returns true if one of these options is given. */
  public boolean isAsked() {
    return isFirstStep() || !fingerprint.isEmpty();
  }

  private boolean isFirstStep() {
    return !(name + address + beats + server + output).isEmpty();
  }

  /** Returns true if a file begins like a welcome file. */
  public static boolean isWelcome(Path file) throws IOException {
    return Welcome.begins(Welcome.start(file));
  }

  /**
   * Writes the join request, or installs the device from a welcome file.
   *
   * @param made the directory of a manufacturer's key and certificates
   * @return the exit code
   */
  public int run(HomeOptions options, Optional<Path> welcome, Optional<Path> made)
      throws IOException, InterruptedException {
    if (welcome.isPresent() && !isFirstStep() && made.isEmpty()) {
      return new InstallCommand(options, welcome.get(), fingerprint).call();
    }
    if (welcome.isPresent() || !fingerprint.isEmpty() || name.isEmpty() || address.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "a device joins in two steps: first 'countersign ring join --device NAME --address HOST:PORT',"
              + " later 'countersign ring join NAME.welcome --fingerprint HEX'");
    }
    request(options, made);
    return ExitCode.DONE.code();
  }

  private void request(HomeOptions options, Optional<Path> made)
      throws IOException, InterruptedException {
    Path home = RingHome.requireOwn(options.home());
    JoiningDevice joining = new JoiningDevice(home, name, address, beats, server);
    Newcomer device = joining.device();
    OutputFile file =
        OutputFile.of(
                output.isEmpty() ? OutputFile.derived(name + ".join") : output,
                OutputFile.Existing.KEEP,
                List.of())
            .apartFromJson(options.json());
    file.requireReplaceable(start -> device.exists() && DeviceRequest.begins(start));
    Octets encoded = joining.request(made);
    file.write(encoded, DeviceRequest::begins);

    String words = DeviceRequest.decode(encoded.toByteArray()).words();
    if (options.json()) {
      Console.json(
          Map.of(
              "name",
              name,
              "role",
              Role.DEVICE.label(),
              "output",
              file.toString(),
              "words",
              words));
    } else {
      Console.report(file, words);
    }
    Console.say(
        "the keys of %s are in %s. Give %s to an administrator, for 'countersign device add' or 'replace-device', and read these words to them; then run 'countersign ring join %s.welcome --fingerprint HEX' with the file that you get"
            .formatted(name, device.keys(), file, name));
  }
}
