package io.countersign.deploy.console.internal;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import java.net.InetAddress;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;

/** Fuzzes the bodies that a console reads itself. It passes relayed bodies on unread. */
public final class PageParts {
  private PageParts() {}

  public static Map<String, Entry> parts() {
    String hash = "ab".repeat(32);
    Rendering rendering =
        new Rendering(
            new VerifiedRecords(
                Scene.MEMORY.pin(),
                (from, caller) -> from == 0 ? List.of(Scene.MEMORY.text()) : List.of()),
            1 << 20);
    return Map.of(
        "console-history",
        Part.json(json -> rendering.history(call(json)), Map.of("before", 1, "limit", 5)),
        "console-review",
        Part.json(
            json -> rendering.review(call(json)),
            Map.of(
                "request",
                Scene.REQUEST.jws().text(),
                "content",
                Base64.getUrlEncoder().encodeToString(Scene.DOCUMENT),
                "full",
                true)),
        "console-document",
        Part.json(
            json ->
                Part.accepted(
                    Rendering.subject(Posted.of(json))
                            .digest()
                            .apply(Scene.REQUEST.request().algorithm())
                            .length()
                        > 0),
            Map.of("size", 1, "digests", Map.of("SHA-256", hash))),
        "console-from",
        Part.json(ConsoleRoutes.From::of, new ConsoleRoutes.From(1)),
        "console-hello",
        Part.json(
            json -> Json.readIgnoringUnknown("hello", json, Hello.class).onLoopback(),
            new Hello(hash, "main", "agents-1", hash, true, false, List.of("coordinator"))));
  }

  private static WebRoute.Call call(byte[] body) {
    return new WebRoute.Call(
        "", InetAddress.getLoopbackAddress(), name -> Optional.empty(), () -> body);
  }
}
