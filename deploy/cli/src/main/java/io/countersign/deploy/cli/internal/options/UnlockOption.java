package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.Custody;
import io.countersign.protocol.evidence.RingChange;
import java.util.Optional;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** The option that sets how devices open a key's shares. */
public final class UnlockOption {
  @Option(
      names = "--unlock",
      paramLabel = "MODE",
      converter = Mode.class,
      description =
          "What opens a device's share: file (its passphrase), arming (its approvers, after each"
              + " start) or request (the approvals of each request). See docs/administer/keys.md#locked-shares.")
  private Optional<String> mode = Optional.empty();

  static final class Mode implements ITypeConverter<String> {
    @Override
    public String convert(String typed) {
      if (!Custody.Storage.MODES.contains(typed)) {
        throw new TypeConversionException("use file, arming or request");
      }
      return typed;
    }
  }

  /** Returns the mode, if the option is given. */
  public Optional<String> mode() {
    return mode;
  }

  /** Returns true if the option asks for a mode that needs approvers' cards. */
  public boolean locks() {
    return mode.filter(one -> !one.equals(Custody.Storage.FILE)).isPresent();
  }

  /** Adds the mode of a key to a change, if the option is given. */
  public RingChange addTo(RingChange change, String key) {
    return mode.map(unlock -> change.custody(custody -> custody.withUnlock(key, unlock)))
        .orElse(change);
  }
}
