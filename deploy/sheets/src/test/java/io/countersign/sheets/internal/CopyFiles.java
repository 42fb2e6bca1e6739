package io.countersign.sheets.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.Base64;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.zip.ZipEntry;
import java.util.zip.ZipOutputStream;

/** The files of a test, with the short descriptions from which the page's test makes them again. */
public final class CopyFiles {
  /** Some bytes, in Base64, repeated and cut to a size. */
  public record Recipe(String unit, int size) {
    public Recipe(byte[] unit, int size) {
      this(Base64.getEncoder().encodeToString(unit), size);
    }

    byte[] bytes() {
      byte[] once = Base64.getDecoder().decode(unit);
      byte[] all = Arrays.copyOf(once, size);
      for (int filled = once.length; filled < size; filled *= 2) {
        System.arraycopy(all, 0, all, filled, Math.min(filled, size - filled));
      }
      return all;
    }
  }

  public final Map<String, Recipe> recipes = new LinkedHashMap<>();
  private final Path folder;

  public CopyFiles(Path folder) {
    this.folder = folder;
  }

  public Path add(String name, Recipe recipe) throws IOException {
    recipes.put(name, recipe);
    return Files.write(folder.resolve(name), recipe.bytes());
  }

  public Path add(String name, byte[] content) throws IOException {
    return add(name, new Recipe(content, content.length));
  }

  public Path add(String name, String text) throws IOException {
    return add(name, text.getBytes(UTF_8));
  }

  /** Adds an archive. The arguments are names and texts in turn. */
  public Path jar(String name, String... entries) throws IOException {
    ByteArrayOutputStream bytes = new ByteArrayOutputStream();
    try (ZipOutputStream zip = new ZipOutputStream(bytes)) {
      for (int at = 0; at < entries.length; at += 2) {
        ZipEntry entry = new ZipEntry(entries[at]);
        entry.setTime(1_700_000_000_000L);
        zip.putNextEntry(entry);
        zip.write(entries[at + 1].getBytes(UTF_8));
      }
    }
    return add(name, bytes.toByteArray());
  }
}
