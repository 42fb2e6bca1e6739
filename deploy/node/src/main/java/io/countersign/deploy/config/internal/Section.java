package io.countersign.deploy.config.internal;

import io.countersign.deploy.config.Endpoint;
import java.nio.file.Path;
import java.time.Duration;
import java.util.List;

/**
 * One block of a {@code node.conf}, for a module that reads its own settings. A missing or invalid
 * value is recorded as a problem and replaced by a placeholder, so that reading continues.
 */
public interface Section {
  boolean has(String key);

  /** Returns the keys of this block that are valid names. */
  List<String> names();

  String text(String key);

  String text(String key, String otherwise);

  String oneOf(String key, String otherwise, List<String> words);

  List<String> texts(String key);

  int number(String key);

  boolean flag(String key, boolean otherwise);

  /** Reads a path, relative to the directory of {@code node.conf}. */
  Path path(String key);

  Duration duration(String key, Duration otherwise, Duration least, Duration most);

  Endpoint endpoint(String key);

  /** Reads the keys {@code host} and {@code port} of this block. */
  Endpoint endpoint();

  /** Returns an inner block, which the caller closes. */
  Section object(String key);

  List<? extends Section> objects(String key);

  /** Reports the keys that were never read. */
  void close();
}
