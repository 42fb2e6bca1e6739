package io.countersign.deploy.cli.internal.terminal;

import io.countersign.admin.internal.file.OutputFile;
import io.countersign.admin.internal.file.Streams;
import io.countersign.deploy.cli.CommandFailure;
import io.countersign.deploy.cli.ExitCode;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.Name;
import java.io.FileDescriptor;
import java.io.FileOutputStream;
import java.io.IOException;
import java.io.PrintStream;
import java.io.UncheckedIOException;
import java.nio.ByteBuffer;
import java.nio.channels.Pipe;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.function.IntFunction;
import java.util.stream.Collectors;

/**
 * Writes results to standard output and messages to standard error. Control characters are replaced
 * in all text, so that untrusted input cannot send escape sequences to the terminal. Binary results
 * are written unchanged.
 */
public final class Console {
  private static final PrintStream OUT = new PrintStream(System.out, true, StandardCharsets.UTF_8);
  private static final PrintStream ERR = new PrintStream(System.err, true, StandardCharsets.UTF_8);

  /** Moves to the start of the line and erases it. */
  private static final String ERASE_LINE = "\r\033[K";

  /** A longer live line would wrap on an 80-column terminal and could not be erased. */
  private static final int LIVE_WIDTH = 79;

  private static boolean liveLineShown;

  private Console() {}

  /** Replaces the live line on standard error, which must be a terminal. Empty text erases it. */
  static synchronized void showLive(String text) {
    if (liveLineShown || !text.isEmpty()) {
      String line = shown(text).replaceAll("\\s", " ");
      ERR.print(ERASE_LINE + line.substring(0, Math.min(line.length(), LIVE_WIDTH)));
      ERR.flush();
      liveLineShown = !text.isEmpty();
    }
  }

  /** Returns true if standard error is a terminal that can erase a line. */
  static boolean supportsLiveLine() {
    try {
      String device = Path.of("/dev/fd/2").toRealPath().toString();
      return (device.startsWith("/dev/pts/") || device.startsWith("/dev/tty"))
          && !"dumb".equals(System.getenv("TERM"));
    } catch (IOException notATerminal) {
      return false;
    }
  }

  /** Prints a progress or error line to standard error. */
  public static synchronized void say(String line) {
    showLive("");
    ERR.println(shown(line));
  }

  /** Prints a line of the result to standard output. */
  public static synchronized void print(String line) {
    showLive("");
    OUT.println(shown(line));
  }

  /** Replaces each control character, except line feed and tab, with a question mark. */
  public static String shown(String text) {
    return replaced(text, point -> "?");
  }

  private static String replaced(String text, IntFunction<String> substitute) {
    StringBuilder clean = new StringBuilder(text.length());
    text.codePoints()
        .forEach(point -> {
          if (point != '\n' && point != '\t' && Name.isControl(point)) {
            clean.append(substitute.apply(point));
          } else {
            clean.appendCodePoint(point);
          }
        });
    return clean.toString();
  }

  /** Replaces control characters in JSON text with equivalent JSON escapes. */
  public static String escaped(String json) {
    return replaced(
        json,
        point ->
            new String(Character.toChars(point))
                .chars()
                .mapToObj("\\u%04x"::formatted)
                .collect(Collectors.joining()));
  }

  /** Prints a result as JSON. */
  public static void json(Object value) {
    try {
      OUT.println(escaped(Json.pretty().writeValueAsString(value)));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * Writes a binary result.
   *
   * @throws CommandFailure if it could not be written completely
   */
  public static void bytes(byte[] bytes) {
    Streams.writeToStandardOutput(bytes);
  }

  /** Prints a line about a result: on standard error if the result takes standard output. */
  public static void report(OutputFile result, String line) {
    if (result.isStandardOutput()) {
      say(line);
    } else {
      print(line);
    }
  }

  /** Returns a command's exit code, or a failure if it succeeded but its result was not written. */
  public static int checked(int exit) {
    if (exit == ExitCode.DONE.code() && writeFailed() && !isClosedPipe()) {
      say("countersign: the result could not be written to standard output");
      return ExitCode.LOCAL.code();
    }
    return exit;
  }

  /** Returns true if a write to standard output failed, as on a full disk or a closed pipe. */
  public static boolean writeFailed() {
    return OUT.checkError();
  }

  /**
   * After {@link #writeFailed}: true if the cause is a reader that has ended, as {@code head} does.
   *
   * <p>A PrintStream hides the error, so the write is repeated. Java gives only the error's
   * translated text, so that is compared with the text of a pipe known to be closed.
   */
  public static boolean isClosedPipe() {
    try {
      new FileOutputStream(FileDescriptor.out).write('\n');
      return false;
    } catch (IOException e) {
      return closedPipeMessage().equals(e.getMessage());
    }
  }

  private static String closedPipeMessage() {
    try {
      Pipe pipe = Pipe.open();
      pipe.source().close();
      try (Pipe.SinkChannel sink = pipe.sink()) {
        sink.write(ByteBuffer.allocate(1));
      }
      return "";
    } catch (IOException e) {
      return String.valueOf(e.getMessage());
    }
  }
}
