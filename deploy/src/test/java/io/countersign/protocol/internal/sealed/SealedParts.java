package io.countersign.protocol.internal.sealed;

import io.countersign.deploy.fuzz.Entry;
import io.countersign.deploy.fuzz.Form;
import io.countersign.deploy.fuzz.Part;
import io.countersign.deploy.fuzz.Scene;
import io.countersign.protocol.engine.AgreementKey;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.Map;
import java.util.concurrent.CompletableFuture;
import java.util.function.UnaryOperator;

/** Fuzz targets for sealed calls and their answers. */
public final class SealedParts {
  private SealedParts() {}

  public static Map<String, Entry> parts() {
    AgreementKey key = AgreementKey.fresh();
    SealedSender sender = new SealedSender("ring", "node", Octets.of(key.spki()), Scene.CLOCK);
    Call call = Call.post("/sign-in", "Bearer a", Scene.DOCUMENT);
    byte[] sealed = sender.seal(call);
    UnaryOperator<byte[]> serve =
        bytes ->
            new SealedRecipient("ring", "node", key, Scene.CLOCK)
                .serve(
                    bytes,
                    (opened, session) ->
                        CompletableFuture.completedFuture(Answer.json(200, Scene.DOCUMENT)))
                .toCompletableFuture()
                .join();
    return Map.of(
        "sealed-call",
            Part.of(Form.OCTETS, bytes -> Part.accepted(serve.apply(bytes).length > 0), sealed)
                .refusing(SealedException.class),
        "sealed-answer",
            Part.of(Form.OCTETS, answer -> sender.open(sealed, answer), serve.apply(sealed))
                .refusing(SealedException.class),
        "opened-call",
            Part.of(
                    Form.OCTETS,
                    plain -> Part.same(Octets.of(plain), Octets.of(Call.parse(plain).encoded())),
                    call.encoded())
                .refusing(SealedException.class));
  }
}
