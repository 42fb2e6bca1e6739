package io.countersign.deploy.cli;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.File;
import java.io.FileInputStream;
import java.io.IOException;
import java.io.InputStreamReader;
import java.io.OutputStream;
import java.io.PrintStream;
import java.io.RandomAccessFile;
import java.lang.reflect.Field;
import java.lang.reflect.Method;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.List;
import java.util.Locale;
import java.util.Map;

/**
 * A JVM that runs one command line after another for the end-to-end scenarios, because starting
 * Java costs more than most commands do. Its class path is that of the build under test, and then
 * its own classes. It hides those, so that its software hash and child processes are that build's.
 *
 * <p>Each line of the named pipe that is its argument names a directory. That directory has the
 * files {@code arguments} and {@code environment}, whose entries end with NUL. The server writes
 * {@code out}, {@code err} and {@code exit} there, and then a line to the named pipe {@code done}.
 */
public final class CommandServer {
  private static final OutputStream LOG = System.err;
  private static final Redirect OUT = new Redirect();
  private static final Redirect ERR = new Redirect();

  private CommandServer() {}

  public static void main(String[] pipe) throws IOException, ReflectiveOperationException {
    String path = System.getProperty("java.class.path");
    System.setProperty("java.class.path", path.substring(0, path.lastIndexOf(File.pathSeparator)));
    Locale.setDefault(Locale.ROOT);
    System.setOut(new PrintStream(OUT, true, UTF_8));
    System.setErr(new PrintStream(ERR, true, UTF_8));
    ClassLoader loader = loader();
    Thread.currentThread().setContextClassLoader(loader);
    Method command =
        loader
            .loadClass("io.countersign.deploy.cli.CountersignCommand")
            .getMethod("run", String[].class);
    // The pipe is held open for writing too, so that it does not end with each caller.
    try (RandomAccessFile open = new RandomAccessFile(pipe[0], "rw");
        BufferedReader calls =
            new BufferedReader(new InputStreamReader(new FileInputStream(open.getFD()), UTF_8))) {
      for (String line = calls.readLine(); line != null; line = calls.readLine()) {
        Path call = Path.of(line);
        int exit = run(command, call);
        try (RandomAccessFile done = new RandomAccessFile(call.resolve("done").toFile(), "rw")) {
          Files.writeString(call.resolve("exit"), Integer.toString(exit));
          done.write('\n');
        }
      }
    }
  }

  private static int run(Method command, Path call)
      throws IOException, ReflectiveOperationException {
    setEnvironment(entries(call.resolve("environment")));
    try (OutputStream out = Files.newOutputStream(call.resolve("out"));
        OutputStream err = Files.newOutputStream(call.resolve("err"))) {
      OUT.to(out);
      ERR.to(err);
      try {
        return (int) command.invoke(null, (Object) entries(call.resolve("arguments")));
      } finally {
        OUT.to(LOG);
        ERR.to(LOG);
        endHttpClients();
      }
    }
  }

  /**
   * Returns the loader of the command line. Releases up to 0.2.0 have it on the class path, and
   * those up to 0.8.0 have {@code Tools} in another package.
   */
  private static ClassLoader loader() throws ReflectiveOperationException {
    for (String place : List.of("node", "local")) {
      try {
        Class<?> tools = Class.forName("io.countersign.deploy." + place + ".internal.Tools");
        return (ClassLoader) tools.getMethod("loader").invoke(tools.getMethod("open").invoke(null));
      } catch (ClassNotFoundException _) {
        // An earlier release.
      }
    }
    return ClassLoader.getSystemClassLoader();
  }

  private static String[] entries(Path file) throws IOException {
    String[] entries = Files.readString(file).split("\0", -1);
    return Arrays.copyOf(entries, entries.length - 1);
  }

  /** Needs {@code --add-opens java.base/java.util=ALL-UNNAMED}. */
  private static void setEnvironment(String[] entries) throws ReflectiveOperationException {
    Field wrapped = System.getenv().getClass().getDeclaredField("m");
    wrapped.setAccessible(true);
    @SuppressWarnings("unchecked")
    Map<String, String> environment = (Map<String, String>) wrapped.get(System.getenv());
    environment.clear();
    for (String entry : entries) {
      int equals = entry.indexOf('=');
      environment.put(entry.substring(0, equals), entry.substring(equals + 1));
    }
  }

  /** Closes the command's connections, as the end of its process would. */
  private static void endHttpClients() {
    for (Thread thread : Thread.getAllStackTraces().keySet()) {
      if (thread.getName().startsWith("HttpClient-")) {
        thread.interrupt();
      }
    }
  }

  /** A stream whose target changes. The command line keeps the standard streams in constants. */
  private static final class Redirect extends OutputStream {
    private OutputStream target = LOG;

    synchronized void to(OutputStream next) {
      target = next;
    }

    @Override
    public synchronized void write(int value) throws IOException {
      target.write(value);
    }

    @Override
    public synchronized void write(byte[] bytes, int offset, int length) throws IOException {
      target.write(bytes, offset, length);
    }
  }
}
