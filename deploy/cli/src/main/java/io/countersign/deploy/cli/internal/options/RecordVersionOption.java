package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.internal.form.Versions;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.Option;
import picocli.CommandLine.TypeConversionException;

/** Accepts {@code --record-version} with the newest version, as users' scripts type it. */
public final class RecordVersionOption {
  @Option(names = "--record-version", hidden = true, converter = Newest.class)
  int version = Versions.RECORDS;

  static final class Newest implements ITypeConverter<Integer> {
    @Override
    public Integer convert(String text) {
      if (!text.strip().equals(Integer.toString(Versions.RECORDS))) {
        throw new TypeConversionException(
            "rings get the newest version, %d: leave out this option".formatted(Versions.RECORDS));
      }
      return Versions.RECORDS;
    }
  }
}
