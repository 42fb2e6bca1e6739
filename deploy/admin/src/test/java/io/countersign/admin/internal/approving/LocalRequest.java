package io.countersign.admin.internal.approving;

import io.countersign.admin.internal.approving.DishonestRequester.Attempt;
import io.countersign.admin.internal.approving.DishonestRequester.Truth;
import io.countersign.client.FileFormat;
import io.countersign.client.internal.Prepared;
import io.countersign.client.internal.SigningKey;
import io.countersign.client.internal.formats.FormatSigning;
import io.countersign.protocol.evidence.SigningRequest;
import java.io.IOException;
import java.nio.file.Path;

/** A signing list's request for one file. Only the digest is sent, as for an Ed25519 key. */
public record LocalRequest(FormatSigning signing, Prepared prepared, Path file) {
  public static LocalRequest of(SigningKey key, FileFormat format, Path top, String path)
      throws IOException {
    Path file = top.resolve(path);
    FormatSigning signing = new FormatSigning(format, key, file, DishonestRequester.NOW);
    String directory = path.contains("/") ? path.substring(0, path.lastIndexOf('/')) : ".";
    return new LocalRequest(signing, signing.prepare().inDirectory(directory), file);
  }

  Attempt attempt() {
    return new Attempt("", "", prepared.toBeSigned(), /* enclosed= */ false, file, Truth.HONEST);
  }

  public SigningRequest request() {
    return attempt().request("main");
  }
}
