package io.countersign.deploy.console.internal;

import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfig;
import io.countersign.deploy.web.internal.WebServer;
import io.countersign.protocol.internal.io.DurableFiles;
import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.Socket;
import java.nio.charset.StandardCharsets;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Optional;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/**
 * Starts a console's web server as soon as that is possible. A failure does not stop the node,
 * whose other approvers need no console. Its cause is logged, and kept in a file for {@code
 * doctor}. Thread-safe.
 */
public final class ConsoleListener implements AutoCloseable {
  private static final Logger LOG = LoggerFactory.getLogger(ConsoleListener.class);
  private static final String PROBLEM = "not-served";
  private static final int FIRST_UNPRIVILEGED_PORT = 1024;

  /** Starts the server. */
  @FunctionalInterface
  interface Starter {
    WebServer start() throws IOException;
  }

  private final String node;
  private final NodeConfig.Console console;
  private final Starter starter;
  private Optional<WebServer> server = Optional.empty();
  private String problem = "";
  private boolean closed;

  ConsoleListener(String node, NodeConfig.Console console, Starter starter) {
    this.node = node;
    this.console = console;
    this.starter = starter;
  }

  /** Returns why the node could not serve this console when it last tried, and what to do. */
  public static Optional<String> problem(NodeConfig.Console console) throws IOException {
    Path file = console.folder().resolve(PROBLEM);
    return Files.exists(file) ? Optional.of(Files.readString(file)) : Optional.empty();
  }

  /** Returns what a node needs to listen at a privileged port. Empty for any other port. */
  public static Optional<String> privilege(String node, Endpoint listen) {
    return listen.port() >= FIRST_UNPRIVILEGED_PORT
        ? Optional.empty()
        : Optional.of(
            "port %d needs a privilege: add AmbientCapabilities=CAP_NET_BIND_SERVICE under [Service] with 'systemctl edit countersign@%s'"
                .formatted(listen.port(), node));
  }

  /** Tries to start the server, unless it runs. */
  synchronized void listen() {
    if (closed || server.isPresent()) {
      return;
    }
    try {
      requireBindable();
      server = Optional.of(starter.start());
      LOG.info("the console is at {}/", console.url());
      note("");
    } catch (IOException | RuntimeException e) {
      String cause = String.valueOf(e.getMessage());
      if (!cause.equals(problem)) {
        LOG.error("the node runs without its console: {}", cause);
        note(cause);
      }
    }
  }

  /** Costs far less than a server that fails to start, and gives the system's own reason. */
  private void requireBindable() throws IOException {
    Endpoint listen = console.listen();
    try (Socket probe = new Socket()) {
      probe.setReuseAddress(true);
      probe.bind(new InetSocketAddress(listen.host(), listen.port()));
    } catch (IOException e) {
      String reason = String.valueOf(e.getMessage());
      String remedy =
          reason.contains("in use")
              ? "stop the program that 'ss -ltnp' shows there"
              : privilege(node, listen)
                  .filter(_ -> reason.contains("denied"))
                  .map(text -> text + ", and restart the node")
                  .orElse("give this machine that address");
      throw new IOException(
          "cannot listen at %s (%s): %s. Or choose another address with 'countersign node configure %s --console URL', and restart the node"
              .formatted(listen, reason, remedy, node),
          e);
    }
  }

  private void note(String cause) {
    problem = cause;
    Path file = console.folder().resolve(PROBLEM);
    try {
      if (cause.isEmpty()) {
        Files.deleteIfExists(file);
      } else {
        DurableFiles.replace(file, cause.getBytes(StandardCharsets.UTF_8));
      }
    } catch (IOException e) {
      LOG.warn("doctor may misreport the console, since {} cannot be changed", file, e);
    }
  }

  @Override
  public synchronized void close() {
    closed = true;
    server.ifPresent(WebServer::close);
  }
}
