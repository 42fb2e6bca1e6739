package io.countersign.coordinator.http;

import akka.http.javadsl.model.ContentTypes;
import akka.http.javadsl.model.HttpEntities;
import akka.http.javadsl.model.HttpResponse;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.util.ArrayList;
import java.util.HashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.stream.IntStream;

/**
 * The OpenAPI 3.1 document of {@code /v1}, served at {@code /v1/openapi.json}. It is also the table
 * of paths and their methods: an operation that it does not describe is not served.
 */
final class ApiDescription {
  private static final String RESOURCE = "openapi.json";

  private final byte[] octets;

  /** Methods by the segments of a path template. */
  private final Map<List<String>, List<String>> methods = new HashMap<>();

  ApiDescription() {
    try (InputStream in = ApiDescription.class.getResourceAsStream(RESOURCE)) {
      if (in == null) {
        throw new IllegalStateException(RESOURCE + " is missing from the program");
      }
      octets = in.readAllBytes();
      for (var path : new ObjectMapper().readTree(octets).path("paths").properties()) {
        methods.put(List.of(path.getKey().substring(1).split("/")), methodsOf(path.getValue()));
      }
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  private static List<String> methodsOf(JsonNode pathItem) {
    List<String> all = new ArrayList<>();
    pathItem.fieldNames().forEachRemaining(name -> all.add(name.toUpperCase(Locale.ROOT)));
    if (all.contains("GET")) {
      all.add("HEAD");
    }
    return all.stream().sorted().toList();
  }

  /** The methods of a path; empty if there is no such path. */
  List<String> methods(List<String> path) {
    return methods.entrySet().stream()
        .filter(entry -> matches(entry.getKey(), path))
        .flatMap(entry -> entry.getValue().stream())
        .distinct()
        .toList();
  }

  private static boolean matches(List<String> template, List<String> path) {
    return template.size() == path.size()
        && IntStream.range(0, path.size())
            .allMatch(i -> template.get(i).startsWith("{") || template.get(i).equals(path.get(i)));
  }

  HttpResponse response() {
    return HttpResponse.create()
        .withEntity(HttpEntities.create(ContentTypes.APPLICATION_JSON, octets));
  }
}
