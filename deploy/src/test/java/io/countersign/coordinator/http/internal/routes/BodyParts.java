package io.countersign.coordinator.http.internal.routes;

import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.internal.chain.KeyChain;
import io.countersign.protocol.internal.rehearsal.Question;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.List;

/** Fuzz targets for the API's smaller bodies. */
public final class BodyParts {
  private BodyParts() {}

  public static Part bodies() {
    Octets some = Octets.of(Scene.DOCUMENT);
    Question question = new Question("amber", some.sha256(), some.sha256(), some, some);
    List<Object> all =
        List.of(
            new RecordRoutes.RecordBody("a.b.c"),
            new MandateCalls.EndBody("a.b.c"),
            new KeyChain.Body(List.of(some), "a.b.c"),
            new AttachmentRoutes.AttachmentBody(some),
            new TokenRoutes.TokenBody("ci", some.sha256().hex(), "read", 9),
            question,
            question.unproved("locked", ""));
    return Part.of(
        Form.TYPED,
        input -> Json.read("body", Part.rest(input), Part.selected(all, input).getClass()),
        Part.numbered(all, Json::write));
  }
}
