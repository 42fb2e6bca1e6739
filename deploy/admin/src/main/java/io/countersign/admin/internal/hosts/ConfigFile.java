package io.countersign.admin.internal.hosts;

import com.typesafe.config.Config;
import com.typesafe.config.ConfigFactory;
import com.typesafe.config.ConfigRenderOptions;
import com.typesafe.config.ConfigUtil;
import com.typesafe.config.parser.ConfigDocument;
import com.typesafe.config.parser.ConfigDocumentFactory;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.internal.TextFile;
import io.countersign.deploy.local.PrivateFiles;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.stream.Collectors;

/** Edits a {@code node.conf} or {@code client.conf}, keeping its comments and other settings. */
public final class ConfigFile {
  private static final int MAX_BYTES = 256 * 1024;
  private final Path file;
  private final String before;
  private ConfigDocument document;

  public ConfigFile(Path file) throws IOException {
    this.file = file;
    this.before = new String(TextFile.bytes(file, MAX_BYTES), StandardCharsets.UTF_8);
    this.document = ConfigDocumentFactory.parseString(before);
  }

  /** Returns the directory to which the file's paths are relative. */
  public Path folder() {
    return file.toAbsolutePath().resolveSibling("");
  }

  /** Sets a value, given as HOCON. */
  public void set(String path, String value) {
    document = document.withValueText(path, value);
  }

  public boolean has(String path) {
    return document.hasPath(path);
  }

  public Endpoint endpoint(String path) {
    Config at = ConfigFactory.parseString(document.render()).resolve().getConfig(path);
    return new Endpoint(at.getString("host"), at.getInt("port"));
  }

  public void remove(String path) {
    document = document.withoutPath(path);
  }

  /** Sets a list whose elements are given as HOCON. */
  public void set(String path, List<String> elements) {
    set(path, elements.stream().collect(Collectors.joining(",\n  ", "[\n  ", "\n]")));
  }

  /** Returns the objects of a list as HOCON, by the value of one of their keys. */
  public Map<String, String> objects(String path, String key) {
    Map<String, String> all = new LinkedHashMap<>();
    ConfigFactory.parseString(document.render())
        .getConfigList(path)
        .forEach(one ->
            all.merge(
                one.getString(key),
                one.root().render(ConfigRenderOptions.concise()),
                (a, b) -> a + ", " + b));
    return all;
  }

  /** Returns {@code host = ..., port = ...}. */
  public static String fields(Endpoint at) {
    return "host = " + ConfigUtil.quoteString(at.host()) + ", port = " + at.port();
  }

  /** Writes the file if it changed, and returns true in that case. */
  public boolean save() throws IOException {
    String text = document.render();
    if (text.equals(before)) {
      return false;
    }
    PrivateFiles.replace(file, text);
    return true;
  }
}
