package io.countersign.deploy.cli.internal.spi;

import java.util.List;

/** A source of optional top-level commands, found with {@link java.util.ServiceLoader}. */
public interface CommandProvider {
  /** Returns the heading under which the top-level help lists the commands. */
  String heading();

  /** Returns classes annotated with picocli's {@code @Command}. */
  List<Class<?>> commands();

  /** Exercises the product once, so that the classes it loads go into the class-data archive. */
  void warmUp();
}
