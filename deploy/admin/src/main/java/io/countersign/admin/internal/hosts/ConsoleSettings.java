package io.countersign.admin.internal.hosts;

import static io.countersign.admin.internal.Mistakes.mistake;

import com.typesafe.config.ConfigUtil;
import io.countersign.admin.Listener;
import io.countersign.admin.internal.changes.party.JoinRequest;
import io.countersign.deploy.config.ConfigException;
import io.countersign.deploy.config.Endpoint;
import io.countersign.deploy.config.NodeConfigReader;
import io.countersign.deploy.config.internal.Origin;
import io.countersign.deploy.config.internal.ProblemList;
import io.countersign.deploy.console.internal.ConsoleListener;
import io.countersign.deploy.local.RingFolder;
import io.countersign.deploy.web.internal.PemIdentity;
import io.countersign.protocol.evidence.Name;
import io.countersign.protocol.evidence.Ring;
import io.countersign.protocol.evidence.Role;
import java.io.IOException;
import java.net.URI;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import org.jspecify.annotations.Nullable;

/**
 * The settings of the web console of an approvers' node. An empty one is left as it is.
 *
 * @param url where browsers open it
 * @param api API addresses by coordinator
 */
public record ConsoleSettings(
    String url,
    String listen,
    Map<String, String> api,
    @Nullable Path certificate,
    @Nullable Path key) {

  private static final List<String> LOOPBACK = List.of("localhost", "127.0.0.1");

  /** Returns the defaults for all but the URL. */
  public static ConsoleSettings at(String url) {
    return new ConsoleSettings(url, "", Map.of(), null, null);
  }

  boolean isGiven() {
    return !url.isEmpty() || !listen.isEmpty() || !api.isEmpty() || certificate != null;
  }

  /** Checks the given settings against the ring. */
  public void check(Ring ring) {
    if (!url.isEmpty()) {
      var _ = origin();
    }
    if (!listen.isEmpty()) {
      JoinRequest.endpoint(listen);
    }
    api.forEach((name, address) -> {
      if (ring.inForce(Role.COORDINATOR).stream().noneMatch(one -> one.name().equals(name))) {
        throw mistake("--console-api: the ring has no coordinator " + Name.printable(name));
      }
      JoinRequest.endpoint(address);
    });
    if (certificate != null && key != null) {
      checkFiles(certificate, key);
    } else if (certificate != null || key != null) {
      throw mistake("give --console-certificate and --console-key together");
    }
  }

  private static void checkFiles(Path certificate, Path key) {
    ProblemList problems = new ProblemList();
    problems.trusted("certificate", certificate);
    problems.secret("key", key);
    ConfigException.throwIfAny("The console cannot use these files", problems);
    try {
      PemIdentity.read(certificate, key);
    } catch (IOException e) {
      throw mistake(String.valueOf(e.getMessage()));
    }
  }

  /** Puts the given settings into a node's configuration, and keeps its other console settings. */
  public void applyTo(ConfigFile config, Listener listener) {
    if (!isGiven()) {
      return;
    }
    if (!config.has("console")) {
      if (url.isEmpty()) {
        throw mistake("this node serves no console yet: add --console https://HOST:PORT");
      }
      config.set("console", "{\n  folder = console\n}");
    }
    if (!url.isEmpty()) {
      config.set("console.url", ConfigUtil.quoteString(origin().toString()));
    }
    if (!url.isEmpty() || !listen.isEmpty()) {
      config.set("console.listen", "{ " + ConfigFile.fields(address()) + " }");
      ConsoleListener.privilege("NAME", address()).ifPresent(listener::progress);
    }
    if (!api.isEmpty() || !config.has("console.api")) {
      config.set(
          "console.api",
          coordinators(config).entrySet().stream()
              .map(one ->
                  "{ coordinator = \"%s\", %s }"
                      .formatted(one.getKey(), ConfigFile.fields(Endpoint.parse(one.getValue()))))
              .toList());
    }
    if (certificate != null && key != null) {
      config.set("console.certificate", quoted(certificate));
      config.set("console.key", quoted(key));
    }
  }

  private URI origin() {
    try {
      return Origin.https(url);
    } catch (IllegalArgumentException e) {
      throw mistake("--console: " + e.getMessage());
    }
  }

  private Endpoint address() {
    if (!listen.isEmpty()) {
      return Endpoint.parse(listen);
    }
    URI origin = origin();
    return new Endpoint(
        LOOPBACK.contains(origin.getHost()) ? "127.0.0.1" : "0.0.0.0", Origin.port(origin));
  }

  private Map<String, String> coordinators(ConfigFile config) {
    if (!api.isEmpty()) {
      return api;
    }
    Path client = new RingFolder(config.folder().resolve("../..").normalize()).clientConfig();
    if (!Files.exists(client)) {
      throw mistake(
          "it is not known where the coordinators' API listens: add --console-api NAME=HOST:PORT");
    }
    Map<String, String> known = new LinkedHashMap<>();
    NodeConfigReader.readClient(client)
        .coordinators()
        .forEach(one -> known.put(one.name(), one.api().toString()));
    return known;
  }

  private static String quoted(Path file) {
    return ConfigUtil.quoteString(file.toAbsolutePath().toString());
  }
}
