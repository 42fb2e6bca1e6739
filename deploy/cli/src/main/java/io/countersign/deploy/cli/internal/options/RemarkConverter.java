package io.countersign.deploy.cli.internal.options;

import io.countersign.protocol.evidence.internal.form.Remarks;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** The converter for a note or comment, which refuses a bad one before any work is done. */
public final class RemarkConverter implements ITypeConverter<String> {
  @Override
  public String convert(String text) {
    try {
      return Remarks.typed("text", text);
    } catch (IllegalArgumentException e) {
      throw new TypeConversionException(e.getMessage());
    }
  }
}
