package io.countersign.deploy.cli.internal.ca;

import io.countersign.client.ca.RevocationReason;
import io.countersign.deploy.cli.internal.terminal.Arguments;
import java.util.List;
import java.util.function.Function;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/**
 * Converters that take a label in any usual spelling: key-compromise, or OpenSSL's keyCompromise.
 */
final class Labels {
  private Labels() {}

  static final class Reasons implements ITypeConverter<RevocationReason> {
    @Override
    public RevocationReason convert(String text) {
      // No command lifts a hold, so none sets one.
      List<RevocationReason> reasons =
          List.of(RevocationReason.values()).stream()
              .filter(reason -> reason != RevocationReason.CERTIFICATE_HOLD)
              .toList();
      return find(reasons, RevocationReason::label, text);
    }
  }

  private static <T> T find(List<T> values, Function<T, String> label, String text) {
    return values.stream()
        .filter(value -> Arguments.folded(label.apply(value)).equals(Arguments.folded(text)))
        .findAny()
        .orElseThrow(() ->
            new TypeConversionException(
                "it is one of " + String.join(", ", values.stream().map(label).toList())));
  }
}
