package io.countersign.protocol.offline;

import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ArrayNode;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.testing.TestEvidence;
import io.countersign.protocol.thresholdrsa.CheckFailed;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;

/** Helpers that tamper with the text of an evidence file. */
final class Altered {
  private static final ObjectMapper JSON = new ObjectMapper();

  private Altered() {}

  /** Returns a changed evidence file in canonical encoding. */
  static byte[] file(EvidenceFile file, Consumer<ObjectNode> change) {
    ObjectNode root = tree(file);
    change.accept(root);
    try {
      return (JSON.writeValueAsString(root) + "\n").getBytes(StandardCharsets.UTF_8);
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  static ObjectNode tree(EvidenceFile file) {
    try {
      return (ObjectNode) JSON.readTree(file.octets());
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /**
   * @param place from 0
   */
  static ObjectNode signer(ObjectNode file, int place) {
    return (ObjectNode) file.withArray("signers").get(place);
  }

  static ArrayNode approvals(ObjectNode file, int place) {
    return signer(file, place).withArray("approvals");
  }

  /** Copies a field from another file. */
  static Consumer<ObjectNode> taken(String field, EvidenceFile from) {
    return file -> file.set(field, tree(from).get(field));
  }

  /** Copies one signer's field from another file. */
  static Consumer<ObjectNode> taken(int place, String field, EvidenceFile from) {
    return file -> signer(file, place).set(field, signer(tree(from), place).get(field));
  }

  /** Changes a character near the end of a text, where the signature is. */
  static String bent(String text) {
    int at = text.length() - 8;
    return text.substring(0, at) + (text.charAt(at) == 'A' ? 'B' : 'A') + text.substring(at + 1);
  }

  /** Returns the name of the check that rejects a file, or {@code good}. */
  static String check(Octets pin, byte[] file, byte[] document, Octets signature) {
    try {
      EvidenceCheck.verify(
          EvidenceFile.parse(file), pin, TestEvidence.subject(document), signature);
      return "good";
    } catch (EvidenceException e) {
      return e.check();
    } catch (CheckFailed e) {
      return e.check();
    }
  }
}
