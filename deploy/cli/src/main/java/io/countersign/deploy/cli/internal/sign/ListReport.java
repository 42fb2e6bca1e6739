package io.countersign.deploy.cli.internal.sign;

import io.countersign.admin.AdminException;
import io.countersign.admin.internal.signing.ListSigning;
import io.countersign.admin.internal.signing.ListVerification;
import io.countersign.admin.internal.signing.ListedFiles;
import io.countersign.admin.internal.signing.SigningList;
import io.countersign.deploy.cli.internal.sign.SeveralFilesReport.FileResult;
import io.countersign.deploy.cli.internal.terminal.Console;
import io.countersign.deploy.cli.internal.terminal.FailureHandler;
import io.countersign.sheets.internal.SafeText;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.stream.Collectors;

/** The printed results of {@code sign --list} and {@code verify --list}. */
final class ListReport {
  /** The verdict on one file, as printed in JSON. */
  record Verdict(String file, String signature, int exit, String detail) {}

  private ListReport() {}

  /** Prints the state of a release, and returns the exit code. */
  static int signed(ListedFiles files, ListSigning.Result release, boolean json) {
    List<FileResult> results = results(files, release);
    int exit = SeveralFilesReport.exit(results);
    String id = release.batches().get(0).id();
    SigningList list = files.list();
    List<String> links = list.consoles().stream().map(at -> at + "/#/request/" + id).toList();
    String detail =
        exit == 0
            ? "release %s %s signed: the results are in %s, and their evidence in %s"
                .formatted(
                    release.release(),
                    release.files().isEmpty() ? "was already" : "is",
                    folder(list.to()),
                    folder(list.evidence()))
            : problems(results);
    detail.lines().forEach(Console::say);
    if (release.batches().stream().anyMatch(batch -> batch.state().equals("collecting"))) {
      Console.say(advice(list, id));
      links.forEach(link -> Console.say("or open " + link));
    }
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit);
      result.put("id", id);
      result.put("release", release.release());
      result.put("detail", detail);
      result.put("links", links);
      result.put("from", folder(list.from()));
      result.put("to", folder(list.to()));
      result.put("evidence", folder(list.evidence()));
      result.put("pending", folder(list.pending()));
      result.put("laterRound", list.after().isPresent());
      result.put("batches", release.batches());
      result.put("files", results);
      Console.json(result);
    } else if (exit == 0) {
      results.forEach(one -> Console.print(SafeText.line(one.signature())));
    } else {
      Console.print(id);
    }
    return exit;
  }

  /**
   * A later round starts from the requester's results, which must not be compared with themselves.
   */
  private static String advice(SigningList list, String id) {
    String command = "countersign approve " + id + " --document ";
    return list.after().isEmpty()
        ? "approvers run: " + command + folder(list.from())
        : "approvers put the earlier round's results into DIR/signed, where DIR is their own build, and run: "
            + command
            + "DIR";
  }

  private static List<FileResult> results(ListedFiles files, ListSigning.Result release) {
    List<FileResult> results = new ArrayList<>();
    for (ListedFiles.Item item : files.all()) {
      FileResult one =
          release.files().isEmpty()
              ? alreadySigned(item)
              : SeveralFilesReport.describe(release.files().get(results.size()));
      String evidence = one.exit() == 0 ? files.list().evidenceFile().toString() : "";
      results.add(
          new FileResult(
              one.file(), one.exit(), one.id(), one.signature(), evidence, one.detail()));
    }
    return results;
  }

  private static FileResult alreadySigned(ListedFiles.Item item) {
    return new FileResult(
        item.input().toString(),
        0,
        "",
        item.result().toString(),
        "",
        item.input() + " was already signed");
  }

  /** Returns a line for each cause, which names the file if it has only one. */
  private static String problems(List<FileResult> results) {
    return results.stream()
        .filter(one -> one.exit() != 0)
        .collect(Collectors.groupingBy(FileResult::detail, LinkedHashMap::new, Collectors.toList()))
        .values()
        .stream()
        .map(same -> (same.size() == 1 ? same.get(0).file() + ": " : "") + same.get(0).detail())
        .map(SigningList::inSettings)
        .map(SafeText::line)
        .collect(Collectors.joining("\n"));
  }

  private static String folder(Path path) {
    return path.toString().isEmpty() ? "." : path.toString();
  }

  /** Prints the verdict on a list, and returns the exit code. */
  static int verified(ListVerification.Result found, boolean json) {
    List<Verdict> verdicts = found.files().stream().map(ListReport::verdict).toList();
    long bad = verdicts.stream().filter(one -> one.exit() != 0).count();
    int exit = exit(found.failure());
    String detail =
        bad > 0
            ? "NOT ACCEPTED: " + bad + " of " + verdicts.size() + " signatures failed"
            : found
                .failure()
                .map(FailureHandler::sentence)
                .orElse("release " + found.release() + " is whole, and every signature is good");
    found.findings().stream().filter(line -> !detail.contains(line)).forEach(Console::say);
    if (json) {
      Map<String, Object> result = new LinkedHashMap<>();
      result.put("exit", exit);
      result.put("good", exit == 0);
      result.put("detail", detail);
      result.put("release", found.release());
      result.put("files", verdicts);
      result.put("findings", found.findings());
      Console.json(result);
    } else {
      verdicts.forEach(one -> Console.print(SafeText.line(one.signature()) + ": " + one.detail()));
      Console.print(detail);
    }
    return exit;
  }

  private static Verdict verdict(ListVerification.Checked one) {
    return new Verdict(
        one.item().input().toString(),
        one.item().result().toString(),
        exit(one.verdict().failure()),
        one.verdict().sentence());
  }

  private static int exit(Optional<AdminException> failure) {
    return failure.map(cause -> FailureHandler.exit(cause).code()).orElse(0);
  }
}
