package io.countersign.deploy.ceremony;

import io.countersign.deploy.local.PrivateFiles;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.nio.channels.FileChannel;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.ArrayList;
import java.util.List;

/**
 * An append-only file of ASCII lines, synced after each line. Opening it discards a last line that
 * a crash left incomplete. Not thread-safe.
 */
final class LinesFile implements AutoCloseable {
  private final FileChannel channel;
  private final List<String> before;

  private LinesFile(FileChannel channel, List<String> before) {
    this.channel = channel;
    this.before = before;
  }

  /** Opens the file, creating it with mode 0600 if necessary. */
  static LinesFile open(Path file) throws IOException {
    if (Files.notExists(file)) {
      PrivateFiles.create(file, "");
      PrivateFiles.sync(file.resolveSibling(""));
    }
    List<String> lines = new ArrayList<>();
    String text = Files.readString(file, StandardCharsets.US_ASCII);
    int whole = text.lastIndexOf('\n') + 1;
    text.substring(0, whole).lines().forEach(lines::add);
    FileChannel channel = FileChannel.open(file, StandardOpenOption.WRITE);
    channel.truncate(whole);
    channel.position(whole);
    return new LinesFile(channel, List.copyOf(lines));
  }

  /** Returns the lines that the file held when it was opened. */
  List<String> before() {
    return before;
  }

  /** Appends a line and syncs it. */
  void append(String line) throws IOException {
    DurableFiles.writeAndSync(channel, (line + "\n").getBytes(StandardCharsets.US_ASCII));
  }

  @Override
  public void close() throws IOException {
    channel.close();
  }
}
