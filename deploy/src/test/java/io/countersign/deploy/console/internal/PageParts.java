package io.countersign.deploy.console.internal;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.deploy.web.internal.WebRoute;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.evidence.internal.request.Mandate;
import io.countersign.protocol.offline.EvidenceFile;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.testing.TestMandates;
import io.countersign.protocol.testing.TestRing;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.net.InetAddress;
import java.nio.charset.StandardCharsets;
import java.util.Base64;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.OptionalInt;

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
            json -> rendering.review(call(json), new FormatKeys((path, caller) -> json)),
            Map.of(
                "request",
                Scene.REQUEST.jws().text(),
                "content",
                Base64.getUrlEncoder().encodeToString(Scene.DOCUMENT),
                "full",
                true)),
        "console-evidence",
        evidence(rendering),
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

  /**
   * Returns a part for the check of evidence. An input leaves out the long configuration record,
   * and may give the evidence as an object instead of text, so that mutations keep it well formed.
   */
  private static Part evidence(Rendering rendering) {
    EvidenceFile file =
        TestEvidence.of(Scene.MEMORY, Scene.REQUEST, Scene.NOW).withRecords(List.of());
    Base64.Encoder base64 = Base64.getUrlEncoder();
    String signature =
        base64.encodeToString(TestEvidence.signature(Scene.MEMORY, Scene.REQUEST).toByteArray());
    Map<String, Object> document =
        Map.of(
            "size", Scene.DOCUMENT.length,
            "digests", Map.of("SHA-256", Octets.of(Scene.DOCUMENT).sha256().hex()),
            "content", base64.encodeToString(Scene.DOCUMENT));
    String text = "\uFEFF" + new String(file.octets(), StandardCharsets.UTF_8);
    return Part.json(
        json -> {
          byte[] reply =
              rendering
                  .evidence(call(completed(json)), new FormatKeys((path, caller) -> json))
                  .body()
                  .toByteArray();
          Part.accepted(Json.read("reply", reply, JsonNode.class).path("good").booleanValue());
        },
        Map.of("evidence", text, "document", document, "signature", signature),
        Map.of("evidence", file, "signature", signature),
        Map.of("evidence", underGrant()));
  }

  /** Returns the console's answer to a body of {@code /api/evidence}. */
  public static JsonNode checkEvidence(TestRing ring, Object body)
      throws IOException, InterruptedException {
    var records =
        new VerifiedRecords(ring.pin(), (from, _) -> from == 0 ? List.of(ring.text()) : List.of());
    byte[] reply =
        new Rendering(records, 1 << 20)
            .evidence(call(Json.write(body)), new FormatKeys((_, _) -> new byte[0]))
            .body()
            .toByteArray();
    return Json.read("reply", reply, JsonNode.class);
  }

  /** Turns an input's evidence into text, with the ring's record. */
  private static byte[] completed(byte[] json) {
    if (!(Json.read("fuzz", json, JsonNode.class) instanceof ObjectNode body)) {
      return json;
    }
    JsonNode evidence = body.path("evidence");
    if (evidence.isObject() || evidence.isTextual()) {
      String text = evidence.isObject() ? evidence.toString() : evidence.textValue();
      body.put(
          "evidence",
          text.replace("\"records\":[]", "\"records\":[\"" + Scene.MEMORY.text() + "\"]"));
    }
    return Json.write(body);
  }

  private static EvidenceFile underGrant() {
    TestMandates mandates = new TestMandates(Scene.MEMORY, Scene.NOW);
    Mandate grant = mandates.grant(5);
    EvidenceFile own =
        TestEvidence.of(
            Scene.MEMORY, mandates.use(grant, "a").sign(), Scene.NOW, OptionalInt.of(2));
    List<EvidenceFile.Signer> signers =
        own.signers().stream()
            .map(one ->
                new EvidenceFile.Signer(
                    one.device(),
                    approvals(grant, one.device()),
                    one.vote(),
                    one.y(),
                    one.proof(),
                    one.signature()))
            .toList();
    return new EvidenceFile(
            own.type(),
            own.v(),
            List.of(),
            own.request(),
            1,
            own.mode(),
            own.row(),
            signers,
            own.log())
        .under(TestMandates.slot(grant, 2));
  }

  private static List<String> approvals(Mandate grant, int index) {
    String device = Scene.RING.key(TestRing.MAIN).orElseThrow().device(index).name();
    return Scene.RING.agentsOf(device).stream()
        .map(agent -> TestEvidence.approval(Scene.MEMORY, grant.parent(), agent, Scene.NOW))
        .toList();
  }

  private static WebRoute.Call call(byte[] body) {
    return new WebRoute.Call(
        "",
        InetAddress.getLoopbackAddress(),
        name -> Optional.empty(),
        () -> body,
        Map.of(),
        List.of());
  }
}
