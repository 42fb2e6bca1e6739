package io.countersign.admin.internal.service;

import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonProcessingException;
import com.fasterxml.jackson.databind.DeserializationFeature;
import com.fasterxml.jackson.databind.JsonNode;
import com.fasterxml.jackson.databind.ObjectMapper;
import com.fasterxml.jackson.databind.node.ObjectNode;
import io.countersign.client.service.Item;
import java.io.IOException;
import java.io.InputStream;
import java.util.ArrayList;
import java.util.Base64;
import java.util.List;

/** The file of {@code service do --batch}: a JSON array of items. An error never quotes it. */
public final class BatchFile {
  private static final int MAX_BYTES = 4 * 1024 * 1024;
  private static final ObjectMapper JSON =
      new ObjectMapper()
          .enable(JsonParser.Feature.STRICT_DUPLICATE_DETECTION)
          .enable(DeserializationFeature.FAIL_ON_TRAILING_TOKENS);

  private final JsonNode array;
  private final List<Item> items = new ArrayList<>();

  private BatchFile(JsonNode array) throws IOException {
    this.array = array;
    if (!array.isArray()) {
      throw malformed();
    }
    for (JsonNode item : array) {
      boolean bound = item.has("context");
      if (item.size() != (bound ? 2 : 1)) {
        throw malformed();
      }
      items.add(new Item(bytes(item.path("data")), bound ? bytes(item.path("context")) : null));
    }
  }

  public static BatchFile read(InputStream in) throws IOException {
    byte[] text = in.readNBytes(MAX_BYTES + 1);
    if (text.length > MAX_BYTES) {
      throw new IOException("the batch has more than 4 MiB: split it");
    }
    try {
      return new BatchFile(JSON.readTree(text));
    } catch (JsonProcessingException | IllegalArgumentException mayQuoteTheData) {
      throw malformed();
    }
  }

  public List<Item> items() {
    return List.copyOf(items);
  }

  /** Returns the file with each item's data replaced by its result, as input for a further call. */
  public byte[] with(List<byte[]> results) throws IOException {
    JsonNode copy = array.deepCopy();
    for (int i = 0; i < copy.size(); i++) {
      ((ObjectNode) copy.get(i)).put("data", results.get(i));
    }
    return JSON.writeValueAsBytes(copy);
  }

  private static byte[] bytes(JsonNode value) throws IOException {
    if (!value.isTextual()) {
      throw malformed();
    }
    return Base64.getDecoder().decode(value.textValue());
  }

  private static IOException malformed() {
    return new IOException(
        "the batch is malformed: write a JSON array of objects that have only data and"
            + " optionally context, both in base64");
  }
}
