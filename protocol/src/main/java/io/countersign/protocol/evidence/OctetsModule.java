package io.countersign.protocol.evidence;

import com.fasterxml.jackson.core.JsonGenerator;
import com.fasterxml.jackson.core.JsonParseException;
import com.fasterxml.jackson.core.JsonParser;
import com.fasterxml.jackson.core.JsonToken;
import com.fasterxml.jackson.core.util.ByteArrayBuilder;
import com.fasterxml.jackson.databind.DeserializationContext;
import com.fasterxml.jackson.databind.JsonDeserializer;
import com.fasterxml.jackson.databind.JsonSerializer;
import com.fasterxml.jackson.databind.SerializerProvider;
import com.fasterxml.jackson.databind.module.SimpleModule;
import com.fasterxml.jackson.dataformat.cbor.CBORParser;
import io.countersign.protocol.thresholdrsa.Octets;
import java.io.IOException;

/** A Jackson module that writes {@link Octets} as binary: a byte string in CBOR, base64 in JSON. */
public final class OctetsModule extends SimpleModule {
  public OctetsModule() {
    addSerializer(
        Octets.class,
        new JsonSerializer<>() {
          @Override
          public void serialize(Octets value, JsonGenerator out, SerializerProvider provider)
              throws IOException {
            out.writeBinary(value.toByteArray());
          }
        });
    addDeserializer(
        Octets.class,
        new JsonDeserializer<>() {
          @Override
          public Octets deserialize(JsonParser in, DeserializationContext context)
              throws IOException {
            if (!(in instanceof CBORParser)) {
              return fromBase64(in);
            }
            if (!in.hasToken(JsonToken.VALUE_EMBEDDED_OBJECT)) {
              return context.reportInputMismatch(Octets.class, "want a byte string");
            }
            return Octets.of(in.getBinaryValue());
          }
        });
  }

  /**
   * Decodes a value of any length. {@code getBinaryValue} applies the parser's limit for text,
   * which a large CRL or a stored row exceeds. Each caller limits its whole input.
   */
  private static Octets fromBase64(JsonParser in) throws IOException {
    var decoded = new ByteArrayBuilder();
    try {
      in.readBinaryValue(decoded);
    } catch (IllegalArgumentException e) {
      throw new JsonParseException(in, "not Base64: " + e.getMessage());
    }
    return Octets.of(decoded.toByteArray());
  }
}
