package io.countersign.deploy.manual;

import static io.countersign.deploy.manual.GeneratedPage.row;
import static io.countersign.deploy.manual.GeneratedPage.table;
import static java.util.stream.Collectors.joining;

import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Keeps docs/reference/routes.md equal to the coordinator's OpenAPI description. */
class RoutesPageIT {
  /** The keywords of a schema that restrict its values, in the order in which they are shown. */
  private static final List<String> RESTRICTIONS =
      List.of(
          "const", "minimum", "maximum", "minItems", "maxItems", "maxLength", "pattern", "default");

  private final JsonNode api;

  RoutesPageIT() throws IOException {
    try (InputStream in =
        getClass().getResourceAsStream("/io/countersign/coordinator/http/openapi.json")) {
      api = new ObjectMapper().readTree(in);
    }
  }

  @Test
  void thePageIsCurrent() throws IOException {
    List<String> credentials =
        api.at("/components/securitySchemes")
            .propertyStream()
            .map(scheme -> row(scheme.getKey(), sentAs(scheme.getValue()), text(scheme.getValue())))
            .toList();
    List<String> errors =
        api.at("/components/schemas/Problem/properties/code/oneOf")
            .valueStream()
            .map(error -> row(code(error.get("const").asText()), text(error)))
            .toList();
    StringBuilder routes = new StringBuilder();
    for (Map.Entry<String, JsonNode> path : api.get("paths").properties()) {
      path.getValue()
          .forEachEntry((method, route) -> routes.append(route(method, path.getKey(), route)));
    }
    String objects =
        api.at("/components/schemas")
            .propertyStream()
            .map(schema -> object(schema.getKey(), schema.getValue()))
            .collect(joining());

    GeneratedPage.requireCurrent(
        "routes.md",
        getClass(),
        """
        # Routes of the HTTP API

        This page shows the coordinator's `GET /v1/openapi.json`. [HTTP API](api.md) has an example, the signed objects, and the rules that span several routes.

        ## Credentials

        Each route lists its credentials, of which any one is enough.
        %s
        ## Errors

        Any route may answer with a [Problem](#problem), of the type `application/problem+json`.
        %s
        ## Routes
        %s
        ## Objects
        %s\
        """
            .formatted(
                table(credentials, "Name", "Sent as", "Meaning"),
                table(errors, "Code", "Status and meaning"),
                routes,
                objects));
  }

  private static String sentAs(JsonNode scheme) {
    return switch (scheme.get("type").asText()) {
      case "mutualTLS" -> "A client certificate";
      case "http" -> "`Authorization: Bearer`";
      default -> code(scheme.get("name").asText());
    };
  }

  private String route(String method, String path, JsonNode route) {
    String callers =
        (route.has("security") ? route : api)
            .get("security")
            .valueStream()
            .map(schemes -> schemes.propertyStream().map(Map.Entry::getKey).toList())
            .map(names -> names.isEmpty() ? "none" : String.join(" with ", names))
            .collect(joining(", "));
    List<String> rows = new ArrayList<>();
    for (JsonNode listed : route.path("parameters")) {
      JsonNode parameter =
          listed.has("$ref") ? api.at(listed.get("$ref").asText().substring(1)) : listed;
      String required = parameter.path("required").asBoolean() ? ", required" : "";
      String place = " (" + parameter.get("in").asText() + required + ")";
      rows.add(
          row(
              code(parameter.get("name").asText()) + place,
              type(parameter.get("schema")),
              text(parameter)));
    }
    if (route.has("requestBody")) {
      rows.addAll(body("Body", route.get("requestBody")));
    }
    route
        .get("responses")
        .propertyStream()
        .filter(answer -> !answer.getKey().equals("default"))
        .forEach(answer -> rows.addAll(body("Answer " + answer.getKey(), answer.getValue())));
    return "\n### %s %s\n\n%s. Credentials: %s.\n%s%s"
        .formatted(
            method.toUpperCase(Locale.ROOT),
            path,
            route.get("summary").asText(),
            callers,
            paragraph(route),
            table(rows, "Part", "Type", "Meaning"));
  }

  /** Returns the row of a request's or answer's body, and those of any fields declared in place. */
  private static List<String> body(String label, JsonNode body) {
    String types =
        body.path("content")
            .propertyStream()
            .map(media ->
                media.getKey().equals("application/json")
                    ? type(media.getValue().path("schema"))
                    : code(media.getKey()))
            .collect(joining(" or "));
    return Stream.concat(
            Stream.of(row(label, types, text(body))),
            fields("", body.at("/content/application~1json/schema")))
        .toList();
  }

  private static String object(String name, JsonNode schema) {
    return "\n### %s\n%s%s"
        .formatted(
            name,
            paragraph(schema),
            table(fields("", schema).toList(), "Field", "Type", "Meaning"));
  }

  /** Returns a row for each field of an object, each followed by the rows of its own fields. */
  private static Stream<String> fields(String prefix, JsonNode object) {
    return object
        .path("properties")
        .propertyStream()
        .flatMap(field -> {
          String name = prefix + field.getKey();
          JsonNode schema = field.getValue();
          boolean required =
              object
                  .path("required")
                  .valueStream()
                  .anyMatch(n -> n.asText().equals(field.getKey()));
          return Stream.concat(
              Stream.of(
                  row(code(name) + (required ? "" : " (optional)"), type(schema), text(schema))),
              schema.has("items")
                  ? fields(name + "[].", schema.get("items"))
                  : fields(name + ".", schema));
        });
  }

  private static String type(JsonNode schema) {
    List<String> parts = new ArrayList<>();
    if (schema.has("$ref")) {
      String name = schema.get("$ref").asText().replaceFirst(".*/", "");
      parts.add("[%s](#%s)".formatted(name, name.toLowerCase(Locale.ROOT)));
    } else if (schema.has("oneOf")) {
      parts.add("One of the [errors](#errors)");
    } else if (schema.has("enum")) {
      schema.get("enum").forEach(value -> parts.add(code(value.asText())));
    } else if (schema.has("items")) {
      parts.add("list of " + type(schema.get("items")));
    } else if (schema.path("additionalProperties").isObject()) {
      parts.add("map to " + type(schema.get("additionalProperties")));
    } else if (schema.has("type")) {
      parts.add(schema.get("type").asText());
    }
    RESTRICTIONS.stream()
        .filter(schema::has)
        .forEach(keyword -> parts.add(keyword + " " + code(schema.get(keyword).asText())));
    return String.join(", ", parts);
  }

  private static String paragraph(JsonNode described) {
    return described.has("description") ? "\n" + text(described) + "\n" : "";
  }

  private static String text(JsonNode described) {
    return described.path("description").asText();
  }

  private static String code(String text) {
    return "`" + text + "`";
  }
}
