package io.countersign.protocol.engine.internal.token;

import com.sun.jna.Native;
import io.countersign.protocol.engine.internal.SecretProcess;
import io.countersign.protocol.internal.io.DaemonThreads;
import io.countersign.protocol.internal.text.Causes;
import java.io.ByteArrayInputStream;
import java.io.DataInputStream;
import java.io.DataOutputStream;
import java.io.EOFException;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.InterruptedIOException;
import java.net.URI;
import java.nio.charset.StandardCharsets;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.HexFormat;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import java.util.concurrent.FutureTask;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.TimeoutException;
import java.util.stream.IntStream;
import org.jspecify.annotations.Nullable;

/**
 * Calls a PKCS#11 token in a child process, {@link TokenChild}, with a time limit, so that a faulty
 * library cannot hang or crash the node. Secrets pass only through pipes.
 */
final class TokenProcess {
  private static final int MAX_ANSWER_BYTES = 256 * 1024;

  /** Less than the stream's buffer, so that the child's filler takes the same way as the secret. */
  private static final int CHUNK = 1024;

  /** The child's inherited variables. Others could make a token work in a shell but not a unit. */
  private static final Set<String> INHERITED = Set.of("PATH", "HOME", "LANG", "LC_ALL", "LC_CTYPE");

  /** Starts the process that answers one request. */
  interface Starter {
    Process start(Token token) throws TokenException;
  }

  private final Starter starter;
  private final Token token;
  private final byte[] pin;
  private final String refusedBy;
  private String description;
  private boolean made;
  private long code;

  /**
   * @param recorded the description of the token to choose if several match, or empty
   * @param refusedBy the description of a token that must not get this PIN again, or empty
   */
  TokenProcess(Starter starter, Token token, byte[] pin, String recorded, String refusedBy) {
    this.description = recorded;
    this.starter = starter;
    this.token = token;
    this.pin = pin;
    this.refusedBy = refusedBy;
  }

  /** Returns true if the last call made a key, even if it failed afterwards. */
  boolean madeKey() {
    return made;
  }

  /** Returns the PKCS#11 code with which the last call failed, or 0. */
  long code() {
    return code;
  }

  /**
   * @param recordedKeys the ids of the keys to choose if several match, the best first
   */
  TokenKey key(boolean generate, String... recordedKeys) throws IOException {
    byte[] spki =
        call(
            generate ? TokenChild.Task.FIND_OR_GENERATE : TokenChild.Task.FIND,
            String.join(" ", recordedKeys).getBytes(StandardCharsets.US_ASCII));
    return new TokenKey(token, description, TokenKey.SHA256, HexFormat.of().formatHex(spki));
  }

  /** Returns the wrapping key followed by the content. The caller wipes them. */
  byte[] open(Envelope envelope) throws IOException {
    return call(TokenChild.Task.OPEN, envelope.encoded());
  }

  private byte[] call(TokenChild.Task task, byte[] input) throws IOException {
    Process child = starter.start(token);
    byte[] output = new byte[MAX_ANSWER_BYTES];
    try {
      FutureTask<Integer> exchange = new FutureTask<>(() -> exchange(child, task, input, output));
      DaemonThreads.start("token-call", exchange);
      return result(output, exchange.get(task.seconds, TimeUnit.SECONDS));
    } catch (TimeoutException e) {
      throw new TokenException(
          TokenProblem.NO_ANSWER, "the token did not answer within " + task.seconds + " s");
    } catch (ExecutionException | EOFException e) {
      throw new TokenException(
          TokenProblem.FAILED,
          "the process that calls %s ended without an answer%s: check that this library works, as with pkcs11-tool --module"
              .formatted(token.module(), exitOf(child)));
    } catch (InterruptedException e) {
      Thread.currentThread().interrupt();
      throw new InterruptedIOException("interrupted while waiting for the token");
    } finally {
      child.toHandle().destroyForcibly(); // The process's own method could wait for its streams.
      Arrays.fill(output, (byte) 0);
    }
  }

  /** Only the exit code is told, because a library may print secrets. */
  private static String exitOf(Process child) {
    Process ended = child.onExit().completeOnTimeout(child, 1, TimeUnit.SECONDS).join();
    return ended.isAlive() ? "" : " (exit code " + ended.exitValue() + ")";
  }

