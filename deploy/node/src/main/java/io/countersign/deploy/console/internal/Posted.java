package io.countersign.deploy.console.internal;

import com.fasterxml.jackson.databind.JsonNode;
import io.countersign.protocol.evidence.EvidenceException;
import io.countersign.protocol.evidence.Json;
import io.countersign.protocol.thresholdrsa.Octets;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;
import java.util.Optional;

/** A JSON object that a page posted. An optional field may be absent or null. */
record Posted(JsonNode object) {
  static Posted of(byte[] json) {
    JsonNode object = Json.read("call", json, JsonNode.class);
    if (!object.isObject()) {
      throw malformed("the body", "an object");
    }
    return new Posted(object);
  }

  Optional<Posted> part(String name) {
    return object.hasNonNull(name) ? Optional.of(new Posted(object.get(name))) : Optional.empty();
  }

  String text(String name) {
    if (!object.path(name).isTextual()) {
      throw malformed(name, "a string");
    }
    return object.get(name).textValue();
  }

  /** Returns a text without its margins, unless that is empty. */
  Optional<String> optionalText(String name) {
    return part(name).map(present -> text(name).strip()).filter(text -> !text.isEmpty());
  }

  List<String> texts(String name) {
    List<String> all = new ArrayList<>();
    object.path(name).forEach(one -> all.add(one.asText()));
    return all;
  }

  Octets bytes(String name) {
    try {
      return Octets.of(Base64.getUrlDecoder().decode(text(name)));
    } catch (IllegalArgumentException e) {
      throw malformed(name, "base64url");
    }
  }

  Optional<Octets> optionalBytes(String name) {
    return part(name).map(present -> bytes(name));
  }

  /** Returns an optional array whose elements are in Base64, as the coordinator sends them. */
  List<Octets> base64List(String name) {
    List<Octets> all = new ArrayList<>();
    try {
      object
          .path(name)
          .forEach(one -> all.add(Octets.of(Base64.getDecoder().decode(one.asText()))));
    } catch (IllegalArgumentException e) {
      throw malformed(name, "an array of Base64 strings");
    }
    return all;
  }

  Optional<Long> count(String name) {
    Optional<JsonNode> value = part(name).map(Posted::object);
    if (value
        .filter(number ->
            !number.isIntegralNumber() || !number.canConvertToLong() || number.longValue() < 0)
        .isPresent()) {
      throw malformed(name, "a whole number from 0");
    }
    return value.map(JsonNode::longValue);
  }

  boolean flag(String name) {
    return object.path(name).booleanValue();
  }

  static EvidenceException malformed(String name, String expected) {
    return new EvidenceException("call", name + " must be " + expected);
  }
}
