package io.countersign.device.internal.admission;

import io.countersign.protocol.wire.DeviceProtocol.RouteHop;
import io.countersign.protocol.wire.Subject;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.Optional;

/**
 * The routes that coordinators gave for the latest serial attempts. Each admits one message from
 * the previous signer and one to the next, so no device can flood another. If a route is forgotten,
 * the coordinator carries the hop. Not thread-safe.
 */
public final class HopRoutes {
  private static final int ROUTES_MAX = 1024;
  private static final int REQUEST_OCTETS = 32;
  private static final int NAME_MAX = 256;

  private final Map<Subject, Route> routes = new LinkedHashMap<>();

  /** A route whose neighbours are empty once they are used. */
  private record Route(String coordinator, String previous, String next) {}

  /** Keeps a well-formed route, unless the attempt has had one. */
  public void add(String coordinator, RouteHop route) {
    if (route.request().length() != REQUEST_OCTETS
        || Math.max(route.previous().length(), route.next().length()) > NAME_MAX) {
      return;
    }
    routes.putIfAbsent(Subject.of(route), new Route(coordinator, route.previous(), route.next()));
    if (routes.size() > ROUTES_MAX) {
      routes.remove(routes.keySet().iterator().next());
    }
  }

  public boolean has(Subject attempt) {
    return routes.containsKey(attempt);
  }

  /** Returns the route's coordinator, once, if this device is the previous signer. */
  public Optional<String> admit(Subject attempt, String device) {
    Route route = routes.get(attempt);
    if (route == null || !route.previous().equals(device)) {
      return Optional.empty();
    }
    routes.put(attempt, new Route(route.coordinator(), "", route.next()));
    return Optional.of(route.coordinator());
  }

  /** Returns the next signer, once. */
  public Optional<String> takeNext(Subject attempt) {
    Route route = routes.get(attempt);
    if (route == null || route.next().isEmpty()) {
      return Optional.empty();
    }
    routes.put(attempt, new Route(route.coordinator(), route.previous(), ""));
    return Optional.of(route.next());
  }
}
