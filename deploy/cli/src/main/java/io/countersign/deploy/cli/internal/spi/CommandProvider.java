package io.countersign.deploy.cli.internal.spi;

import java.util.List;

/** A source of optional commands, found with {@link java.util.ServiceLoader}. */
public interface CommandProvider {

  /** Returns classes annotated with picocli's {@code @Command}. */
  List<Class<?>> commands();

  /** Exercises the product once, so that the classes it loads go into the class-data archive. */
  void warmUp();
}
