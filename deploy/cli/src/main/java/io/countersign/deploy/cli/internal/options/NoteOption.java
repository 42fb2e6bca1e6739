package io.countersign.deploy.cli.internal.options;

import picocli.CommandLine.Option;

/** The option {@code --note} of every command that asks approvers. */
public final class NoteOption {
  @Option(
      names = "--note",
      paramLabel = "TEXT",
      converter = RemarkConverter.class,
      description = "Your reason, which is signed and shown to approvers (at most 256 characters).")
  private String text = "";

  /** Returns the note, or empty. */
  public String text() {
    return text;
  }
}
