package io.countersign.deploy.cli.internal.options;

import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.config.ClientConfig;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.RecordFolder;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.protocol.evidence.Jws;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.nio.file.Path;
import java.util.Locale;
import java.util.regex.Pattern;
import picocli.CommandLine.Option;

/** Options that locate the configuration record and its pinned hash, for offline commands. */
public final class RecordOptions {
  private static final Pattern PIN = Pattern.compile("[0-9a-f]{64}");

  @Option(
      names = "--record",
      paramLabel = "FILE",
      description = "The ring's first configuration record (default: that of --ring).")
  private Path record = Path.of("");

  @Option(
      names = "--pin",
      paramLabel = "HEX",
      description = "SHA-256 of the record's payload, 64 hex digits. Required with --record.")
  private String pin = "";

  /**
   * Loads and verifies the pinned configuration record, and the later ones in {@code records}
   * beside it.
   *
   * @throws CommandFailure a local error if only one of the options is given or the pin is
   *     malformed; an integrity failure if the record's public values are wrong
   * @throws io.countersign.protocol.evidence.EvidenceException if it is not the pinned record
   */
  public Ring ring(RingOptions options) throws IOException {
    boolean named = !record.toString().isEmpty();
    if (named == pin.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--record and --pin go together: the pin is in every node.conf, sha256");
    }
    if (!named) {
      ClientConfig client = NodeConfigReader.readClient(options.existing().clientConfig());
      return read(client.recordFile(), client.recordPin());
    }
    String digits = pin.toLowerCase(Locale.ROOT);
    if (!PIN.matcher(digits).matches()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--pin must be 64 hexadecimal digits, got " + pin.length() + " chars");
    }
    return read(record, Octets.ofHex(digits));
  }

  /** Returns true if either option is given. */
  public boolean isGiven() {
    return !(record + pin).isEmpty();
  }

  /** Returns the file of configuration record 0. Later records may be beside it. */
  public Path file(RingOptions options) throws IOException {
    return record.toString().isEmpty()
        ? NodeConfigReader.readClient(options.existing().clientConfig()).recordFile()
        : record;
  }

  private static Ring read(Path file, Octets pin) throws IOException {
    String text = TextFile.line(file, Jws.MAX_CHARS);
    try {
      Ring ring = Ring.pinned(text, pin);
      RecordFolder.beside(file).obey(ring);
      return ring;
    } catch (CheckFailed e) {
      throw new CommandFailure(
          ExitCode.INTEGRITY,
          file + ": " + e.getMessage() + ": put back the record that the ceremony wrote");
    }
  }
}
