package io.countersign.deploy.cli.internal.terminal;

import io.countersign.protocol.internal.io.DaemonThreads;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;

/**
 * Runs a less trusted child process, and relays its input and output. The child never holds the
 * caller's terminal: for prompts it gets its own pseudo-terminal.
 */
public final class RelayedProcess {
  /**
   * The longest wait for output after the child exits. A descendant may keep a pipe open for ever.
   */
  private static final long DRAIN_MILLIS = 60_000;

  private RelayedProcess() {}

  /**
   * Runs the command, and returns its exit code.
   *
   * @param hidden a prefix of paths that is removed from the output
   */
  @SuppressWarnings("SystemOut")
  public static int run(
      List<String> command, Path directory, Map<String, String> environment, String hidden)
      throws IOException, InterruptedException {
    boolean typed = isTerminal(0);
    boolean prompts = typed && isTerminal(1);
    List<String> whole =
        new ArrayList<>(
            prompts
                ? List.of("/sbin/runuser", "--pty", "-m", "-u", "root", "--")
                : List.of("setsid", "--wait"));
    whole.addAll(command);
    ProcessBuilder builder = new ProcessBuilder(whole).directory(directory.toFile());
    builder.environment().clear();
    builder.environment().putAll(environment);
    if (prompts || !typed) {
      builder.redirectInput(ProcessBuilder.Redirect.INHERIT);
    }
    Process child = builder.start();
    Runtime.getRuntime().addShutdownHook(new Thread(child::destroy));
    if (typed && !prompts) {
      var _ = start(System.in, child.getOutputStream(), hidden, true);
    }
    Thread out = start(child.getInputStream(), System.out, hidden, false);
    Thread err = start(child.getErrorStream(), System.err, hidden, false);
    int exit = child.waitFor();
    out.join(DRAIN_MILLIS);
    err.join(DRAIN_MILLIS);
    return exit;
  }

  static boolean isTerminal(int descriptor) throws IOException {
    return Files.readSymbolicLink(Path.of("/proc/self/fd/" + descriptor))
        .toString()
        .matches("/dev/(pts/|tty|console|hvc).*");
  }

  private static Thread start(InputStream in, OutputStream out, String hidden, boolean close) {
    Thread thread =
        DaemonThreads.start(
            "relay",
            () -> {
              try {
                relay(in, out, hidden);
                if (close) {
                  out.close();
                }
              } catch (IOException closed) {
                // The child has ended; its exit code says the rest.
              }
            });
    return thread;
  }

  /**
   * Copies a stream, and removes each occurrence of {@code hidden}. Only bytes that may begin one
   * are held back.
   */
  private static void relay(InputStream in, OutputStream out, String hidden) throws IOException {
    byte[] buffer = new byte[8192];
    String held = "";
    for (int count = in.read(buffer); count >= 0; count = in.read(buffer)) {
      String text =
          (held + new String(buffer, 0, count, StandardCharsets.ISO_8859_1)).replace(hidden, "");
      int end = Math.max(0, text.length() - hidden.length());
      while (!hidden.startsWith(text.substring(end))) {
        end++;
      }
      out.write(text.substring(0, end).getBytes(StandardCharsets.ISO_8859_1));
      out.flush();
      held = text.substring(end);
    }
    out.write(held.getBytes(StandardCharsets.ISO_8859_1));
    out.flush();
  }
}
