package io.countersign.protocol.evidence;

import com.fasterxml.jackson.annotation.JsonCreator;
import com.fasterxml.jackson.annotation.JsonProperty;

/** The JSON form of an approved model, in which the fields of record version 4 may be absent. */
final class ModelForm {
  private final String name;
  private final String standard;

  @JsonProperty String certificate = "";
  @JsonProperty boolean cardSignature;

  @JsonCreator
  ModelForm(@JsonProperty("name") String name, @JsonProperty("standard") String standard) {
    this.name = name;
    this.standard = standard;
  }

  AccessPolicy.Model model() {
    return new AccessPolicy.Model(name, standard, certificate, cardSignature);
  }
}
