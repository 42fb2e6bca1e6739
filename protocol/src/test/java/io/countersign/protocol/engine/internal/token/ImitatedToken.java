package io.countersign.protocol.engine.internal.token;

import com.sun.jna.NativeLibrary;
import io.countersign.protocol.engine.Ci;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.DataInputStream;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.io.OutputStream;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Stream;

/**
 * A SoftHSM token behind {@code imitation.c}, which adds a vendor's habits and fails a chosen call.
 * Requests are answered in this process, so that a test can afford thousands.
 */
final class ImitatedToken {
  static final int LOGIN = 18;
  static final int DECRYPT_INIT = 33;

  /** Keeps JNA from unloading the libraries between requests. */
  private static final List<NativeLibrary> LOADED = new ArrayList<>();

  final SoftToken soft;
  final List<String> said = new ArrayList<>();
  private final Path folder;
  private final List<Path> first;

  ImitatedToken(Path folder) throws IOException, InterruptedException {
    Ci.require(Files.exists(Path.of(SoftToken.MODULE)), "SoftHSM");
    Ci.require(
        Stream.of(System.getenv("PATH").split(File.pathSeparator))
            .anyMatch(directory -> Files.isExecutable(Path.of(directory, "cc"))),
        "cc");
    this.folder = folder;
    soft = SoftToken.in(folder);
    soft.tool("--pin " + SoftToken.PIN + " -k --key-type rsa:2048 --label spare --id 01fe");
    // A copy has its own state, apart from a SoftHSM that another test has loaded.
    Files.copy(Path.of(SoftToken.MODULE), folder.resolve("soft.so"));
    Path source = folder.resolve("imitation.c");
    try (InputStream in = ImitatedToken.class.getResourceAsStream("imitation.c")) {
      Files.copy(Objects.requireNonNull(in), source);
    }
    soft.run("cc -shared -fPIC -DFOLDER=\"%s\" -o %s %s -ldl".formatted(folder, module(), source));
    LOADED.add(NativeLibrary.getInstance(module()));
    first = objects();
    behaveAs("plain");
  }

  String module() {
    return folder.resolve("imitation.so").toString();
  }

  void behaveAs(String habit) throws IOException {
    plan(habit + " 0 0 0");
  }

  /** Fails one call, counted from now and from 1, before or after it takes effect. */
  void fail(int call, long code, boolean after) throws IOException {
    plan("plain %d %d %d".formatted(call, code, after ? 1 : 0));
  }

  private void plan(String plan) throws IOException {
    Files.writeString(folder.resolve("plan"), plan);
    Files.writeString(folder.resolve("calls"), "");
  }

  /** Returns the calls since the last plan, as positions in CK_FUNCTION_LIST. */
  List<Integer> calls() throws IOException {
    return Files.readString(folder.resolve("calls")).chars().boxed().toList();
  }

  /** Returns the number of key pairs beside the spare one. */
  int keys() throws IOException {
    return (objects().size() - first.size()) / 2;
  }

  void deleteKeys() throws IOException {
    for (Path object : objects()) {
      if (!first.contains(object)) {
        Files.delete(object);
      }
    }
  }

  private List<Path> objects() throws IOException {
    try (Stream<Path> files = Files.walk(folder.resolve("tokens"))) {
      return files.filter(file -> file.toString().matches(".*(?<!token)\\.object")).toList();
    }
  }

  /** Adds an empty token with the same label and PIN. */
  void addTwin() throws IOException, InterruptedException {
    SoftToken.in(folder);
  }

  TokenChoice choice() {
    return choice("token=t", SoftToken.PIN);
  }

  TokenChoice choice(String attributes, String pin) {
    String uri = "pkcs11:" + attributes + "?module-path=" + module();
    return new TokenChoice(
        TokenUri.ofKey(uri, Map.of(), IllegalArgumentException::new),
        pin.getBytes(StandardCharsets.UTF_8),
        said::add,
        token -> new InProcess());
  }

  /** Has the token open a file of a node's directory, as the node's start does. */
  static void start(Path node) throws IOException {
    TokenKey key = Protection.of(node).orElseThrow().key();
    new TokenLogin(node, key).open(Envelope.probe(key), token -> new InProcess());
  }

  /** Runs the child's code when the parent asks for its output. */
  private static final class InProcess extends Process {
    private final ByteArrayOutputStream request = new ByteArrayOutputStream();

    @Override
    public OutputStream getOutputStream() {
      return request;
    }

    @Override
    public InputStream getInputStream() {
      ByteArrayOutputStream answer = new ByteArrayOutputStream();
      try {
        new TokenChild(new DataInputStream(new ByteArrayInputStream(request.toByteArray())))
            .answer(answer);
      } catch (IOException e) {
        throw new UncheckedIOException(e);
      }
      return new ByteArrayInputStream(answer.toByteArray());
    }

    @Override
    public InputStream getErrorStream() {
      return InputStream.nullInputStream();
    }

    @Override
    public int waitFor() {
      return 0;
    }

    @Override
    public int exitValue() {
      return 0;
    }

    @Override
    public void destroy() {}

    @Override
    public ProcessHandle toHandle() {
      return ENDED;
    }
  }

  /** A process that has ended, for the parent to kill. */
  private static final ProcessHandle ENDED = ended();

  private static ProcessHandle ended() {
    try {
      return new ProcessBuilder(
              Path.of(System.getProperty("java.home"), "bin", "java").toString(), "-version")
          .start()
          .onExit()
          .join()
          .toHandle();
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }
}
