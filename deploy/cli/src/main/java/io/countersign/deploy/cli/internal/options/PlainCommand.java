package io.countersign.deploy.cli.internal.options;

import java.io.IOException;
import java.util.concurrent.Callable;

/** A command whose common options can also be parsed without picocli. */
public interface PlainCommand extends Callable<Integer> {
  /** Takes the arguments that it knows, and sets every field as picocli would. */
  void take(PlainArguments arguments);

  @Override
  Integer call() throws IOException, InterruptedException;
}
