package io.countersign.deploy.console.internal;

import io.countersign.deploy.web.internal.StaticFiles;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import java.util.List;

/** Lists the routes of the console, with the handler of each. */
final class ConsoleRoutes {
  static final String HELLO = "/api/hello";
  static final String STORE = "/api/store";
  static final String HOST = "/api/host/";
  static final String DESK = "/api/desk/";
  static final String RECORDS = "/api/records";
  static final String CA_DATABASE = "/api/ca-database";

  /** The header that carries the token of a sign-in. */
  static final String SESSION = "Countersign-Session";

  static final int SMALL_BYTES = 1024;

  /** The key store's limit, with room for the seal. */
  private static final int STORE_BYTES = 132 * 1024;

  /** The coordinator's limit for a body. */
  private static final int HOST_BYTES = 2 * 1024 * 1024;

  /** A call to a desk can carry a document of 1 MiB. */
  private static final int DESK_BYTES = 3 * 1024 * 1024;

  private static final String FILES = "/io/countersign/agent/console/";

  private ConsoleRoutes() {}

  /** The routes whose answers come from the node, wherever the page is served. */
  record Backend(
      WebRoute.Handler hello,
      WebRoute.Handler store,
      WebRoute.Handler host,
      WebRoute.Handler desk) {}

  static List<WebRoute> of(Backend node, Rendering rendering, CaCalls ca) {
    FileSignatures files = new FileSignatures(rendering.records(), ca.keys());
    return List.of(
        WebRoute.get(HELLO, node.hello()),
        WebRoute.post(STORE, STORE_BYTES, node.store()),
        WebRoute.post(HOST, HOST_BYTES, node.host()),
        WebRoute.post(DESK, DESK_BYTES, node.desk()),
        WebRoute.post(
            "/api/review", rendering.maxBytes(), call -> rendering.review(call, ca.keys())),
        WebRoute.post(
            "/api/evidence", rendering.maxBytes(), call -> rendering.evidence(call, ca.keys())),
        WebRoute.post("/api/history", SMALL_BYTES, rendering::history),
        WebRoute.post("/api/signing-input", FileSignatures.MAX_BYTES, files::signingInput),
        WebRoute.post("/api/signature-file", rendering.maxBytes(), files::signatureFile),
        ca.route("/api/certificates", CaListings::search),
        ca.route("/api/ca-file", CaListings::file),
        ca.route("/api/certificate-draft", CaDrafts::certificate),
        ca.route("/api/revocation-draft", CaDrafts::revocation),
        StaticFiles.route(FILES));
  }

  /** The body of a call to {@link #RECORDS}. */
  record From(long from) {
    static From of(byte[] json) {
      return Json.read("call", json, From.class);
    }
  }

  /** The body of a call to {@link #CA_DATABASE}. */
  record Lookup(String path) {}

  /** Consecutive records; none if there are no more. */
  record Records(List<String> records) {}
}