  /** Starts the child in this process's directory, on which a library's settings may depend. */
  static Process start(Token token) throws TokenException {
    return start(token, null);
  }

  static Process start(Token token, @Nullable File directory) throws TokenException {
    List<String> command = new ArrayList<>();
    command.add(Path.of(System.getProperty("java.home"), "bin", "java").toString());
    command.addAll(SecretProcess.JAVA_OPTIONS);
    command.addAll(
        List.of(
            "-Xmx32m",
            "-XX:+UseSerialGC",
            "-XX:TieredStopAtLevel=1",
            "-XX:-UsePerfData",
            "-Djna.platform.library.path="));
    for (String name : System.getProperties().stringPropertyNames()) {
      if (name.equals("java.io.tmpdir")
          || name.equals("jna.tmpdir")
          || name.startsWith("jna.boot.")) {
        String value = System.getProperty(name, "");
        command.add(
            "-D"
                + name
                + "="
                + (name.endsWith("tmpdir") ? new File(value).getAbsolutePath() : value));
      }
    }
    command.addAll(
        List.of(
            "-cp",
            jarOf(TokenChild.class) + File.pathSeparator + jarOf(Native.class),
            TokenChild.class.getName()));
    ProcessBuilder builder =
        new ProcessBuilder(command)
            .directory(directory)
            .redirectError(ProcessBuilder.Redirect.DISCARD);
    builder.environment().keySet().removeIf(name -> !INHERITED.contains(name));
    builder.environment().putAll(token.environment());
    try {
      return builder.start();
    } catch (IOException e) {
      throw new TokenException(
          TokenProblem.FAILED,
          "the process that calls the token cannot start (" + Causes.of(e) + ")");
    }
  }

  private static Path jarOf(Class<?> type) {
    return Path.of(URI.create(type.getProtectionDomain().getCodeSource().getLocation().toString()));
  }

  /** Sends the request, and returns the length of the child's output. */
  private int exchange(Process child, TokenChild.Task task, byte[] input, byte[] output)
      throws IOException {
    try (DataOutputStream out = new DataOutputStream(child.getOutputStream())) {
      for (String text :
          List.of(task.name(), token.module(), token.object(), description, refusedBy)) {
        out.writeUTF(text);
      }
      out.writeInt(token.selector().size());
      for (Map.Entry<String, String> one : token.selector().entrySet()) {
        out.writeUTF(one.getKey());
        out.writeUTF(one.getValue());
      }
      for (byte[] bytes : List.of(pin, input)) {
        out.writeInt(bytes.length);
        out.write(bytes);
      }
    }
    try (InputStream in = child.getInputStream()) {
      int length = 0;
      int read;
      while ((read = in.read(output, length, Math.min(CHUNK, output.length - length))) > 0) {
        length += read;
      }
      return length;
    }
  }

  private byte[] result(byte[] output, int length) throws IOException {
    byte[] mark = TokenChild.ANSWER.getBytes(StandardCharsets.US_ASCII);
    int start =
        IntStream.range(mark.length, length)
            .filter(end -> Arrays.equals(output, end - mark.length, end, mark, 0, mark.length))
            .findFirst()
            .orElseThrow(EOFException::new);
    DataInputStream in =
        new DataInputStream(new ByteArrayInputStream(output, start, length - start));
    String problem = in.readUTF();
    String answering = in.readUTF();
    description = answering.isEmpty() ? description : answering;
    made = in.readBoolean();
    code = in.readLong();
    byte[] result = new byte[in.readInt()];
    in.readFully(result);
    if (!problem.isEmpty()) {
      boolean padded = pin.length > 0 && (pin[0] == ' ' || pin[pin.length - 1] == ' ');
      boolean refused = problem.equals(TokenProblem.WRONG_PIN.name());
      throw new TokenException(
          TokenProblem.valueOf(problem),
          new String(result, StandardCharsets.UTF_8).replaceAll("\\p{C}", "?")
              + (refused && padded ? " (it begins or ends with a space)" : ""),
          answering);
    }
    return result;
  }
}
