package io.countersign.deploy.cli.internal.inbox;

import io.countersign.admin.internal.approving.DocumentCheck;
import io.countersign.admin.internal.approving.IndexFollower;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.deploy.cli.internal.terminal.Confirmation;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;
import picocli.CommandLine.Option;

/** Options that say where a request's document comes from, and how much of it is shown. */
final class DocumentOptions {
  @Option(
      names = "--document",
      paramLabel = "FILE",
      description =
          "Check that the signature would cover your own copy of the file. Required to approve if"
              + " the document was too large to enclose, or only its digest was sent. For a batch,"
              + " name a directory that holds your copies. An index (Release, repomd.xml, SHA256SUMS)"
              + " is followed to the files that it names.")
  private Optional<String> document = Optional.empty();

  @Option(
      names = "--published",
      paramLabel = "URL",
      description =
          "With --document: the URL or directory at which your directory is published. The sheet"
              + " then shows how an index changes, and you need no copy of an unchanged package.")
  private Optional<String> published = Optional.empty();

  @Option(
      names = "--signed-text",
      paramLabel = "TEXT",
      description =
          "With --document: confirm a trusted comment of minisign or a description of Authenticode,"
              + " which your copy cannot. May be repeated.")
  private List<String> texts = new ArrayList<>();

  @Option(
      names = "--full",
      description =
          "Show long text, values and lists without cutting them, and each file of a release.")
  private boolean full;

  DocumentCheck check() {
    if (document.filter(String::isEmpty).isPresent()) {
      throw new CommandFailure(
          ExitCode.LOCAL,
          "--document is empty, so nothing would be compared: name your copy, or leave the option out");
    }
    if (published.isPresent() && document.isEmpty()) {
      throw new CommandFailure(
          ExitCode.LOCAL, "--published goes with --document: name your copies too");
    }
    return new DocumentCheck(document.orElse(""), full, isShort())
        .confirming(texts)
        .since(published.map(IndexFollower::checkedPlace));
  }

  /** Returns true if a person reads the output, and has not asked for all of it. */
  boolean isShort() {
    return !full && Confirmation.systemTerminal().isPresent();
  }
}
