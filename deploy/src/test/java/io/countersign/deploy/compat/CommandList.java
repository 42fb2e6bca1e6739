package io.countersign.deploy.compat;

import io.countersign.deploy.cli.CountersignCommand;
import java.util.Map;
import java.util.SortedSet;
import java.util.TreeSet;
import picocli.CommandLine;
import picocli.CommandLine.Model.CommandSpec;
import picocli.CommandLine.Model.OptionSpec;

/**
 * The commands and options of the build on the class path, one per line. Run against a release, it
 * writes the {@code commands.txt} that {@link ReleasedInterfaceIT} holds later builds to.
 */
public final class CommandList {
  private CommandList() {}

  public static void main(String[] none) {
    lines().forEach(System.out::println);
  }

  static SortedSet<String> lines() {
    SortedSet<String> lines = new TreeSet<>();
    add("countersign", CountersignCommand.commandLine().getCommandSpec(), lines);
    return lines;
  }

  private static void add(String path, CommandSpec command, SortedSet<String> lines) {
    lines.add(path);
    for (OptionSpec option : command.options()) {
      for (String name : option.names()) {
        lines.add(path + " " + name + (option.arity().min() > 0 ? " VALUE" : ""));
      }
      if (option.required()) {
        lines.add(path + " requires " + option.longestName());
      }
    }
    for (Map.Entry<String, CommandLine> child : command.subcommands().entrySet()) {
      add(path + " " + child.getKey(), child.getValue().getCommandSpec(), lines);
    }
  }
}
