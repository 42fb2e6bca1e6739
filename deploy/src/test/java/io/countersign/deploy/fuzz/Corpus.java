package io.countersign.deploy.fuzz;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;

/**
 * Writes a fuzz target's samples to a directory as Jazzer's seed corpus. Arguments: the parent
 * directory and the target's name; without a name it lists the targets.
 */
public final class Corpus {
  private Corpus() {}

  public static void main(String[] args) throws IOException {
    if (args.length < 2) {
      System.out.println(String.join(" ", Entries.all().keySet()));
      return;
    }
    Path folder = Files.createDirectories(Path.of(args[0]).resolve(args[1]));
    List<byte[]> samples = Entries.named(args[1]).samples();
    for (int i = 0; i < samples.size(); i++) {
      Files.write(folder.resolve("sample-" + i), samples.get(i));
    }
    System.exit(0);
  }
}
