package io.countersign.deploy.cli.internal.terminal;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.OutputStreamWriter;
import java.io.UncheckedIOException;
import java.io.Writer;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.nio.file.StandardOpenOption;
import java.util.List;
import java.util.Optional;
import org.jspecify.annotations.Nullable;

/**
 * The terminal from which this process was started. Unlike Java's console, it is there even if the
 * standard streams are redirected, and nothing that is piped in can pass for a typed answer.
 */
final class ControllingTerminal implements Confirmation.Terminal {
  private static final Path DEVICE = Path.of("/dev/tty");

  private ControllingTerminal() {}

  /** Returns the terminal, or nothing for a process without one, such as a service or a CI job. */
  static Optional<Confirmation.Terminal> find() {
    if (Files.isRegularFile(DEVICE)) {
      return Optional.empty();
    }
    try {
      Files.newByteChannel(DEVICE, StandardOpenOption.READ, StandardOpenOption.WRITE).close();
      return Optional.of(new ControllingTerminal());
    } catch (IOException none) {
      // A system without this device may still have a console.
      return Confirmation.systemTerminal();
    }
  }

  @Override
  public @Nullable String ask(String question) {
    write(question);
    try (BufferedReader typed = Files.newBufferedReader(DEVICE, StandardCharsets.ISO_8859_1)) {
      return typed.readLine();
    } catch (IOException hungUp) {
      return null;
    }
  }

  @Override
  public void repeat(List<String> lines) {
    if (!showsStandardError()) {
      lines.forEach(line -> write(line + "\n"));
    }
  }

  private static boolean showsStandardError() {
    try {
      return RelayedProcess.isTerminal(2);
    } catch (IOException withoutProc) {
      return Confirmation.systemTerminal().isPresent();
    }
  }

  private static void write(String text) {
    Console.showLive("");
    try (Writer screen =
        new OutputStreamWriter(
            Files.newOutputStream(DEVICE, StandardOpenOption.WRITE), StandardCharsets.UTF_8)) {
      screen.write(Console.shown(text));
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
